/** Says which clean sequences are right for a trial. That is all that the kind of a group and `sameFacts` mean. */
import { isScheduledPair, type RelatedTrial, winnersOf } from "../../../model/run/related.ts";
import type { Evidence } from "./related-evidence.ts";
import { isHashed, type Measure } from "./related-measure.ts";

type Ends = readonly RelatedTrial[];

/** The clean trials that a trial may equal in this measure. A report names the first. None: there is no standard. */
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

/** The members that count. A request that was refused out of turn or under a fault, and left nothing, did not happen. */
export function doneIn(evidence: Evidence, trial: RelatedTrial): readonly string[] {
  return evidence.members.filter((one, index) => {
    const isOutOfTurn =
      evidence.kind === "inOrder" && trial.kind === "order" && [...new Set(trial.sent)][index] !== one;
    const wasToldNo = one in trial.refused && !trial.isUnfinished && (isOutOfTurn || one === trial.fault?.member);
    return trial.sent.includes(one) && (!wasToldNo || evidence.hasTrace(one, trial));
  });
}

/** `once` and `scheduled`: one clean run. A request that was refused for good leaves that, or nothing. */
function oneRun(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const [nothing, once] = [evidence.clean([]), evidence.clean(evidence.members)];
  if (nothing === undefined || once === undefined) return [];
  if (evidence.kind === "scheduled" || winnersOf(trial).length > 0) return [once];
  return [measure.hasAmount && !trial.isUnfinished ? nothing : once];
}

/** A pair of scheduled operations: both of its orders. The one that leaves more comes first. */
function eitherOrder(evidence: Evidence, measure: Measure): Ends {
  const ends = [evidence.members, evidence.members.toReversed()].flatMap((order) => evidence.clean(order) ?? []);
  return ends.length < 2 ? [] : ends.sort((one, other) => measure.sizeIn(other) - measure.sizeIn(one));
}

/**
 * `race`: the clean trials that sent only its winners, and accepted them all. If no clean trial did, it is compared with
 * those that sent all its members. One order must fit all counts and sums. An overwritten value may come from any order.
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

/** `same`: what a member does alone happens once. What no member does alone needs them all. */
function anyOneMember(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const setup = evidence.clean([]);
  if (measure.isDoneBySetup && setup) return [setup];
  const alone = evidence.alone(doneIn(evidence, trial)).toSorted((a, b) => measure.sizeIn(b) - measure.sizeIn(a));
  const writers = alone.filter((one) => measure.isWrittenIn(one));
  const all = alone.length === evidence.members.length ? evidence.declaredFor(measure) : undefined;
  if (writers.length === 0) return all && (measure.kind !== "value" || measure.isWrittenIn(all)) ? [all] : [];
  // Each member has a call of its own, and a repeat begins with the declared order.
  if (all && trial.kind === "repeat" && measure.hasDistinctCalls(all)) return [all];
  const ends = writers.some((one) => mayBeSkipped(evidence, measure, trial, one)) ? [...writers, ...alone] : writers;
  // A word that the members do not agree on, such as a status, may become another one when all have come.
  const word = new Set(alone.map((one) => measure.valueIn(one))).size > 1 && all && measure.valueIn(all);
  return all && typeof word === "string" && !isHashed(word) ? [...ends, all] : ends;
}

/** One member does more than the others, and it was skipped. Its inbox row, or its own way to do the same, may be. */
export function mayBeSkipped(evidence: Evidence, measure: Measure, trial: RelatedTrial, writer: RelatedTrial): boolean {
  if (evidence.mayBeLog(measure) || writer.sent.some((member) => member in trial.refused)) return true;
  if (measure.kind === "value") return !measure.hasAmount;
  return measure.source === "call" && evidence.hasCallBeside(measure, trial);
}

/** `inOrder`: the declared order. Only what counts events may equal a shorter run, or else a lost update would pass. */
function declaredOrder(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const due = evidence.clean(doneIn(evidence, trial)) ?? evidence.clean(evidence.members);
  const isSkippable = measure.followsEvents || (measure.kind === "count" && measure.isNeverDue);
  return due === undefined ? [] : [due, ...(isSkippable ? shorterRuns(evidence, trial, due) : [])];
}

/** What a receiver sees if it skips the stale events of a trial: the newest one is still last. */
export function shorterRuns(evidence: Evidence, trial: RelatedTrial, due: RelatedTrial): Ends {
  if (!hasStaleEvents(evidence, trial)) return [];
  return evidence.trials.filter(({ kind, sent }) => kind === "clean" && sent.at(-1) === due.sent.at(-1));
}

/** May an event have come after a newer one? Only a flow sends different events at once, and a fault keeps the order. */
export function hasStaleEvents({ sameFacts }: Evidence, { kind }: RelatedTrial): boolean {
  return !["clean", "repeat", "fault"].includes(kind) && (kind !== "at-once" || sameFacts !== undefined);
}

/** `sameFacts`: even in the declared order, a message must not add what an earlier one about its fact has added. */
function withoutRepeatedFact(evidence: Evidence, measure: Measure, trial: RelatedTrial): Ends {
  const { members, sameFacts = [] } = evidence;
  const { inOrder, columns } = measure;
  const last = trial.sent.length - 1;
  const areOneFact = (earlier: number, later: number): boolean =>
    sameFacts.some(([one, other]) => one === members[earlier] && other === members[later]);
  // A hash may stand for a sum, and shows only that it changed.
  const isHash = isHashed(inOrder[last + 1]) && measure.source === "table";
  const steps = measure.steps.map((step, at) => (isHash ? Number(inOrder[at] !== inOrder[at + 1]) : step));
  const due = evidence.clean(members.slice(0, last));
  if (!due || !steps[last] || !steps.some((step, at) => step === steps[last] && areOneFact(at, last))) return [];
  // A version or a history grows with messages about several facts, or with each of several messages.
  const writers = steps.flatMap((step, at) => (step === 0 ? [] : at));
  const isOfSeveralFacts = writers.some((one) => writers.some((at) => one < at && !areOneFact(one, at)));
  const countsEvents = measure.grows && (isOfSeveralFacts || writers.length >= Math.max(3, members.length));
  if (measure.kind !== "count") return countsEvents && !measure.isCountedColumn ? [] : [due];
  // Rows or calls that say something else record another thing.
  const news = measure.newsIn(trial, due).filter((one) => !one.has("envelope"));
  if (measure.source === "call") return measure.has("money") || (columns.length > 0 && news.length === 0) ? [due] : [];
  return news.some((one) => countsEvents || one.isCountedColumn || one.sizeIn(trial) > 0) ? [] : [due];
}
