/** Which of the differences of a failure tells a reader most. */
import type { StateDifference } from "../../../../model/run/state-changes.ts";
import { isCountOfRequests, isOtherAmount, isState, mayBeLog } from "./names.ts";

/** The lowest tells most. */
export function rankOf(difference: StateDifference): number {
  const { change, side, column = "" } = difference;
  const traits = [
    change.kind === "call" && side !== "other",
    isOtherAmount(difference) && !isCountOfRequests(difference),
    isState(column),
    side !== "other" && !mayBeLog(change.place),
    !mayBeLog(change.place),
    true,
  ];
  return traits.indexOf(true);
}
