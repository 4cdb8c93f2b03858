import { describe, expect, test } from "vitest";
import type { Share } from "../../model/run/footprint.ts";
import type { Span } from "../../model/run/writes.ts";
import { Conservation, type StepKind } from "./conservation.ts";

const SECOND = 1_000_000;
const NOBODY = { operations: 0, executions: 0, retries: 0 };

interface Window extends Partial<Share> {
  readonly second: number;
  /** Operations with two retries each, in flight for the whole load unless `flights` says otherwise. */
  readonly retried?: number;
  readonly flights?: readonly Span[];
}

type Steps = readonly [second: number, count: number, kind?: StepKind];

function balanceOf(windows: readonly Window[], steps: readonly Steps[], { takesOdd = false, shards = 1 } = {}) {
  const conservation = new Conservation();
  for (const [second, count, kind = "usual"] of steps)
    conservation.count("balance", kind, { from: second * SECOND, until: second * SECOND }, count);
  // Windows close in any order.
  for (const { second, retried = 0, flights, ...bounds } of windows.toReversed()) {
    const fixed = { id: "balance", name: "balance", site: null, isCounted: false, isMain: false, isTied: false };
    const share = {
      ...fixed,
      must: 0,
      may: 0,
      unit: 1,
      isNamed: !bounds.must,
      proves: { twice: true, lost: true },
      ...bounds,
    };
    const suspects = { operations: retried, executions: 2 * retried, retries: 2 * retried };
    const window = { openedAt: second * SECOND, shares: [share], suspects, interrupted: NOBODY };
    conservation.setWindow(second, window, flights ?? (retried > 0 ? [{ from: 0, until: Infinity }] : []));
  }
  const balance = conservation.balanceAt("balance", { takesOdd, shards });
  const { peak, share, seen } = balance;
  return { ...balance, surplus: peak.steps - peak.may, lacking: Math.max(0, share.must - seen) };
}

describe("changes that name no operation", () => {
  const two = [
    { second: 1, must: 100, may: 100, retried: 10 },
    { second: 5, must: 100, may: 120, retried: 10 },
  ];

  test("add up if a queue moves them into the time of a later window", () => {
    expect(
      balanceOf(two, [
        [2, 40],
        [6, 100],
        [30, 70],
      ]),
    ).toMatchObject({ surplus: 0, lacking: 0, unused: 10 });
  });

  test("are a surplus beyond what operations of unknown outcome may have made", () => {
    expect(
      balanceOf(two, [
        [2, 100],
        [6, 125],
      ]),
    ).toMatchObject({ surplus: 5, isExplained: true });
  });

  test("are a surplus even if later operations leave their share unused", () => {
    expect(
      balanceOf(two, [
        [2, 103],
        [6, 100],
      ]),
    ).toMatchObject({ surplus: 3, at: 2 * SECOND });
  });

  test("are lacking if acknowledged operations need more", () => {
    expect(
      balanceOf(two, [
        [2, 100],
        [6, 93],
      ]),
    ).toMatchObject({ surplus: 0, lacking: 7 });
  });

  test.each(["odd", "unknown"] as const)("neither lack nor exceed if some are %s", (kind) => {
    expect(
      balanceOf(two, [
        [2, 90],
        [6, 500, kind],
      ]),
    ).toMatchObject({ surplus: 0, lacking: 0 });
  });

  test("count with any amount if the amounts of the requests vary", () => {
    expect(balanceOf(two, [[6, 230, "odd"]], { takesOdd: true }).surplus).toBe(10);
  });

  test("are no surplus if a compensation takes them back", () => {
    expect(
      balanceOf(two, [
        [2, 104],
        [6, 100],
        [9, 4, "undone"],
      ]).surplus,
    ).toBe(0);
  });

  test("come from fewer operations than there are changes, if most retries repeat them", () => {
    // 1,000 operations have two retries each, and half of all retries execute. That affects 750 operations if it
    // happens at random, and at least 500.
    expect(balanceOf([{ second: 1, retried: 1_000 }], [[2, 1_000]]).operations).toBe(625);
  });

  test("belong to a job if one comes while no retry is in flight", () => {
    const window = { second: 1, retried: 10, flights: [{ from: 2 * SECOND - 5, until: 2 * SECOND + 5 }] };
    expect(balanceOf([window], [[2, 1]]).isExplained).toBe(true);
    expect(
      balanceOf(
        [window],
        [
          [2, 1],
          [3, 1],
        ],
      ).isExplained,
    ).toBe(false);
  });

  test("belong to a job if they come before the load, or outnumber the retries", () => {
    expect(
      balanceOf(two, [
        [0.5, 1],
        [6, 220],
      ]).isExplained,
    ).toBe(false);
    expect(balanceOf(two, [[6, 300]]).isExplained).toBe(false);
  });

  test("are a job's in a table whose rows have the marker, unless they name a final window", () => {
    const window = { second: 1, isTied: true };
    expect(
      balanceOf(
        [window],
        [
          [2, 50],
          [200, 1, "late"],
        ],
      ),
    ).toMatchObject({ surplus: 1, isExplained: true });
  });
});
