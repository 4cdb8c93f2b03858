/** Selects the baselines that a trial may match. This defines the meaning of a group's kind and of `sameFacts`. */
import { isScheduledPair, type RelatedTrial, winnersOf } from "../../../../model/run/related.ts";
import type { Evidence } from "./related-evidence.ts";
import { isHashed, type Measure } from "./related-measure.ts";

type Ends = readonly RelatedTrial[];

/** The baselines that a trial may equal in this measure. Reports name the first. Empty if none is comparable. */
export function rightEnds(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const ofOrder = trial.kind === "clean" ? withoutRepeatedFact : declaredOrder;
  const scheduled = isScheduledPair(evidence) ? eitherOrder : oneRun;
  const find = {
    same: anyOneMember,
    inOrder: ofOrder,
    once: oneRun,
    scheduled,
    race: sequenceOfWinners,
    journey: oneRun,
  }[evidence.kind];
  return find(evidence, measure, trial).filter((end) => measure.isComparable(end, trial));
}

/**
 * The messages that count as handled. Excludes one that was refused out of order or under a fault, and had no effect.
 */
export function doneIn(evidence: Evidence, trial: RelatedTrial): readonly string[] {
  return evidence.members.filter((one, index) => {
    const isOutOfTurn =
      evidence.kind === "inOrder" && trial.kind === "order" && [...new Set(trial.sent)][index] !== one;
    const wasToldNo = one in trial.refused && !trial.isUnfinished && (isOutOfTurn || one === trial.fault?.member);
    return trial.sent.includes(one) && (!wasToldNo || evidence.hasTrace(one, trial));
  });
}

/** For `once` and `scheduled`: one fault-free run. A permanently refused request must have that effect, or none. */
function oneRun(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const [nothing, once] = [evidence.clean([]), evidence.clean(evidence.members)];
  if (nothing === undefined || once === undefined) return [];
  if (evidence.kind === "scheduled" || winnersOf(trial).length > 0) return [once];
  return [measure.hasAmount && !trial.isUnfinished ? nothing : once];
}

/** For a pair of scheduled operations: the baselines of both orders, the larger result first. */
function eitherOrder(evidence: Evidence, measure: Measure): Ends {
  const ends = [evidence.members, evidence.members.toReversed()].flatMap((order) => evidence.clean(order) ?? []);
  return ends.length < 2 ? [] : ends.sort((one, other) => measure.sizeIn(other) - measure.sizeIn(one));
}

/**
 * For `race`: the baselines that sent and accepted exactly the trial's winners, or else those that sent all its
 * requests. One order must fit all counts and sums. An overwritten value may come from any order.
 */
function sequenceOfWinners(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const sequencesOf = (members: readonly string[]): Ends =>
    evidence.trials
      .filter(({ kind, sent }) => kind === "clean" && sent.toSorted().join() === members.toSorted().join())
      .flatMap(({ sent }) => evidence.clean(sent) ?? []);
  const all = winnersOf(trial);
  const own = sequencesOf(all.slice(0, evidence.winners)).filter((one) => winnersOf(one).length === one.sent.length);
  const isByAll = own.length === 0 || (measure.source === "response" && all.length <= evidence.winners);
  const ends = isByAll ? sequencesOf([...new Set(trial.sent)]) : own;
  const isOverwritten =
    measure.rows?.isNeverDue || (typeof measure.valueIn(trial) === "string" && !measure.has("by-row"));
  if (measure.source === "response" || isOverwritten) return ends;
  const sums = evidence.measures.filter((one) => typeof one.valueIn(trial) === "number" || one.has("by-row"));
  const distanceOf = (end: RelatedTrial): number => sums.filter((one) => !one.isEqual(end, trial)).length;
  return ends.toSorted((one, other) => distanceOf(one) - distanceOf(other)).slice(0, 1);
}

/** For `same`: an effect of any single message must happen once. Other effects are expected only after all messages. */
function anyOneMember(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const setup = evidence.clean([]);
  if (measure.isDoneBySetup && setup) return [setup];
  const alone = evidence.alone(doneIn(evidence, trial)).toSorted((a, b) => measure.sizeIn(b) - measure.sizeIn(a));
  const writers = alone.filter((one) => measure.isWrittenIn(one));
  const all = alone.length === evidence.members.length ? evidence.declaredFor(measure) : undefined;
  if (writers.length === 0) return all && (measure.kind !== "value" || measure.isWrittenIn(all)) ? [all] : [];
  // If each message makes its own call, a repeat trial must match the declared order, with which it begins.
  if (all && trial.kind === "repeat" && measure.hasDistinctCalls(all)) return [all];
  const ends = writers.some((one) => mayBeSkipped(evidence, measure, trial, one)) ? [...writers, ...alone] : writers;
  // If the messages set different words, such as a status, the word after all messages is valid too.
  const word = new Set(alone.map((one) => measure.valueIn(one))).size > 1 && all && measure.valueIn(all);
  return all && typeof word === "string" && !isHashed(word) ? [...ends, all] : ends;
}

/**
 * Whether a write that only one message makes may be missing, such as its inbox row or its own variant of the effect.
 */
export function mayBeSkipped(evidence: Evidence, measure: Measure, trial: RelatedTrial, writer: RelatedTrial): boolean {
  if (evidence.mayBeLog(measure) || writer.sent.some((member) => member in trial.refused)) return true;
  if (measure.kind === "value") return !measure.hasAmount;
  return measure.source === "call" && evidence.hasCallBeside(measure, trial);
}

/**
 * For `inOrder`: the declared order. Only values that count events may match a shorter sequence, or else a lost update
 * would pass.
 */
function declaredOrder(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const due = evidence.clean(doneIn(evidence, trial)) ?? evidence.clean(evidence.members);
  const isSkippable = measure.followsEvents || (measure.kind === "count" && measure.isNeverDue);
  return due === undefined ? [] : [due, ...(isSkippable ? shorterRuns(evidence, trial, due) : [])];
}

/** The baselines that end with the newest event. They show the result if the receiver skips stale events. */
export function shorterRuns(evidence: Evidence, trial: RelatedTrial, due: RelatedTrial): Ends {
  if (!hasStaleEvents(evidence, trial)) return [];
  return evidence.trials.filter(({ kind, sent }) => kind === "clean" && sent.at(-1) === due.sent.at(-1));
}

/**
 * Whether an event may have arrived after a newer one. Only Stripe flows send different events concurrently, and fault
 * trials keep the order.
 */
export function hasStaleEvents({ sameFacts }: Evidence, { kind }: RelatedTrial): boolean {
  return !["clean", "repeat", "fault"].includes(kind) && (kind !== "at-once" || sameFacts !== undefined);
}

/**
 * For `sameFacts`: even in the declared order, a message must not repeat the effect of an earlier message about the
 * same fact.
 */
function withoutRepeatedFact(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const { members, sameFacts = [] } = evidence;
  const { inOrder, columns } = measure;
  const last = trial.sent.length - 1;
  const areOneFact = (earlier: number, later: number): boolean =>
    sameFacts.some(([one, other]) => one === members[earlier] && other === members[later]);
  // A hashed value may contain a sum. Its size is unknown, so each change counts as a step of 1.
  const isHash = isHashed(inOrder[last + 1]) && measure.source === "table";
  const steps = measure.steps.map((step, at) => (isHash ? Number(inOrder[at] !== inOrder[at + 1]) : step));
  const due = evidence.clean(members.slice(0, last));
  if (!due || !steps[last] || !steps.some((step, at) => step === steps[last] && areOneFact(at, last))) return [];
  // Detects a version or a history, which correctly grows with each event: messages about different facts change it, or
  // all messages do.
  const writers = steps.flatMap((step, at) => (step === 0 ? [] : at));
  const isOfSeveralFacts = writers.some((one) => writers.some((at) => one < at && !areOneFact(one, at)));
  const countsEvents = measure.grows && (isOfSeveralFacts || writers.length >= Math.max(3, members.length));
  if (measure.kind !== "count") return countsEvents && !measure.isCountedColumn ? [] : [due];
  // Rows or calls with different content are not duplicates.
  const news = measure.newsIn(trial, due).filter((one) => !one.has("envelope"));
  if (measure.source === "call") return measure.has("money") || (columns.length > 0 && news.length === 0) ? [due] : [];
  return news.some((one) => countsEvents || one.isCountedColumn || one.sizeIn(trial) > 0) ? [] : [due];
}
