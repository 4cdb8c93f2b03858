import { expect, test } from "vitest";
import type { TrialReview } from "../../model/run/route-facts.ts";
import { AFTER_ALL_WORK, type TrialFamily } from "../../model/run/trial-identity.ts";
import { faultTrial, sequenceTrial } from "../plans/route-plans.ts";
import { Findings } from "./findings.ts";

const named = (family: TrialFamily) => ({
  plan: sequenceTrial("repeat", ["A", "A"], { words: family }),
  identity: { family, name: family },
});

function reviewOf(wrong: string, more: Partial<TrialReview> = {}): TrialReview {
  const traits = { hasSurplus: true, hasOtherValue: false, isFinal: false, needsRepeat: false };
  return {
    level: "failure",
    wrong: [wrong],
    sites: [wrong],
    places: [],
    sequences: [],
    nearest: [],
    ...traits,
    ...more,
  };
}

function afterFailures(family: TrialFamily, ...reviews: TrialReview[]): Findings {
  const findings = new Findings();
  for (const [index, review] of reviews.entries()) {
    const trial = { ...named(family), plan: { ...named(family).plan, words: `trial ${index}` } };
    findings.add(trial, review);
    findings.addFailure({ ...trial, ...review, situation: "retry", isSlow: false, stillFails: () => true });
  }
  return findings;
}

test.each<[TrialFamily, string, boolean]>([
  ["fault", "orders: extra", true],
  ["fault", "mails: missing", false],
  ["pair-race", "orders: extra", false],
])(
  "after a repeat has doubled orders, a trial of the family %s with %s follows from it: %s",
  (family, wrong, follows) => {
    const findings = afterFailures("repeat", reviewOf("orders: extra"));
    expect([findings.followsFromFailure(named(family), reviewOf(wrong)), findings.wouldHang(named(family))]).toEqual([
      follows,
      false,
    ]);
  },
);

test("a trial that harms a further column of the same table does not follow from a failed repeat", () => {
  const inColumns = (...columns: string[]) => reviewOf("wallets: extra", { columns });
  const findings = afterFailures("repeat", inColumns("wallets.balance"));
  expect(findings.followsFromFailure(named("fault"), inColumns("wallets.balance"))).toBe(true);
  expect(findings.followsFromFailure(named("fault"), inColumns("wallets.balance", "wallets.credit"))).toBe(false);
});

test("a repeat that fails only on a second replica keeps later trials on one, and explains only faults that need a stored key", () => {
  const wrong = reviewOf("orders: extra");
  const findings = afterFailures("repeat", { ...wrong, needsTwoReplicas: true });
  const at = { kind: "commit", place: "orders" } as const;
  const plans = (["write-refused", "kill", "reply-lost"] as const).map((id) =>
    findings.fitted(faultTrial("A", { id, at })),
  );
  expect(plans.map(({ staysOnReplica }) => staysOnReplica)).toEqual([true, true, true]);
  expect(plans.map((plan) => findings.followsFromFailure({ ...named("fault"), plan }, wrong))).toEqual([
    false,
    true,
    true,
  ]);
  expect(afterFailures("repeat", wrong).fitted(named("fault").plan).staysOnReplica).toBeUndefined();
});

test("a repeat that doubles only its mail has not failed at its order", () => {
  const findings = afterFailures("repeat", reviewOf("mails: extra"));
  expect([["mails"], ["mails", "orders"]].map((places) => findings.hasRepeatFailedAt(places))).toEqual([true, false]);
});

const doubledIn = (circumstance: string) => reviewOf("orders: extra", { circumstance });

test("the same harm is new in another circumstance", () => {
  const findings = afterFailures("fault", doubledIn("midway"));
  expect(["midway", AFTER_ALL_WORK].map((one) => findings.has(named("fault"), doubledIn(one)))).toEqual([true, false]);
});

test("the first fault after all the work is confirmed, however many others have failed", () => {
  const failures = ["1", "2", "3"].map(doubledIn);
  const hasEnough = (circumstance: string, ...more: TrialReview[]) =>
    afterFailures("fault", ...failures, ...more).hasEnoughLike(named("fault"), doubledIn(circumstance));
  expect([hasEnough("4"), hasEnough(AFTER_ALL_WORK)]).toEqual([true, false]);
  expect(hasEnough(AFTER_ALL_WORK, doubledIn(AFTER_ALL_WORK))).toBe(true);
});
