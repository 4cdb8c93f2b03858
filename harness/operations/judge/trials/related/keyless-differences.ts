/**
 * Classifies the differences of actions without a key: those that a correct service may cause, and those that may be
 * harmless.
 */
import { isScheduledPair, type RelatedTrial, winnersOf } from "../../../../model/run/related.ts";
import { VERSION_STEP_MAX } from "../../../../model/run/tolerances.ts";
import type { Difference, Needs } from "./related-difference.ts";
import type { Evidence } from "./related-evidence.ts";
import type { Measure } from "./related-measure.ts";
import { rightEnds } from "./related-sequences.ts";

/** Status words that mark a row as having had no effect. */
const FAILED = /^(failed|failure|error|declined|rejected|refused|denied|refunded)$/i;

/**
 * Classifies a value that differs from the baseline `due`. Returns null if a correct service can cause the difference.
 */
export function keylessDifference(
  evidence: Evidence,
  measure: Measure,
  trial: RelatedTrial,
  due: RelatedTrial,
): Difference | null {
  const isMore = measure.isLarger(trial, due);
  // One of two overlapping scheduled runs may correctly skip its turn, or skip an item that the other has begun.
  if (isScheduledPair(evidence) && !isMore) return null;
  // A race loser that is told to retry may still win. That does not excuse missing writes of a winner.
  const mayFollow = trial.isUnfinished && (evidence.kind !== "race" || measure.source === "response");
  const isOpen = mayFollow || (evidence.kind === "once" && winnersOf(trial).length === 0);
  if ((isOpen && !isMore && !isGivenUp(evidence, trial)) || isCutAtCall(evidence, measure, trial, due)) return null;
  if (isMore && isDeclaredWithNews(evidence, measure, trial, due)) return null;
  // The amount in a failed row may still matter, as in a ledger without balances.
  if (isMore && hasOnlyFailedSurplus(measure, trial, due))
    return measure.hasAmount && !measure.isCounted ? { due, needs: "never" } : null;
  const isGuarded = isRightInTurn(evidence, measure);
  const columns = measure.source !== "call" && (trial.fault || !isGuarded) ? measure.newsIn(trial, due) : [];
  const needs = measure.source === "call" ? doubtOfCall : doubtOfWrite;
  return { due, columns, needs: needs(evidence, measure, trial, due) };
}

/**
 * Whether the extra calls on a route that the target file declares an effect may be a summary of each run, or a message
 * to each loser.
 */
function isDeclaredWithNews(evidence: Evidence, call: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (call.source !== "call" || call.has("money") || !(call.has("required") || call.isSometimes)) return false;
  if (call.hasDistinctCalls(trial) && !isRightInTurn(evidence, call)) return true;
  const idle = evidence.trials.find(({ kind }) => kind === "idle");
  const ofAnyRun = idle ? call.sizeIn(idle) : 0;
  // Counts the scheduled runs after the first. A trial with a fault or an overlap ends with one additional run.
  const furtherRuns = trial.sent.length - (trial.kind === "repeat" || trial.kind === "clean" ? 1 : 0);
  return ofAnyRun < call.sizeIn(due) && call.sizeIn(trial) - call.sizeIn(due) <= ofAnyRun * furtherRuns;
}

/** Whether every extra row only records a failed attempt or a lost race, such as a payment with the status `failed`. */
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

/** Whether retries after a fault were still refused after the waiting time that the user configured. */
function isGivenUp({ hasWaited }: Evidence, trial: RelatedTrial): boolean {
  return hasWaited && trial.fault !== undefined && trial.isUnfinished;
}

/**
 * Whether a fault next to a call without a key excuses the difference. Such a call cannot be atomic with a write, so an
 * interrupted service repeats the call or gives up the item. This is no excuse for money, unless the target file sets
 * `atMostOnce`.
 */
export function isCutAtCall(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  const { fault } = trial;
  if (fault === undefined) return false;
  const isPlain = (call: Measure): boolean => !call.has("keyed") && (!call.has("money") || call.has("at-most-once"));
  const isBeside = evidence.callsBeside(trial).some(isPlain);
  const isMore = measure.isLarger(trial, due);
  if (measure.source !== "call") return isBeside && !isMore && !measure.hasAmount;
  if (!isPlain(measure)) return false;
  // In a batch, a failed call for one item does not excuse repeating the calls for the other items.
  if (isMore) return !measure.has("at-most-once") && (fault.id !== "call-failed" || evidence.kind === "once");
  return fault.id === "call-failed" ? measure.has("at-most-once") : fault.id === "kill" && isBeside;
}

/**
 * Whether a later scheduled run may pick up the item after a fault. The sign is a value that no baseline writes, such
 * as an error, or a claim timestamp with an unfinished state.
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

/** Whether the value is correct when the requests are sent one after another. */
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
    // The missing call may be a best-effort receipt, unless it is the scheduled run's only effect.
    const isAll = evidence.kind === "scheduled" && !evidence.measures.some((one) => isAdded(evidence, one));
    return trial.fault === undefined || isAll ? "plain-name" : "never";
  }
  // An extra call may notify a loser or a duplicate, or send the summary of a run.
  const isNews = !isRightInTurn(evidence, measure) && (evidence.kind === "race" || measure.hasDistinctCalls(trial));
  const isOfAnyRun =
    !measure.isVarying && evidence.trials.some((one) => one.kind === "idle" && measure.valueIn(one) !== 0);
  return isNews || isOfAnyRun ? "never" : "plain-name";
}

function doubtOfWrite(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): Needs {
  if (measure.has("shared")) return measure.isLarger(trial, due) ? "serial-name" : "never";
  // A write that every repeat makes may be a log, which a fault may interrupt. If it is an effect, the repeat trial
  // reports it.
  if (trial.fault && !isRightInTurn(evidence, measure.rows ?? measure)) return "quantity-name";
  // With the same number of new rows, a larger value may only be another code, such as an error code.
  if (trial.fault && measure.rows?.isNeverDue === false && measure.isLarger(trial, due)) return "quantity-name";
  if (movesKnownAmount(evidence, measure, trial, due)) return "plain-name";
  // A write that no baseline makes may record an attempt that failed or lost.
  if (measure.isNeverDue) return measure.kind === "count" ? "answer" : "quantity-name";
  const isText = typeof measure.valueIn(due) !== "number" && !measure.has("by-row");
  if (isText) return "state-name";
  if (!measure.isLarger(trial, due)) return "plain-name";
  if (isRightInTurn(evidence, measure)) return trial.fault && measure.kind !== "count" ? "quantity-name" : "plain-name";
  // If the service deduplicates its other effects, this write may only be a request counter or a log.
  const hasGuard =
    evidence.refuses || evidence.measures.some((one) => isAdded(evidence, one) && isRightInTurn(evidence, one));
  return hasGuard || (measure.inOrder[0] !== 0 && measure.kind === "count") ? "quantity-name" : "plain-name";
}

/** Whether a fault-free run adds rows or an amount here. */
function isAdded(evidence: Evidence, measure: Measure): boolean {
  const isOfTable = measure.source !== "call" && measure.source !== "response";
  return (
    isOfTable &&
    (measure.kind === "count" ? !measure.isNeverDue : measure.hasAmount) &&
    !evidence.isWrittenByAnyRun(measure)
  );
}

/**
 * Whether the difference is a real amount: one that a request moves, or that also appears elsewhere. This excludes
 * status codes.
 */
function movesKnownAmount(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (measure.kind !== "count") return measure.hasAmount && !measure.has("hours");
  const others = evidence.measures.filter((one) => (one.rows ?? one) !== measure);
  const known = [...others.map((one) => one.sizeIn(due)), ...evidence.numbersOfSetup];
  return measure.columns.some((one) => {
    const size = Math.abs(one.sizeIn(trial) - one.sizeIn(due));
    return size > VERSION_STEP_MAX && known.includes(size);
  });
}
