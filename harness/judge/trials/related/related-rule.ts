/**
 * The one rule for an object: it ends as some clean sequence of its actions would. Two lists follow it: the differences
 * that a correct service makes, and those that may be harmless. Nothing here can read the name of a table or a column.
 */
import type { RelatedTrial } from "../../../model/run/related.ts";
import { VERSION_STEP_MAX } from "../../../model/run/tolerances.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { keylessDifference } from "./keyless-differences.ts";
import type { Difference, Needs } from "./related-difference.ts";
import type { Evidence } from "./related-evidence.ts";
import { type Measure, minus } from "./related-measure.ts";
import { doneIn, hasStaleEvents, rightEnds, shorterRuns } from "./related-sequences.ts";

export function differenceOf(evidence: Evidence, measure: Measure, trial: RelatedTrial): Difference | null {
  const ends = rightEnds(evidence, measure, trial);
  const [due] = ends;
  if (!due || ends.some((end) => measure.isEqual(end, trial))) return null;
  if (isKeyless(evidence.kind)) return keylessDifference(evidence, measure, trial, due);
  if (isAllowed(evidence, measure, trial, due)) return null;
  const mayBeOtherRows =
    measure.isDoneBySetup || (trial.kind === "clean" ? evidence.kind === "inOrder" : hasFailedAttempt(trial));
  const news = mayBeOtherRows && measure.source !== "call" ? measure.newsIn(trial, due) : [];
  const columns = news.filter((one) => !one.has("envelope"));
  const doubt = (evidence.kind === "same" ? doubtOfOneFact : doubtOfOrder)(evidence, measure, trial, due);
  const needs = doubtOfFault(evidence, measure, trial, due) ?? (columns.length < news.length ? "answer" : doubt);
  return { due, needs, columns };
}

/** A correct service makes this difference. */
function isAllowed(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  const { kind, sameFacts } = evidence;
  const isMore = measure.isLarger(trial, due);
  // It only says which message came last. The role decides that for a table whose events have a declared order.
  if (measure.has("envelope") && (measure.source !== "table" || kind === "same" || sameFacts)) return true;
  // It may take what the setup has left for it, such as a pending row.
  if (measure.isDoneBySetup && measure.kind === "count" && minus(measure.valueIn(trial), measure.valueIn(due)) < 0)
    return true;
  // The sender has no acknowledgement, and goes on.
  if (trial.isUnfinished && !isMore && (kind === "same" || trial.fault)) return true;
  if (isRecord(measure, trial, due) || isInterruptedCall(measure, trial, due)) return true;
  if (kind === "same") return isMore && measure.hasDistinctCalls(trial);
  // The rows of a history show the way, and another order takes another way.
  if (measure.rows?.grows && hasStaleEvents(evidence, trial)) return !measure.hasAmount;
  return mayTakeOtherWay(evidence, measure, trial, isMore);
}

/** A call without a key cannot commit with a write. After a fault it comes at least once, or with `atMostOnce` at most once. */
export function isInterruptedCall(measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  const calls = measure.rows ?? measure;
  if (trial.fault === undefined || calls.source !== "call" || calls.has("money") || calls.has("keyed")) return false;
  if (!calls.has("at-most-once")) return calls.isLarger(trial, due);
  return trial.fault.id !== "write-refused" && calls.isLarger(due, trial);
}

/** A note of an attempt that failed or came at a bad time. It overwrites nothing, and moves no amount. */
function isRecord(measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (
    !measure.isNeverDue ||
    measure.isDoneBySetup ||
    measure.has("money") ||
    (measure.isCounted && measure.source !== "call")
  )
    return false;
  if (!hasFailedAttempt(trial) && (measure.kind === "value" || measure.has("named"))) return false;
  // The id of a new row is a number too, so there only a known amount counts.
  const known = Object.values(due.values).map((value) => Math.abs(Number(value)));
  const isAmount = (size: number) => size > VERSION_STEP_MAX && (measure.kind !== "count" || known.includes(size));
  const isAdded = measure.isLarger(trial, due) || measure.valueIn(due) === undefined;
  return isAdded && !measure.columns.some((one) => isAmount(one.sizeIn(trial)));
}

/** A flow has no shorter runs. In another order, its receiver may skip a stale event, or announce one more state. */
export function mayTakeOtherWay(evidence: Evidence, measure: Measure, trial: RelatedTrial, isMore: boolean): boolean {
  const { kind, source, grows } = measure;
  if (!evidence.sameFacts || (kind === "value" && !grows) || !hasStaleEvents(evidence, trial)) return false;
  if (!measure.followsEvents || measure.hasAmount) return !isMore && trial.kind === "late-setup";
  if (!isMore) return grows || trial.kind === "order" || trial.kind === "late-setup";
  const isVersion = kind !== "count" && !measure.isCountedColumn;
  return grows && trial.kind !== "at-once" && (source === "call" || isVersion);
}

/** Null: no fault explains it. */
function doubtOfFault(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs | null {
  if (trial.fault === undefined) return null;
  const { rows } = measure;
  const isMore = measure.isLarger(trial, due);
  const mayLoseCall = trial.fault.id !== "write-refused";
  const isPlainCall = (one: Measure): boolean => one.source === "call" && !one.has("money");
  const isLostCall = (one: Measure): boolean => mayLoseCall && isPlainCall(one) && one.isLarger(due, trial);
  if (isLostCall(measure)) return "never";
  if (measure.hasAmount || measure.isCountedColumn) return null;
  // It may note that the lost call was made, be the state of an inbox row, or count the attempts.
  if (!isMore && evidence.measures.some(isLostCall) && evidence.hasTrace(trial.fault.member, trial)) return "answer";
  if (rows && evidence.mayBeLog(rows) && evidence.hasOtherEffect(rows)) return "answer";
  return isMore && measure.kind !== "count" ? "quantity-name" : null;
}

function doubtOfOneFact(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs {
  if (measure.isDoneBySetup) {
    if (minus(measure.valueIn(trial), measure.inOrder[0]) !== measure.inOrder[0]) return "answer";
    return measure.hasAmount ? "plain-name" : "quantity-name";
  }
  const alone = evidence.alone(doneIn(evidence, trial));
  const writers = alone.filter((one) => measure.isWrittenIn(one));
  const isOtherText = typeof measure.valueIn(due) !== "number" && !measure.has("by-row") && measure.isWrittenIn(trial);
  if (isOtherText || !measure.isWrittenIn(due)) return "answer";
  if (writers.length === 0) return "quantity-name";
  const isByAll = writers.length === alone.length;
  if (!measure.isLarger(trial, due)) return isByAll ? "plain-name" : "answer";
  // One member may add to what only the other one could begin.
  if (!isByAll && measure.isEqual(evidence.declaredFor(measure) ?? due, trial)) return "answer";
  // A member that writes it again when it is repeated may count its attempts.
  const isOnce = (once: RelatedTrial) =>
    evidence.trials.some(
      (one) => one.kind === "repeat" && `${one.sent}` === `${once.sent},${once.sent}` && measure.isEqual(one, once),
    );
  if (evidence.alone(evidence.members).some((one) => measure.isWrittenIn(one) && isOnce(one))) return "plain-name";
  return isByAll && alone.length > 1 ? "quantity-name" : "answer";
}

function doubtOfOrder(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs {
  const isMore = measure.isLarger(trial, due);
  if (trial.kind === "clean") {
    if (typeof measure.valueIn(trial) !== "number") return "answer";
    return measure.kind === "count" || measure.steps.some((step) => Math.abs(step) > 1)
      ? "plain-name"
      : "quantity-name";
  }
  // No clean trial shows what the accepted members leave without the refused one.
  if (due.sent.length > doneIn(evidence, trial).length && hasFailedAttempt(trial) && !isMore) return "answer";
  // The rows may be a log of conflicts, or belong to an event that was rightly skipped.
  const isSkipped = shorterRuns(evidence, trial, due).some((one) => measure.isEqual(one, trial));
  if (measure.kind === "count" && (isSkipped || measure.isNeverDue)) return "answer";
  if (measure.rows?.grows && (hasStaleEvents(evidence, trial) || !measure.hasAmount)) return "answer";
  const isAgain = isMore && (trial.fault || (evidence.sameFacts && ["at-once", "repeat"].includes(trial.kind)));
  if (measure.grows) return isAgain ? "plain-name" : "quantity-name";
  return measure.isTypeOrState || mayNameWriter(evidence, measure, trial) ? "state-name" : "plain-name";
}

/** What one message of a flow writes and no other changes may be a state, or only say who did the work. */
function mayNameWriter({ members, sameFacts }: Evidence, measure: Measure, trial: RelatedTrial): boolean {
  if (!sameFacts || measure.kind !== "value" || measure.has("hours") || measure.hasAmount) return false;
  const writer = members[measure.inOrder.findIndex((value) => value !== undefined) - 1];
  // Another message about the same fact may have done the work, with other details.
  const hasRival = sameFacts.some((pair) => pair.includes(writer ?? "") && !pair.includes(members[0] ?? ""));
  const isDue = writer !== undefined && writer !== members[0] && (trial.kind === "early" || !hasRival);
  const isSetOnce = new Set(measure.inOrder.filter((value) => value !== undefined)).size < 2;
  return isSetOnce && !(isDue && measure.valueIn(trial) === undefined);
}

function hasFailedAttempt({ fault, refused }: RelatedTrial): boolean {
  return fault !== undefined || Object.keys(refused).length > 0;
}
