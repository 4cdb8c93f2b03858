/** Compares one measure of one trial with the clean trials of its group. */
import type { RelatedTrial } from "../../model/run/related.ts";
import type { Evidence, Known } from "./related-evidence.ts";
import { isHashed } from "./related-evidence.ts";

export interface Difference {
  /** The clean trial that it should equal. */
  readonly due: RelatedTrial;
  /** It shows where the object ends, and not how often something happened. */
  readonly isState?: boolean;
  /**
   * What makes it a failure, if the evidence does not. `plain-name`: any name but that of a log. `answer`: only the target
   * file. Otherwise it raises a question.
   */
  readonly needs: "plain-name" | "quantity-name" | "state-name" | "answer";
  /** Two rows were added where one is due, and they differ in these columns. */
  readonly columns?: readonly Known[];
}

export type Rule = (evidence: Evidence, measure: Known, trial: RelatedTrial) => Difference | null;

/** Equal messages have equal effects. */
export const twinDifference: Rule = (evidence, measure, trial) => {
  const due = measure.isVarying && trial.kind === "clean" && trial.sent.length > 0 && evidence.clean(trial.sent);
  if (!due || !evidence.haveSameRows(measure, due, trial)) return null;
  return evidence.valueOf(measure, due) === evidence.valueOf(measure, trial) ? null : { due, needs: "answer" };
};

/** What each member does alone must happen once, whichever of them come. */
export const sameFactDifference: Rule = (evidence, measure, trial) => {
  const sent = [...new Set(trial.sent)];
  const alone = sent.flatMap((member) => evidence.clean([member]) ?? []);
  const comparable = alone.filter((one) => evidence.haveSameRows(measure, one, trial));
  const [found, before] = [trial, evidence.clean([])].map((one) => one && evidence.valueOf(measure, one));
  const writers = comparable.filter((one) => evidence.valueOf(measure, one) !== before);
  const declared = evidence.declaredFor(measure);
  // Each member has a call of its own, and this trial begins with the declared order.
  const hasEachCall =
    trial.kind === "repeat" && sent.length > 1 && declared && evidence.areOtherCalls(measure, declared);
  if (hasEachCall && !trial.isUnfinished && evidence.isLarger(measure, declared, trial))
    return { due: declared, needs: "answer" };
  if (writers.some((one) => evidence.valueOf(measure, one) === found)) return null;
  const due = writers.find((one) => !writers.some((other) => evidence.isLarger(measure, other, one)));
  if (due === undefined) return sent.length < evidence.members.length ? null : ofAll(evidence, measure, trial);
  const isByAll = writers.length === alone.length;
  if (evidence.isLarger(measure, trial, due)) {
    if (evidence.areOtherCalls(measure, trial)) return null;
    // One member may add to what only the other one could begin.
    if (!isByAll && declared !== undefined && evidence.valueOf(measure, declared) === found)
      return { due, needs: "answer" };
    if (!isPerAttempt(evidence, measure)) return { due, needs: "plain-name" };
    return { due, needs: isByAll && sent.length > 1 ? "quantity-name" : "answer" };
  }
  if (trial.isUnfinished) return null;
  const isNumber = typeof evidence.valueOf(measure, due) === "number";
  if (isByAll && (isNumber || found === before)) return { due, needs: "plain-name" };
  const isAgreed = isByAll && writers.every((one) => evidence.valueOf(measure, one) === evidence.valueOf(measure, due));
  // A hash may stand for a sum.
  if (isAgreed || (isHashed(found) && found !== before && !measure.has("envelope"))) return { due, needs: "answer" };
  return isByAll || mayBeSkipped(evidence, measure, trial, due) ? null : { due, needs: "answer" };
};

/** No member does it alone, so it needs them all. The declared order shows what is right. */
const ofAll: Rule = (evidence, measure, trial) => {
  const due = evidence.declaredFor(measure);
  if (due === undefined || trial.isUnfinished || !evidence.haveSameRows(measure, due, trial)) return null;
  const [found, expected, before] = [trial, due, evidence.clean([])].map(
    (one) => one && evidence.valueOf(measure, one),
  );
  if (found === expected || measure.has("envelope")) return null;
  // The clean trials may all have lost it. A log of repeats or conflicts looks the same, so this needs the owner.
  if (expected === before) return measure.kind !== "value" && measure.has("named") ? { due, needs: "answer" } : null;
  return typeof found === "number" || found === before ? { due, needs: "quantity-name" } : null;
};

/** One member does more than the others, and it was skipped. Its inbox row, or its own way to do the same, may be. */
export function mayBeSkipped(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (evidence.mayBeLog(measure) || due.sent.some((member) => member in trial.refused)) return true;
  if (measure.kind === "value") return !evidence.hasAmount(measure);
  return measure.source === "call" && evidence.hasCallBeside(measure, trial);
}

/** Every member that writes it writes it again when it is repeated. */
function isPerAttempt(evidence: Evidence, measure: Known): boolean {
  return evidence.members.every((member) => {
    const once = evidence.clean([member]);
    const twice = evidence.trials.find(({ kind, sent }) => kind === "repeat" && sent.join() === `${member},${member}`);
    if (once === undefined || twice === undefined || evidence.gainOf(measure, once) === 0) return true;
    return evidence.gainOf(measure, twice) !== evidence.gainOf(measure, once);
  });
}

/**
 * Every order must end as the declared one does. A receiver may skip a stale event, so what counts events may instead
 * equal a shorter run that ends with the newest event. With that freedom for all measures, a lost update would pass.
 */
export const inOrderDifference: Rule = (evidence, measure, trial) => {
  const { members, trials } = evidence;
  const due = evidence.clean(members);
  if (due === undefined || trial.kind === "clean" || !isComparable(evidence, measure, trial, due)) return null;
  const found = evidence.valueOf(measure, trial);
  // No line of the target file could answer a question about the last event that a response or a query shows.
  if (measure.source !== "table" && measure.has("envelope")) return null;
  const isOfShorterRun =
    hasStaleEvents(evidence, trial) &&
    trials.some(
      (one) => one.kind === "clean" && one.sent.at(-1) === members.at(-1) && evidence.valueOf(measure, one) === found,
    );
  const isNeverInOrder = evidence.stepsOf(measure).every((step) => step === 0);
  if (isOfShorterRun && (followsEvents(evidence, measure) || (measure.kind === "count" && isNeverInOrder))) return null;
  if (measure.kind !== "value" && isNeverInOrder && !measure.has("named") && measure.source !== "read") return null;
  const isAgain = trial.sent.length > members.length && (measure.kind !== "value" || trial.kind === "at-once");
  const isState = !isAgain && measure.source !== "call";
  if (measure.kind === "count" && (isOfShorterRun || isNeverInOrder)) return { due, isState, needs: "answer" };
  return { due, isState, needs: evidence.grows(measure) ? "quantity-name" : "plain-name" };
};

/** It differs, and is no column of a history. The rows of a history show the way, and that may differ. */
export function isComparable(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): boolean {
  const rows = evidence.rowsOf(measure);
  if (rows !== undefined && (evidence.grows(rows) || !evidence.haveSameRows(measure, due, trial))) return false;
  return evidence.valueOf(measure, trial) !== evidence.valueOf(measure, due);
}

/** A receiver that skips a stale event also skips its history row, its version, and its mail. */
export function followsEvents(evidence: Evidence, measure: Known): boolean {
  return !measure.has("money") && (evidence.grows(measure) || measure.source === "call");
}

/** May an event have come after a newer one? Only a flow sends different events at once. */
export function hasStaleEvents({ sameFacts }: Evidence, { kind }: RelatedTrial): boolean {
  return kind !== "clean" && kind !== "repeat" && (kind !== "at-once" || sameFacts !== undefined);
}
