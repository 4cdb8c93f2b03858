/** Plants a defect into the trials of a route, and judges them again. */

import { onceFor } from "../../core/once-for.ts";
import type { AnyPlanter } from "../../model/judging/place.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { judgeTrials, obstaclesIn, sentTrials, violationsIn } from "./judge-trials.ts";
import { routePlaces } from "./route-places.ts";
import { roleQuestions } from "./route-questions.ts";

export function routePlanter(run: RunHistory): AnyPlanter {
  /** The pairs of defect and predicted outcome that the full judge has confirmed once. */
  const confirmed = new Set<string>();
  const countsIn = onceFor((history: History) => {
    const check = judgeTrials(history, run);
    const doubts = sentTrials(history).flatMap((trial) => [...trial.doubts, ...trial.proved]).length;
    const open = doubts + Number(obstaclesIn(history).length > 0);
    return { failures: violationsIn(check).length, open, limited: check.limited.length };
  });
  return {
    places: routePlaces(run),
    outcomeOf(place, defect, victims) {
      const foreseen = place.foresee?.(defect, victims);
      if (foreseen && confirmed.has(`${defect} ${foreseen}`)) return foreseen;
      const planted = place.plant(defect, victims);
      const [before, after] = [run, planted]
        .flatMap((one) => one?.scenarios[victims[0]?.scenario ?? 0] ?? [])
        .map(countsIn);
      if (!planted || !before || !after) return null;
      const asks = () => after.open > before.open || roleQuestions(planted).some(({ name }) => name === place.name);
      const isAllowed = after.limited > before.limited;
      const outcome = after.failures > before.failures ? "fails" : asks() ? "asks" : isAllowed ? "allowed" : "passes";
      if (outcome === foreseen) confirmed.add(`${defect} ${foreseen}`);
      return outcome;
    },
  };
}
