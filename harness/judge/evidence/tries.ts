/** The tries of a scenario that was repeated. Violations count in all of them, and timing problems only in the last. */
import type { History, Recorded } from "../../model/run/history.ts";
import type { Micros } from "../../model/target/operation.ts";

export function isInLastTry({ scenario }: History, { invokedAt }: Recorded): boolean {
  return invokedAt >= (scenario.repeats?.at(-1)?.at ?? -Infinity);
}

export function attemptsOfLastTry(history: History): readonly Recorded[] {
  const { scenario, attempts } = history;
  return scenario.repeats === undefined ? attempts : attempts.filter((one) => isInLastTry(history, one));
}

/** When the try of this attempt ended. Null: never. */
export function endOfTry({ scenario }: History, { invokedAt }: Recorded): Micros | null {
  return scenario.repeats?.find(({ at }) => at > invokedAt)?.after ?? scenario.finishedAt;
}
