/** Compares one measure of one trial with the clean trials of its group. */
import type { RelatedTrial } from "../../model/run/related.ts";
import type { GroupEvidence, Known } from "./related-evidence.ts";

export interface Difference {
  /** `more`: something happened again. `other`: something is missing, or has another value. */
  readonly way: "more" | "other";
  /** The clean trial that it should equal. */
  readonly due: RelatedTrial;
  /** False: a log could differ in the same way. */
  readonly isProof: boolean;
}

/** What each member does alone must happen once, whichever of them come. */
export function sameFactDifference(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Difference | null {
  const sent = [...new Set(trial.sent)];
  const alone = sent.flatMap((member) => evidence.clean([member]) ?? []);
  const comparable = alone.filter((one) => evidence.haveSameRows(measure, one, trial));
  const [found, before] = [trial, evidence.clean([])].map((one) => one && evidence.valueOf(measure, one));
  const writers = comparable.filter((one) => evidence.valueOf(measure, one) !== before);
  if (writers.some((one) => evidence.valueOf(measure, one) === found)) return null;
  const isProof = !evidence.mayBeLog(measure);
  const size = (one: RelatedTrial): number => Math.abs(evidence.gainOf(measure, one));
  const [due] = writers.toSorted((one, other) => size(other) - size(one));
  if (due === undefined) return sent.length < evidence.group.members.length ? null : ofBoth(evidence, measure, trial);
  const isByAll = writers.length === alone.length;
  if (typeof found === "number" && size(trial) > size(due)) {
    if (evidence.areOtherCalls(measure, trial)) return null;
    // One member may add to what only the other one could begin.
    const declared = evidence.declaredFor(measure);
    const isUsual = !isByAll && declared !== undefined && size(declared) === size(trial);
    const isInDoubt =
      isUsual || (isPerAttempt(evidence, measure) && !(isByAll && sent.length > 1 && evidence.isQuantity(measure)));
    return { way: "more", due, isProof: measure.isCounted || (isProof && !isInDoubt) };
  }
  if (trial.isUnfinished) return null;
  if (isByAll) {
    const isAgreed = writers.every((one) => evidence.valueOf(measure, one) === evidence.valueOf(measure, due));
    if (typeof found !== "number" && found !== before && !isAgreed) return null;
    return {
      way: "other",
      due,
      isProof: measure.isCounted || (isProof && (typeof found === "number" || found === before)),
    };
  }
  return measure.kind === "value" ? null : ofOneWriter(evidence, measure, trial, due);
}

/** No member does it alone, so it needs them all. The declared order shows what is right. */
function ofBoth(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Difference | null {
  const due = evidence.declaredFor(measure);
  if (due === undefined || trial.isUnfinished || !evidence.haveSameRows(measure, due, trial)) return null;
  const [found, expected, before] = [trial, due, evidence.clean([])].map(
    (one) => one && evidence.valueOf(measure, one),
  );
  if (found === expected || expected === before || measure.has("envelope")) return null;
  const isMore = Math.abs(evidence.gainOf(measure, trial)) > Math.abs(evidence.gainOf(measure, due));
  if (!isMore && found !== before) return null;
  const isProof = measure.isCounted || (evidence.isQuantity(measure) && !evidence.mayBeLog(measure));
  return { way: isMore ? "more" : "other", due, isProof };
}

/** One member does more than the others, and it was skipped. Its inbox row, or its own way to do the same, may be. */
function ofOneWriter(
  evidence: GroupEvidence,
  measure: Known,
  trial: RelatedTrial,
  due: RelatedTrial,
): Difference | null {
  if (evidence.mayBeLog(measure) || due.sent.some((member) => member in trial.refused)) return null;
  const dependencyOf = ({ place }: Known): string => place.replace(/.* at /, "");
  const hasOtherCall = evidence.measures.some(
    (one) => one.source === "call" && dependencyOf(one) === dependencyOf(measure) && evidence.gainOf(one, trial) > 0,
  );
  return measure.source === "call" && hasOtherCall ? null : { way: "other", due, isProof: measure.isCounted };
}

/** Every member that writes it writes it again when it is repeated. */
function isPerAttempt(evidence: GroupEvidence, measure: Known): boolean {
  return evidence.group.members.every((member) => {
    const once = evidence.clean([member]);
    const twice = evidence.group.trials.find(
      ({ kind, sent }) => kind === "repeat" && sent.join() === [member, member].join(),
    );
    if (once === undefined || twice === undefined || evidence.gainOf(measure, once) === 0) return true;
    return evidence.gainOf(measure, twice) !== evidence.gainOf(measure, once);
  });
}

/**
 * Every order must end as the declared one does. A receiver may skip a stale event, so what counts events may instead
 * equal a shorter run that ends with the newest event. With that freedom for all measures, a lost update would pass.
 */
export function inOrderDifference(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Difference | null {
  const { members, trials } = evidence.group;
  const due = evidence.clean(members);
  if (due === undefined || !evidence.haveSameRows(measure, due, trial)) return null;
  const found = evidence.valueOf(measure, trial);
  if (found === evidence.valueOf(measure, due)) return null;
  const rows = evidence.rowsOf(measure);
  // The rows of a history show the way, and that may differ.
  if (rows !== undefined && evidence.grows(rows)) return null;
  // No line of the target file could answer a question about the last event that a response or a query shows.
  if (measure.source !== "table" && measure.has("envelope")) return null;
  const grows = evidence.grows(measure);
  const counts = grows || (measure.kind !== "count" && evidence.isBookkeeping(measure));
  const isOfShorterRun = trials.some(
    (one) => one.kind === "clean" && one.sent.at(-1) === members.at(-1) && evidence.valueOf(measure, one) === found,
  );
  const isNeverInOrder = evidence.stepsOf(measure).every((step) => step === 0);
  const mayBeSkipped = counts || (measure.source === "call" && !measure.has("money"));
  if (isOfShorterRun && (mayBeSkipped || (measure.kind === "count" && isNeverInOrder))) return null;
  if (measure.kind !== "value" && isNeverInOrder && !measure.has("named") && measure.source !== "read") return null;
  const isInDoubt = measure.kind === "count" && (isOfShorterRun || isNeverInOrder);
  const mayBeLog = evidence.mayBeLog(measure) || (grows && !evidence.isQuantity(measure));
  const isAgain = trial.sent.length > members.length && (measure.kind !== "value" || trial.kind === "at-once");
  const way = (isAgain || measure.source === "call") && isLarger(evidence, measure, trial, due) ? "more" : "other";
  return { way, due, isProof: measure.isCounted || !(isInDoubt || mayBeLog) };
}

function isLarger(evidence: GroupEvidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): boolean {
  const isNumber = typeof evidence.valueOf(measure, trial) === "number";
  return isNumber && Math.abs(evidence.gainOf(measure, trial)) > Math.abs(evidence.gainOf(measure, due));
}
