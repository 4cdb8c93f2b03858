/** The two lists of the rule for actions without a key: what a correct service may do, and what may be harmless. */
import { isScheduledPair, type RelatedTrial, winnersOf } from "../../../model/run/related.ts";
import { VERSION_STEP_MAX } from "../../../model/run/tolerances.ts";
import type { Difference, Needs } from "./related-difference.ts";
import type { Evidence } from "./related-evidence.ts";
import type { Measure } from "./related-measure.ts";
import { rightEnds } from "./related-sequences.ts";

/** A row with such a word in place of its usual one says that it had no effect. */
const FAILED = /^(failed|failure|error|declined|rejected|refused|denied|refunded)$/i;

/** For a measure that differs from `due`. Null: a correct service makes this difference. */
export function keylessDifference(
  evidence: Evidence,
  measure: Measure,
  trial: RelatedTrial,
  due: RelatedTrial,
): Difference | null {
  const isMore = measure.isLarger(trial, due);
  // One of a pair may rightly skip its turn, or find an item that the other has only begun.
  if (isScheduledPair(evidence) && !isMore) return null;
  // A loser that is told to try again may still win. That takes nothing from the writes of a winner.
  const mayFollow = trial.isUnfinished && (evidence.kind !== "race" || measure.source === "response");
  const isOpen = mayFollow || (evidence.kind === "once" && winnersOf(trial).length === 0);
  if ((isOpen && !isMore && !isGivenUp(evidence, trial)) || isCutAtCall(evidence, measure, trial, due)) return null;
  if (isMore && isDeclaredWithNews(evidence, measure, trial, due)) return null;
  // An amount in such a row may still count, as in a ledger without balances.
  if (isMore && hasOnlyFailedSurplus(measure, trial, due))
    return measure.hasAmount && !measure.isCounted ? { due, needs: "never" } : null;
  const isGuarded = isRightInTurn(evidence, measure);
  const columns = measure.source !== "call" && (trial.fault || !isGuarded) ? measure.newsIn(trial, due) : [];
  const needs = measure.source === "call" ? doubtOfCall : doubtOfWrite;
  return { due, columns, needs: needs(evidence, measure, trial, due) };
}

/** The file calls the route an effect. It may still carry a summary of each run, or a message to each loser. */
function isDeclaredWithNews(evidence: Evidence, call: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (call.source !== "call" || call.has("money") || !(call.has("required") || call.isSometimes)) return false;
  if (call.hasDistinctCalls(trial) && !isRightInTurn(evidence, call)) return true;
  const idle = evidence.trials.find(({ kind }) => kind === "idle");
  const ofAnyRun = idle ? call.sizeIn(idle) : 0;
  // One more run follows a fault or an overlap.
  const furtherRuns = trial.sent.length - (trial.kind === "repeat" || trial.kind === "clean" ? 1 : 0);
  return ofAnyRun < call.sizeIn(due) && call.sizeIn(trial) - call.sizeIn(due) <= ofAnyRun * furtherRuns;
}

/** Each surplus row records an attempt that failed or lost, such as a payment with the status `failed`. */
function hasOnlyFailedSurplus(measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (measure.source !== "table" || measure.kind !== "count" || measure.isNeverDue) return false;
  return measure.columns.some((column) => {
    const [found, usual] = [column.valueIn(trial), column.valueIn(due)];
    if (typeof found !== "string" || typeof usual !== "string" || column.isCountedColumn) return false;
    const words = found.split(", ");
    const others = words.filter((word) => !FAILED.test(word));
    return words.length === measure.valueIn(trial) && others.join(", ") === usual;
  });
}

/** After a fault, its retries were refused for as long as the owner says that a claim can last. */
function isGivenUp({ hasWaited }: Evidence, trial: RelatedTrial): boolean {
  return hasWaited && trial.fault !== undefined && trial.isUnfinished;
}

/**
 * A call without a key cannot commit with a write. A service that is stopped between the two repeats the call, or gives
 * up its item. It must not do that with money, unless the file says `atMostOnce`.
 */
export function isCutAtCall(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  const { fault } = trial;
  if (fault === undefined) return false;
  const isPlain = (call: Measure): boolean => !call.has("keyed") && (!call.has("money") || call.has("at-most-once"));
  const isBeside = evidence.callsBeside(trial).some(isPlain);
  const isMore = measure.isLarger(trial, due);
  if (measure.source !== "call") return isBeside && !isMore && !measure.hasAmount;
  if (!isPlain(measure)) return false;
  // One failed item is no reason to repeat the others.
  if (isMore) return !measure.has("at-most-once") && (fault.id !== "call-failed" || evidence.kind === "once");
  return fault.id === "call-failed" ? measure.has("at-most-once") : fault.id === "kill" && isBeside;
}

/**
 * After a fault, a run has left a mark on its item that may bring it back: one that no clean run leaves, such as an error,
 * or the time of a claim while the state is not final.
 */
export function waitsForLaterRun(evidence: Evidence, trial: RelatedTrial): boolean {
  const once = evidence.clean(evidence.members);
  if (evidence.kind !== "scheduled" || !trial.fault || evidence.hasWaited || once === undefined) return false;
  const own = evidence.changed.filter((one) => evidence.roleOf(one).role !== "log" && !one.has("shared"));
  const isTime = (one: Measure): boolean => String(one.valueIn(once)).startsWith("now");
  const isClaimTime = (one: Measure) => isTime(one) && one.inOrder[0] === undefined && one.isEqual(once, trial);
  const isOpen = (one: Measure) =>
    one.rows?.isNeverDue && !isTime(one) && typeof one.valueIn(once) === "string" && !one.isEqual(once, trial);
  return own.some((one) => one.isNeverDue && one.isWrittenIn(trial)) || (own.some(isClaimTime) && own.some(isOpen));
}

/** Members that come one after another leave it as it should be. */
function isRightInTurn(evidence: Evidence, measure: Measure): boolean {
  const inTurn = evidence.trials.filter(({ kind, sent }) => (kind === "clean" || kind === "repeat") && sent.length > 1);
  return inTurn.every((trial) => {
    const ends = rightEnds(evidence, measure, trial);
    return ends.length === 0 || ends.some((end) => measure.isEqual(end, trial));
  });
}

function doubtOfCall(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs {
  if (measure.has("money")) return "plain-name";
  if (measure.isLarger(due, trial)) {
    // It may be a receipt that is sent on a best-effort basis, unless a run is there only to make it.
    const isAll = evidence.kind === "scheduled" && !evidence.measures.some((one) => isAdded(evidence, one));
    return trial.fault === undefined || isAll ? "plain-name" : "never";
  }
  // A loser or a repeat may be told so, and a run may send its summary.
  const isNews = !isRightInTurn(evidence, measure) && (evidence.kind === "race" || measure.hasDistinctCalls(trial));
  const isOfAnyRun =
    !measure.isVarying && evidence.trials.some((one) => one.kind === "idle" && measure.valueIn(one) !== 0);
  return isNews || isOfAnyRun ? "never" : "plain-name";
}

function doubtOfWrite(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs {
  if (measure.has("shared")) return measure.isLarger(trial, due) ? "serial-name" : "never";
  // What each repeat writes may be a log, and a fault may cut it short. If it is an effect, the repeat shows that.
  if (trial.fault && !isRightInTurn(evidence, measure.rows ?? measure)) return "quantity-name";
  // As many new rows with a larger number may only hold another code, such as that of an error.
  if (trial.fault && measure.rows?.isNeverDue === false && measure.isLarger(trial, due)) return "quantity-name";
  if (movesKnownAmount(evidence, measure, trial, due)) return "plain-name";
  // It may note an attempt that failed or lost.
  if (measure.isNeverDue) return measure.kind === "count" ? "answer" : "quantity-name";
  const isText = typeof measure.valueIn(due) !== "number" && !measure.has("by-row");
  if (isText) return "state-name";
  if (!measure.isLarger(trial, due)) return "plain-name";
  if (isRightInTurn(evidence, measure)) return trial.fault && measure.kind !== "count" ? "quantity-name" : "plain-name";
  // A service that guards its other effects may count or log each request here.
  const hasGuard =
    evidence.refuses || evidence.measures.some((one) => isAdded(evidence, one) && isRightInTurn(evidence, one));
  return hasGuard || (measure.inOrder[0] !== 0 && measure.kind === "count") ? "quantity-name" : "plain-name";
}

/** A clean run adds rows or an amount there. */
function isAdded(evidence: Evidence, measure: Measure): boolean {
  const isOfTable = measure.source !== "call" && measure.source !== "response";
  return (
    isOfTable &&
    (measure.kind === "count" ? !measure.isNeverDue : measure.hasAmount) &&
    !evidence.isWrittenByAnyRun(measure)
  );
}

/** It differs by a sum that a member moves, or by rows with a sum that another place has too. A status code is no such sum. */
function movesKnownAmount(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (measure.kind !== "count") return measure.hasAmount && !measure.has("hours");
  const others = evidence.measures.filter((one) => (one.rows ?? one) !== measure);
  const known = [...others.map((one) => one.sizeIn(due)), ...evidence.numbersOfSetup];
  return measure.columns.some((one) => {
    const size = Math.abs(one.sizeIn(trial) - one.sizeIn(due));
    return size > VERSION_STEP_MAX && known.includes(size);
  });
}
