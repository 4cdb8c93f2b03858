/** Checks that a finished background job does not run again when its lease expires. */

import type { StateDifference } from "../../../../model/run/state-changes.ts";
import { SUM_TOLERANCE } from "../../../../model/run/tolerances.ts";
import { trialOf } from "../../../../model/run/trial-steps.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import type { Phase } from "../../journey-route.ts";

export const tryFinishedJob: Phase = async ({ run, name, baselines, comparison }, { triesJob }) => {
  const { points, trial } = await baselines.of([name]);
  if (!triesJob || !points.some(({ claimed }) => claimed)) return;
  const agedMs = AGES_MS.lease;
  const [once, later] = [trial.end.changes, (await baselines.of([name], {}, { agedMs })).trial.end.changes];
  // A reminder or a timeout may rightly write later. Only a duplicated row, call, or amount suggests that the job ran twice.
  const isCopy = ({ side, change }: StateDifference): boolean =>
    side === "extra" && once.some((one) => comparison.isEqual([one], [change]));
  if (!comparison.differences(later, once).some((one) => isCopy(one) || isDoubled(one))) return;
  const steps = [
    { do: "deliver", members: [name] },
    { do: "deliver", members: [], agedMs },
  ] as const;
  await run.try(trialOf("repeat", steps, { expects: [[name]] }));
};

function isDoubled(difference: StateDifference): boolean {
  if (difference.side !== "other") return false;
  const { change, column, actual, expected } = difference;
  const moved = Number(expected) - Number(change.was?.[column]);
  return Math.abs(moved) > 1 && Math.abs(Number(actual) - Number(expected) - moved) < SUM_TOLERANCE;
}
