/**
 * The rule for related messages: an object must end in the state of some fault-free sequence of its actions. The rest
 * of the file lists the differences that a correct service causes, and those that may be harmless. No code here can
 * read table or column names.
 */
import type { RelatedTrial } from "../../../../model/run/related.ts";
import { VERSION_STEP_MAX } from "../../../../model/run/tolerances.ts";
import { isKeyless } from "../../../../model/target/related.ts";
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

/** Whether a correct service can cause this difference. */
function isAllowed(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  const { kind, sameFacts } = evidence;
  const isMore = measure.isLarger(trial, due);
  // A copy of the message only shows which message came last. For tables of ordered events, `roleOf` decides that
  // instead.
  if (measure.has("envelope") && (measure.source !== "table" || kind === "same" || sameFacts)) return true;
  // The handler may remove what the setup left for it, such as a pending row.
  if (measure.isDoneBySetup && measure.kind === "count" && minus(measure.valueIn(trial), measure.valueIn(due)) < 0)
    return true;
  // The sender has no acknowledgement yet, so it will retry.
  if (trial.isUnfinished && !isMore && (kind === "same" || trial.fault)) return true;
  if (isRecord(measure, trial, due) || isInterruptedCall(measure, trial, due)) return true;
  if (kind === "same") return isMore && measure.hasDistinctCalls(trial);
  // A history table records the intermediate states, which differ with the order of events.
  if (measure.rows?.grows && hasStaleEvents(evidence, trial)) return !measure.hasAmount;
  return mayTakeOtherWay(evidence, measure, trial, isMore);
}

/**
 * A call without a key cannot be atomic with a write. After a fault it may be repeated, or with `atMostOnce` it may be
 * lost.
 */
export function isInterruptedCall(measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  const calls = measure.rows ?? measure;
  if (trial.fault === undefined || calls.source !== "call" || calls.has("money") || calls.has("keyed")) return false;
  if (!calls.has("at-most-once")) return calls.isLarger(trial, due);
  return trial.fault.id !== "write-refused" && calls.isLarger(due, trial);
}

/**
 * Whether the write only records an attempt that failed or came at a bad time. Such a record overwrites nothing and
 * moves no amount.
 */
function isRecord(measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (
    !measure.isNeverDue ||
    measure.isDoneBySetup ||
    measure.has("money") ||
    (measure.isCounted && measure.source !== "call")
  )
    return false;
  if (!hasFailedAttempt(trial) && (measure.kind === "value" || measure.has("named"))) return false;
  // In new rows, only a known amount counts, because their ids are numbers too.
  const known = Object.values(due.values).map((value) => Math.abs(Number(value)));
  const isAmount = (size: number) => size > VERSION_STEP_MAX && (measure.kind !== "count" || known.includes(size));
  const isAdded = measure.isLarger(trial, due) || measure.valueIn(due) === undefined;
  return isAdded && !measure.columns.some((one) => isAmount(one.sizeIn(trial)));
}

/**
 * In another order, a receiver may skip a stale event or announce one more state. A Stripe flow has no shorter
 * baselines to compare that with.
 */
export function mayTakeOtherWay(evidence: Evidence, measure: Measure, trial: RelatedTrial, isMore: boolean): boolean {
  const { kind, source, grows } = measure;
  if (!evidence.sameFacts || (kind === "value" && !grows) || !hasStaleEvents(evidence, trial)) return false;
  if (!measure.followsEvents || measure.hasAmount) return !isMore && trial.kind === "late-setup";
  if (!isMore) return grows || trial.kind === "order" || trial.kind === "late-setup";
  const isVersion = kind !== "count" && !measure.isCountedColumn;
  return grows && trial.kind !== "at-once" && (source === "call" || isVersion);
}

/** What is needed to fail a difference that the trial's fault may explain. Null if the fault does not explain it. */
function doubtOfFault(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs | null {
  if (trial.fault === undefined) return null;
  const { rows } = measure;
  const isMore = measure.isLarger(trial, due);
  const mayLoseCall = trial.fault.id !== "write-refused";
  const isPlainCall = (one: Measure): boolean => one.source === "call" && !one.has("money");
  const isLostCall = (one: Measure): boolean => mayLoseCall && isPlainCall(one) && one.isLarger(due, trial);
  if (isLostCall(measure)) return "never";
  if (measure.hasAmount || measure.isCountedColumn) return null;
  // The value may record that the lost call was made, be the state of an inbox row, or count the attempts.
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
  // One message may add to something that only the other message creates.
  if (!isByAll && measure.isEqual(evidence.declaredFor(measure) ?? due, trial)) return "answer";
  // A value that every repeated message changes again may be an attempt counter.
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
  // No baseline shows the result of the accepted messages without the refused one.
  if (due.sent.length > doneIn(evidence, trial).length && hasFailedAttempt(trial) && !isMore) return "answer";
  // Asks the user, because the rows may log conflicts or belong to a stale event that was correctly skipped.
  const isSkipped = shorterRuns(evidence, trial, due).some((one) => measure.isEqual(one, trial));
  if (measure.kind === "count" && (isSkipped || measure.isNeverDue)) return "answer";
  if (measure.rows?.grows && (hasStaleEvents(evidence, trial) || !measure.hasAmount)) return "answer";
  const isAgain = isMore && (trial.fault || (evidence.sameFacts && ["at-once", "repeat"].includes(trial.kind)));
  if (measure.grows) return isAgain ? "plain-name" : "quantity-name";
  return measure.isTypeOrState || mayNameWriter(evidence, measure, trial) ? "state-name" : "plain-name";
}

/**
 * Whether the value may only record which message did the work. That is possible if one message sets it and no other
 * changes it.
 */
function mayNameWriter({ members, sameFacts }: Evidence, measure: Measure, trial: RelatedTrial): boolean {
  if (!sameFacts || measure.kind !== "value" || measure.has("hours") || measure.hasAmount) return false;
  const writer = members[measure.inOrder.findIndex((value) => value !== undefined) - 1];
  // Checks whether another message about the same fact could have done the work and written different details.
  const hasRival = sameFacts.some((pair) => pair.includes(writer ?? "") && !pair.includes(members[0] ?? ""));
  const isDue = writer !== undefined && writer !== members[0] && (trial.kind === "early" || !hasRival);
  const isSetOnce = new Set(measure.inOrder.filter((value) => value !== undefined)).size < 2;
  return isSetOnce && !(isDue && measure.valueIn(trial) === undefined);
}

function hasFailedAttempt({ fault, refused }: RelatedTrial): boolean {
  return fault !== undefined || Object.keys(refused).length > 0;
}
