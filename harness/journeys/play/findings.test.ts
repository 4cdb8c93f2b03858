import { expect, test } from "vitest";
import type { TrialReview } from "../../model/run/route-facts.ts";
import type { TrialFamily } from "../../model/run/trial-identity.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { Findings } from "./findings.ts";

const named = (family: TrialFamily) => ({
  plan: sequenceTrial("repeat", ["A", "A"], { words: family }),
  identity: { family, name: family },
});

test.each<[TrialFamily, string, boolean]>([
  ["fault", "orders: extra", true],
  ["fault", "mails: missing", false],
  ["pair-race", "orders: extra", false],
])(
  "after a repeat has doubled orders, a trial of the family %s with %s follows from it: %s",
  (family, wrong, follows) => {
    const findings = new Findings();
    findings.addFailure({
      ...named("repeat"),
      situation: "retry",
      wrong: ["orders: extra"],
      isSlow: false,
      stillFails: () => true,
    });
    const traits = { hasSurplus: true, hasOtherValue: false, isFinal: false, needsRepeat: false };
    const review: TrialReview = {
      level: "failure",
      wrong: [wrong],
      sites: [],
      places: [],
      sequences: [],
      nearest: [],
      ...traits,
    };
    expect([findings.followsFromFailure(named(family), review), findings.wouldHang(named(family))]).toEqual([
      follows,
      false,
    ]);
  },
);
