/**
 * A repeated scenario has several tries. Violations count in every try, but timing problems count only in the last one.
 */
import type { History, Recorded } from "../../../model/run/history.ts";
import type { Micros } from "../../../model/target/operation.ts";

export function isInLastTry({ scenario }: History, { invokedAt }: Recorded): boolean {
  return invokedAt >= (scenario.repeats?.at(-1)?.at ?? -Infinity);
}

export function attemptsOfLastTry(history: History): readonly Recorded[] {
  const { scenario, attempts } = history;
  return scenario.repeats === undefined ? attempts : attempts.filter((one) => isInLastTry(history, one));
}

/** Returns the end time of the scenario try that contains this attempt. Null if that try did not finish. */
export function endOfTry({ scenario }: History, { invokedAt }: Recorded): Micros | null {
  return scenario.repeats?.find(({ at }) => at > invokedAt)?.after ?? scenario.finishedAt;
}
