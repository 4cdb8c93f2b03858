/** Says which clean sequences are right for a trial. That is all that `same`, `inOrder`, and `sameFacts` mean. */
import type { RelatedTrial } from "../../model/run/related.ts";
import { type Evidence, isHashed, type Known } from "./related-evidence.ts";

type Ends = readonly RelatedTrial[];

/** The clean trials that a trial may equal in this measure. A report names the first. None: there is no standard. */
export function rightEnds(evidence: Evidence, measure: Known, trial: RelatedTrial): Ends {
  const find = evidence.kind === "same" ? anyOneMember : trial.kind === "clean" ? withoutRepeatedFact : declaredOrder;
  return find(evidence, measure, trial).filter((end) => evidence.haveSameRows(measure, end, trial));
}

/** The members that count. A request that was told no, where a clean service says no too, did not happen. */
export function doneIn(evidence: Evidence, trial: RelatedTrial): readonly string[] {
  const { members, kind } = evidence;
  const sent = members.filter((one) => trial.sent.includes(one));
  const isOutOfTurn = (one: string): boolean => members.indexOf(one) !== [...new Set(trial.sent)].indexOf(one);
  const isRightlyRefused = (one: string): boolean =>
    one === trial.fault?.member || (kind === "inOrder" && trial.kind === "order" && isOutOfTurn(one));
  return sent.filter(
    (one) => trial.isUnfinished || !(one in trial.refused) || !isRightlyRefused(one) || evidence.hasTrace(one, trial),
  );
}

/** The clean trials of those members that write it when they come alone. The largest write comes first. */
export function writersIn(evidence: Evidence, measure: Known, members: readonly string[]): Ends {
  return evidence
    .alone(members)
    .filter((one) => evidence.hasChanged(measure, one))
    .sort((one, other) => Math.abs(evidence.gainOf(measure, other)) - Math.abs(evidence.gainOf(measure, one)));
}

/** `same`: what a member does alone happens once. What no member does alone needs them all. */
function anyOneMember(evidence: Evidence, measure: Known, trial: RelatedTrial): Ends {
  const done = doneIn(evidence, trial);
  const writers = writersIn(evidence, measure, done);
  const all = (done.length === evidence.members.length && evidence.declaredFor(measure)) || undefined;
  if (writers.length === 0) return all && (measure.kind !== "value" || evidence.hasChanged(measure, all)) ? [all] : [];
  // Each member has a call of its own, and a repeat begins with the declared order.
  if (all && trial.kind === "repeat" && evidence.areOtherCalls(measure, all)) return [all];
  const maySkip = writers.some((one) => mayBeSkipped(evidence, measure, trial, one));
  const ends = maySkip ? [...writers, ...evidence.alone(done)] : writers;
  // A word that the members do not agree on, such as a status, may become another one when all have come.
  const word = all && evidence.valueOf(measure, all);
  const isAgreed = new Set(evidence.alone(done).map((one) => evidence.valueOf(measure, one))).size === 1;
  return all && typeof word === "string" && !isHashed(word) && !isAgreed ? [...ends, all] : ends;
}

/** One member does more than the others, and it was skipped. Its inbox row, or its own way to do the same, may be. */
export function mayBeSkipped(evidence: Evidence, measure: Known, trial: RelatedTrial, writer: RelatedTrial): boolean {
  if (evidence.mayBeLog(measure) || writer.sent.some((member) => member in trial.refused)) return true;
  if (measure.kind === "value") return !evidence.hasAmount(measure);
  return measure.source === "call" && evidence.hasCallBeside(measure, trial);
}

/**
 * `inOrder`: the declared order. A receiver may skip a stale event, so what counts events may instead equal a shorter run.
 * With that freedom for all measures, a lost update would pass.
 */
function declaredOrder(evidence: Evidence, measure: Known, trial: RelatedTrial): Ends {
  const due = evidence.clean(doneIn(evidence, trial)) ?? evidence.clean(evidence.members);
  if (due === undefined) return [];
  const isSkippable = followsEvents(evidence, measure) || (measure.kind === "count" && evidence.isNeverDue(measure));
  return isSkippable ? [due, ...shorterRuns(evidence, measure, trial, due)] : [due];
}

/** What a receiver sees if it skips the stale events of a trial: the newest one is still last. */
export function shorterRuns(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): Ends {
  const isShorter = ({ kind, sent }: RelatedTrial): boolean => kind === "clean" && sent.at(-1) === due.sent.at(-1);
  const maySkip = hasStaleEvents(evidence, trial) && !(trial.fault && evidence.hasAmount(measure));
  return maySkip ? evidence.trials.filter(isShorter) : [];
}

/** A receiver that skips a stale event also skips its history row, its version, and its mail. */
export function followsEvents(evidence: Evidence, measure: Known): boolean {
  return !measure.has("money") && (evidence.grows(measure) || measure.source === "call");
}

/** May an event have come after a newer one? Only a flow sends different events at once. */
export function hasStaleEvents({ sameFacts }: Evidence, { kind, sent, fault }: RelatedTrial): boolean {
  if (kind === "fault") return fault?.member !== sent.at(-1);
  return kind !== "clean" && kind !== "repeat" && (kind !== "at-once" || sameFacts !== undefined);
}

/** `sameFacts`: even in the declared order, a message must not add what an earlier one about its fact has added. */
function withoutRepeatedFact(evidence: Evidence, measure: Known, trial: RelatedTrial): Ends {
  const { members, sameFacts = [] } = evidence;
  const last = trial.sent.length - 1;
  const areOneFact = (earlier: number, later: number): boolean =>
    sameFacts.some(([one, other]) => one === members[earlier] && other === members[later]);
  const values = evidence.valuesInOrder(measure);
  // A hash may stand for a sum, and shows only that it changed.
  const isHash = isHashed(values[last + 1]) && measure.source === "table";
  const steps = isHash ? members.map((_, at) => Number(values[at] !== values[at + 1])) : evidence.stepsOf(measure);
  const due = evidence.clean(members.slice(0, last));
  if (!due || !steps[last] || !steps.some((step, at) => step === steps[last] && areOneFact(at, last))) return [];
  // It grows with messages about several facts, or with each of several messages, as a version or a history does.
  const writers = steps.flatMap((step, at) => (step === 0 ? [] : at));
  const isOfSeveralFacts = writers.some((one) => writers.some((at) => one < at && !areOneFact(one, at)));
  const countsEvents =
    evidence.grows(measure) && (isOfSeveralFacts || (writers.length > 2 && writers.length === members.length));
  if (measure.kind !== "count") return countsEvents && !measure.isCountedColumn ? [] : [due];
  // Rows or calls that say something else record another thing.
  const news = evidence.newsIn(measure, trial, due).filter((one) => !one.has("envelope"));
  if (measure.source === "call")
    return measure.has("money") || (evidence.columnsOf(measure).length > 0 && news.length === 0) ? [due] : [];
  return news.some((one) => countsEvents || one.isCountedColumn || evidence.gainOf(one, trial) !== 0) ? [] : [due];
}
