/**
 * The one rule for an object: it ends as some clean sequence of its actions would. Two lists follow it: the differences
 * that a correct service makes, and those that may be harmless. Nothing here can read the name of a table or a column.
 */
import type { RelatedTrial } from "../../model/run/related.ts";
import type { Evidence, Known } from "./related-evidence.ts";
import { doneIn, followsEvents, hasStaleEvents, rightEnds, shorterRuns, writersIn } from "./related-sequences.ts";

export interface Difference {
  /** The clean trial that it should equal. */
  readonly due: RelatedTrial;
  /**
   * What makes it a failure, if the evidence does not. `plain-name`: any name but that of a log. `answer`: only the target
   * file. `never`: nothing does. Otherwise it raises a question.
   */
  readonly needs: "plain-name" | "quantity-name" | "state-name" | "answer" | "never";
  /** Two rows were added where one is due, and they differ in these columns. */
  readonly columns?: readonly Known[];
}

export function differenceOf(evidence: Evidence, measure: Known, trial: RelatedTrial): Difference | null {
  const ends = rightEnds(evidence, measure, trial);
  const [due] = ends;
  if (due === undefined || ends.some((end) => evidence.areEqual(measure, end, trial))) return null;
  if (isAllowed(evidence, measure, trial, due)) return null;
  const mayBeOtherRows = trial.kind === "clean" ? evidence.kind === "inOrder" : hasFailedAttempt(trial);
  const news = mayBeOtherRows && measure.source !== "call" ? evidence.newsIn(measure, trial, due) : [];
  const columns = news.filter((one) => !one.has("envelope"));
  const ofFault = trial.fault && doubtAfterFault(evidence, measure, trial, due);
  const needs = ofFault ?? (columns.length < news.length ? "answer" : doubtOf(evidence, measure, trial, due));
  return { due, needs, columns };
}

/** Equal messages have equal effects. */
export function twinDifference(evidence: Evidence, measure: Known, trial: RelatedTrial): Difference | null {
  const due = measure.isVarying && trial.kind === "clean" && trial.sent.length > 0 && evidence.clean(trial.sent);
  if (!due || !evidence.haveSameRows(measure, due, trial)) return null;
  return evidence.areEqual(measure, due, trial) ? null : { due, needs: "answer" };
}

/** A correct service makes this difference. */
function isAllowed(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): boolean {
  const { kind, sameFacts } = evidence;
  const isMore = evidence.isLarger(measure, trial, due);
  // It only says which message came last. The role decides that for a table whose events have a declared order.
  if (measure.has("envelope") && (measure.source !== "table" || kind === "same" || sameFacts)) return true;
  // The sender has no acknowledgement, and goes on.
  if (trial.isUnfinished && !isMore && (kind === "same" || trial.fault)) return true;
  // A record of an attempt that failed or came at a bad time. It overwrites nothing, and moves no amount.
  const isAdded = isMore || evidence.valueOf(measure, due) === undefined;
  const isRecord = hasFailedAttempt(trial) || (measure.kind !== "value" && !measure.has("named"));
  const isNoEffect = measure.source === "call" || !measure.isCounted;
  if (isAdded && isRecord && isNoEffect && evidence.isNeverDue(measure) && !evidence.movesAmount(measure, trial))
    return true;
  if (kind === "same") return isMore && evidence.areOtherCalls(measure, trial);
  // The rows of a history show the way, and another order takes another way.
  if (isOfHistory(evidence, measure) && hasStaleEvents(evidence, trial)) return !evidence.hasAmount(measure);
  if (!isMore) return mayLack(evidence, measure, trial);
  // With another order, a version or a mail may follow a state that the clean order passes in silence.
  const isVersion = measure.kind !== "count" && !measure.isCountedColumn && evidence.mayBeVersion(measure);
  const isOtherWay = sameFacts !== undefined && trial.kind !== "at-once" && hasStaleEvents(evidence, trial);
  return isOtherWay && evidence.grows(measure) && !measure.has("money") && (isVersion || measure.source === "call");
}

/** A flow has no shorter runs. May its receiver have skipped a stale event that writes this? */
export function mayLack(evidence: Evidence, measure: Known, trial: RelatedTrial): boolean {
  const isText = measure.kind === "value" && !evidence.grows(measure);
  if (evidence.sameFacts === undefined || isText || !hasStaleEvents(evidence, trial)) return false;
  if (trial.kind === "late-setup") return true;
  const isSkippable = followsEvents(evidence, measure) && !evidence.hasAmount(measure);
  return isSkippable && (trial.kind === "order" || evidence.grows(measure));
}

type Needs = Difference["needs"];

/** Null: the fault explains nothing. */
function doubtAfterFault(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): Needs | null {
  const isMore = evidence.isLarger(measure, trial, due);
  const mayLoseCall = trial.fault?.id !== "write-refused" || hasStaleEvents(evidence, trial);
  const isLostCall = (one: Known): boolean => mayLoseCall && isPlainCall(one) && evidence.isLarger(one, due, trial);
  // A call without a key cannot commit with a write, so it comes either at most once or at least once.
  if (isLostCall(measure) || (isMore && isPlainCall(measure))) return "never";
  if (evidence.hasAmount(measure) || measure.isCountedColumn) return null;
  // The note that the lost call was made, or the state of an inbox row.
  const isOfCall = !isMore && evidence.measures.some(isLostCall) && evidence.hasTrace(trial.fault?.member, trial);
  const rows = evidence.rowsOf(measure);
  if (isOfCall || (rows && evidence.mayBeLog(rows) && evidence.hasOtherEffect(rows))) return "answer";
  // It may count the attempts.
  return isMore && measure.kind !== "count" ? "quantity-name" : null;
}

function doubtOf(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): Needs {
  const [found, expected] = [trial, due].map((one) => evidence.valueOf(measure, one));
  const isMore = evidence.isLarger(measure, trial, due);
  const isNumber = typeof expected === "number" || measure.has("by-row");
  // The clean trials may all have lost it. A log of repeats or conflicts looks the same.
  if (measure.kind === "count" && evidence.isNeverDue(measure) && !measure.has("money")) return "answer";
  if (evidence.kind === "same") {
    const done = doneIn(evidence, trial);
    const writers = writersIn(evidence, measure, done).length;
    if (!isNumber && evidence.hasChanged(measure, trial)) return "answer";
    if (writers === 0) return evidence.hasChanged(measure, due) ? "quantity-name" : "answer";
    if (isMore && isPerAttempt(evidence, measure))
      return writers === done.length && writers > 1 ? "quantity-name" : "answer";
    // One member may add to what only the other one could begin.
    const all = evidence.declaredFor(measure);
    return writers < done.length && (!isMore || (all && evidence.areEqual(measure, all, trial)))
      ? "answer"
      : "plain-name";
  }
  if (trial.kind === "clean") {
    // Only an amount tells a credit with the id of its event from an inbox, and a sum from a version.
    const isSmall = measure.kind !== "count" && evidence.stepsOf(measure).every((step) => Math.abs(step) <= 1);
    return !isNumber && typeof found !== "number"
      ? "answer"
      : isSmall || evidence.mayBeLog(measure)
        ? "quantity-name"
        : "plain-name";
  }
  // No clean trial shows what the accepted members leave without the refused one.
  if (due.sent.length > doneIn(evidence, trial).length && hasFailedAttempt(trial) && !isMore) return "answer";
  const isSkipped = shorterRuns(evidence, measure, trial, due).some((one) => evidence.areEqual(measure, one, trial));
  if (measure.kind === "count" && isSkipped) return "answer";
  if (isOfHistory(evidence, measure) && (hasStaleEvents(evidence, trial) || !evidence.hasAmount(measure)))
    return "answer";
  const isAgain = isMore && (trial.fault || (evidence.sameFacts && ["at-once", "repeat"].includes(trial.kind)));
  if (evidence.grows(measure)) return isAgain ? "plain-name" : "quantity-name";
  return measure.isTypeOrState || mayNameWriter(evidence, measure, trial) ? "state-name" : "plain-name";
}

/** What one message of a flow writes and no other changes may be a state, or only say who did the work. */
function mayNameWriter(evidence: Evidence, measure: Known, trial: RelatedTrial): boolean {
  const { members, sameFacts } = evidence;
  if (!sameFacts || measure.kind !== "value" || measure.has("hours") || evidence.hasAmount(measure)) return false;
  const values = evidence.valuesInOrder(measure);
  const writer = members[values.findIndex((value) => value !== undefined) - 1];
  // Another message about the same fact may have done the work, with other details.
  const hasRival = sameFacts.some((pair) => pair.includes(writer ?? "") && !pair.includes(members[0] ?? ""));
  const isDue = writer !== undefined && writer !== members[0] && (trial.kind === "early" || !hasRival);
  const isMissing = isDue && evidence.valueOf(measure, trial) === undefined;
  return new Set(values.filter((value) => value !== undefined)).size < 2 && !isMissing;
}

/** Every member that writes it writes it again when it is repeated. */
function isPerAttempt(evidence: Evidence, measure: Known): boolean {
  return writersIn(evidence, measure, evidence.members).every((once) => {
    const sent = [...once.sent, ...once.sent].join();
    const twice = evidence.trials.find((one) => one.kind === "repeat" && one.sent.join() === sent);
    return twice === undefined || !evidence.areEqual(measure, twice, once);
  });
}

function isOfHistory(evidence: Evidence, column: Known): boolean {
  const rows = evidence.rowsOf(column);
  return rows !== undefined && evidence.grows(rows);
}

function hasFailedAttempt({ fault, refused }: RelatedTrial): boolean {
  return fault !== undefined || Object.keys(refused).length > 0;
}

function isPlainCall(measure: Known): boolean {
  return measure.source === "call" && !measure.has("money");
}
