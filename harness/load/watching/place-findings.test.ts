import { describe, expect, test } from "vitest";
import { contracts } from "../../model/contracts/list.ts";
import type { Share } from "../../model/run/footprint.ts";
import type { Contract } from "../../model/target/contract.ts";
import { retiredFindings } from "../judging/account-findings.ts";
import { Conservation, type StepKind } from "./conservation.ts";
import { type PlaceFacts, placeFindings } from "./place-findings.ts";

const FACTS: PlaceFacts = {
  run: { contract: contracts[0] as Contract, books: { effects: false, records: false } },
  rules: { count: [], ignore: [], queried: [], records: [] },
  shard: { index: 1, count: 1 },
  endedAt: 2,
  isVaried: false,
  isCrowded: false,
  isBusy: false,
  hasWaited: true,
  isLimited: false,
};
const DEBIT: Share = {
  id: "debit",
  name: "wallets.balance",
  site: { table: "wallets", kind: "sum" },
  isCounted: false,
  must: 100,
  may: 100,
  unit: 1,
  isMain: false,
  isTied: false,
  isNamed: false,
  proves: { twice: true, lost: true },
};
const UNCLEAR = { proves: { twice: false, lost: false } };

/** 100 operations were acknowledged, and 10 of them had a retry. */
function found(steps: Partial<Record<StepKind, number>>, share: Partial<Share> = {}, facts: Partial<PlaceFacts> = {}) {
  const conservation = new Conservation();
  for (const [kind, count] of Object.entries(steps))
    conservation.count("debit", kind as StepKind, { from: 1, until: 1 }, count);
  const suspects = { operations: 10, executions: 10, retries: 10 };
  conservation.setWindow(1, { openedAt: 0, shares: [{ ...DEBIT, ...share }], suspects, interrupted: suspects }, []);
  return placeFindings(conservation, "debit", { ...FACTS, ...facts });
}

function reactionTo(...given: Parameters<typeof found>): string {
  const { violations, weakEvidence, gaps } = found(...given);
  const texts = [
    ...violations.map(({ harm, count }) => `${count} ${harm}`),
    ...weakEvidence.map(({ harms }) => `asks ${harms}`),
    ...gaps.map(() => "inconclusive"),
  ];
  return texts.join() || "passes";
}

describe("the balance of a place", () => {
  test.each([
    ["passes if it adds up", { usual: 100 }, {}, {}, "passes"],
    ["fails on one change too many", { usual: 101 }, {}, {}, "1 twice"],
    ["fails on one missing change", { usual: 99 }, {}, {}, "1 lost"],
    ["fails if a third is missing", { usual: 67 }, {}, {}, "33 lost"],
    ["asks about a wrong amount", { usual: 99, odd: 1 }, {}, {}, "asks lost"],
    ["asks about a surplus if the role is unclear", { usual: 101 }, UNCLEAR, {}, "asks twice"],
    ["asks about a loss if the role is unclear", { usual: 99 }, UNCLEAR, {}, "asks lost"],
    ["asks about a surplus where a job writes too", { usual: 101 }, {}, { isCrowded: true }, "asks twice,lost"],
    ["asks about a loss if the requests differ", { usual: 99 }, {}, { isVaried: true }, "asks lost"],
    ["asks about late work that still goes on", { usual: 99 }, { isLate: true }, { isBusy: true }, "asks lost"],
    ["passes a missing change that the file allows", { usual: 10 }, { mayLack: 100 }, {}, "passes"],
    ["fails on a second change there", { usual: 101 }, { mayLack: 100 }, {}, "1 twice"],
    ["passes what operations of unknown outcome explain", { usual: 105 }, { may: 110 }, {}, "passes"],
  ] as const)("%s", (_, steps, share, facts, expected) => {
    expect(reactionTo(steps, share, facts)).toBe(expected);
  });

  test.each([
    [{ may: 110 }, 100, "the outcome of some requests is unknown: up to 10 may be repeats"],
    [{ must: 0, isOptional: true }, 30, "only some operations make one: up to 30 may be repeats"],
  ])("says why a second change could hide", (share, usual, why) => {
    expect(found({ usual }, share).watched.omitted).toEqual([
      `changes to wallets.balance name no operation, and ${why}`,
    ]);
  });

  test("offers three answers to a question about a missing change", () => {
    expect(found({ usual: 99 }, UNCLEAR).weakEvidence[0]?.choices.map(({ line }) => line)).toEqual([
      "tables.count: [wallets.balance]",
      "tables.sometimes: [wallets.balance]",
      "tables.ignore: [wallets.balance]",
    ]);
  });
});

test("a second effect in a retired window fails the load", () => {
  expect(retiredFindings([], 0).violations).toEqual([]);
  expect(retiredFindings(["a", "b"], 0)).toMatchObject({
    duplicated: 2,
    violations: [{ invariant: "at-most-one-effect", harm: "twice", count: 2 }],
  });
});
