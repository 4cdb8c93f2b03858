/** Names the harm of each counted trial, and the differences that may be harm. */

import { onceFor } from "../../core/once-for.ts";
import { harmsOf, type Told } from "../../model/judging/harm.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { Tally } from "../../model/run/tally.ts";
import type { Harm } from "../../model/target/harm.ts";
import type { Assessment } from "./assessment.ts";
import { countedTrials, talliesOf } from "./route-tallies.ts";

export interface WeighedTrial {
  readonly group: RouteGroup;
  readonly trial: RouteTrial;
  readonly assessment: Assessment;
  /** What the trial's client believes at the end. */
  readonly told: Told;
  readonly tallies: readonly Tally[];
  /** The worst harm, if the trial has failed. */
  readonly harm: Harm | undefined;
  /** If it has failed, the harm at each wrong place. Otherwise `doubts` has the harms that the user must decide. */
  readonly proved: readonly HarmAt[];
  readonly doubts: readonly HarmAt[];
}

interface HarmAt extends Pick<Question, "message" | "choices"> {
  readonly site: string;
  readonly harm: Harm;
}

export const weighedTrials = onceFor((group: RouteGroup): readonly WeighedTrial[] =>
  countedTrials(group).map(([trial, assessment]) => {
    const told = assessment.response?.level === "failure" ? assessment.response.told : "success";
    const tallies = talliesOf(group, trial, assessment);
    // The baseline counts as one execution.
    const account = { told, must: Number(told !== "refusal-after-failure"), may: 1, accepted: 0 };
    const [harm] = harmsOf({ ...account, tallies });
    const harmsAt = tallies.flatMap((tally): HarmAt | [] => {
      const { site, isProof, amounts, choices } = tally;
      const [own] = harmsOf({ ...account, tallies: [{ ...tally, isProof: true }] });
      if (!own || !amounts || !choices || isProof !== (harm !== undefined)) return [];
      const { sent, what, found, after, expected } = amounts;
      return {
        site,
        harm: own,
        message: `after ${sent}, ${what} is ${found}. After ${after} it is ${expected}`,
        choices,
      };
    });
    return { group, trial, assessment, told, tallies, harm, proved: harm ? harmsAt : [], doubts: harm ? [] : harmsAt };
  }),
);
