/** Explains why a failure is new although it looks like one of the base. Each route gets one note at most. */
import { firstOfEach } from "../../core/grouped.ts";
import { assessmentsOf } from "../../journeys/judge/counted-trials.ts";
import { distinctOutcomesOf, isOld, outcomesOf } from "../../journeys/judge/same-harm.ts";
import { findingInWords } from "../../journeys/judge/trial-results.ts";
import { plainRequests } from "../../model/run/key-use.ts";
import { isSameTrial } from "../../model/run/trial-id.ts";
import type { Defect } from "../../report/known-defects.ts";
import { groupsOf, type Judged } from "./base-work.ts";

export function nearMisses(fresh: readonly Defect[], branch: Judged, base: Judged): string[] {
  const ofBase = groupsOf(base);
  const failedOnBase = ofBase.flatMap(outcomesOf).filter(({ wrong }) => wrong.length > 0);
  const notes = groupsOf(branch)
    .flatMap(distinctOutcomesOf)
    .flatMap((one) => {
      const { group, trial, id, wrong } = one;
      const { route } = group.facts;
      const own = fresh.filter((defect) => defect.operation === route && wrong.includes(defect.wrong ?? ""));
      const looksOld = failedOnBase.some((before) =>
        trial.end.isSecondPlay
          ? isSameTrial(before.id, id)
          : before.id.request === id.request && own.some((defect) => defect.trial === before.id.name),
      );
      const assessment = assessmentsOf(group).get(trial);
      if (own.length === 0 || !looksOld || !assessment || isOld(one, ofBase)) return [];
      const text = trial.end.isSecondPlay
        ? `the base also fails ${route} with ${id.name}, but in other tables or columns, or by less`
        : `the failure of ${route} counts as new: after ${plainRequests(trial.words)}, ${findingInWords(assessment)}, and not so on the base`;
      return { route, text };
    });
  return firstOfEach(notes, ({ route }) => route).map(({ text }) => text);
}
