/**
 * Finds the sequential, fault-free orders of requests (baselines) that could explain a trial's responses.
 * One of them must also match its final state.
 */

import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { batchOf } from "../../model/run/batch.ts";
import type { Reading } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { differencesBetween, type StateChange, type StateDifference } from "../../model/run/state-changes.ts";
import { RUNS_MAX } from "../../model/run/tolerances.ts";
import { JOB_AFTER_ITS_END } from "../../model/run/trial-identity.ts";

type Sequence = readonly string[];

const MULTI_STATUS = 207;

export function sequencesFor(group: RouteGroup, trial: RouteTrial): readonly Sequence[] {
  if (trial.end.expects) return isAcceptedBatch(trial) ? trial.end.expects.slice(0, 1) : trial.end.expects;
  return membersOf(trial).reduce<readonly Sequence[]>(
    (sequences, member) => {
      const sent = countOf(trial, member, ["success", "refusal", "unknown"]);
      const most = member in group.facts.onceBy ? 1 : Math.min(sent, RUNS_MAX);
      const runs = Array.from({ length: most + 1 }, (_, count) => Array<string>(count).fill(member));
      const possible = runs.slice(Math.min(most, mustRun(group, trial, member)));
      return sequences.flatMap((sequence) => possible.flatMap((own) => merges(sequence, own)));
    },
    [[]],
  );
}

/**
 * Returns the recorded baselines that this trial may be compared with. Of two equally close ones the first counts, so
 * their order must not depend on which one a run played first.
 */
export function playsFor(group: RouteGroup, trial: RouteTrial): readonly RouteTrial[] {
  const wanted = new Set(sequencesFor(group, trial).map((one) => JSON.stringify(one)));
  // When testing whether a finished job runs again later, exclude baselines that skipped time,
  // since they would have the same duplicate.
  const isAboutTime = trial.end.identity?.name === JOB_AFTER_ITS_END.name;
  const hasWaited = !isAboutTime && (trial.end.agedMs !== undefined || trial.end.isSecondPlay);
  const isInTime = ({ agedMs, hasOutlastedKeys }: RouteTrial["end"]): boolean =>
    (hasWaited || !agedMs) && (!hasOutlastedKeys || trial.fault !== undefined);
  const baselines = group.trials.filter(({ kind, story }) => kind === "clean" && story === trial.story);
  const bySequence = grouped(
    baselines.filter(({ end }) => isInTime(end)),
    ({ sent }) => JSON.stringify(sent),
  );
  return [...wanted].flatMap((sequence) => bySequence.get(sequence) ?? []);
}

/** Whether the baseline accepts each request that succeeded in the trial, and none that was only refused. */
export function explainsResponses(group: RouteGroup, trial: RouteTrial, clean: RouteTrial): boolean {
  if (trial.end.expects) return true;
  return membersOf(trial).every((member) => {
    const accepted = countOf(clean, member, ["success"]);
    // After a fault the client retries, so a refusal is not final and sets no upper bound on the successes.
    const may = trial.fault ? Infinity : countOf(trial, member, ["success", "unknown"]);
    return accepted >= mustRun(group, trial, member) && accepted <= may;
  });
}

export function countOf({ end }: RouteTrial, member: string, readings: readonly Reading[]): number {
  return end.responses.filter((one) => one.member === member && readings.includes(one.reading)).length;
}

/**
 * Finds the first baseline that sent this sequence.
 * `initialState` names its starting checkpoint, by default the one before the recorded request.
 */
export function cleanOf({ trials }: RouteGroup, sequence: Sequence, initialState?: string): RouteTrial | undefined {
  const wanted = JSON.stringify(sequence);
  return trials.find(
    ({ kind, story, sent }) => kind === "clean" && story === initialState && JSON.stringify(sent) === wanted,
  );
}

/** Returns the state changes of a single fault-free request. */
export function writesOnce(group: RouteGroup): readonly StateChange[] {
  return cleanOf(group, [group.name])?.end.changes ?? [];
}

/** Returns the writes of a single fault-free request, with one entry for each column of an updated row. */
export function writesOfRequest(group: RouteGroup): readonly StateDifference[] {
  return differencesBetween(writesOnce(group), [], group.facts.varying);
}

/** Returns what a second fault-free request writes in addition to the first. Empty if either baseline is missing. */
export const writesOfRepeat = onceFor((group: RouteGroup): readonly StateDifference[] => {
  const [once, twice] = [cleanOf(group, [group.name]), cleanOf(group, [group.name, group.name])];
  return once && twice ? differencesBetween(twice.end.changes, once.end.changes, group.facts.varying) : [];
});

/** Whether a retry writes this table again while it skips other writes, as is typical of a log of attempts. */
export function isOfEachTry(group: RouteGroup, place: string): boolean {
  const places = new Set(writesOfRepeat(group).map(({ change }) => change.place));
  return places.has(place) && writesOnce(group).some((one) => !places.has(one.place));
}

/** Whether the request writes this table, and its clean repeat does not. */
export function isSkippedByRepeat(group: RouteGroup, place: string): boolean {
  const isAt = (one: StateChange): boolean => one.place === place;
  return writesOnce(group).some(isAt) && !writesOfRepeat(group).some(({ change }) => isAt(change));
}

/** Whether the request writes nothing except this table or endpoint. */
export function isOnlyPlace(group: RouteGroup, place: string): boolean {
  return writesOnce(group).every((one) => one.place === place);
}

export function hasSuccess({ end }: RouteTrial): boolean {
  return end.responses.some(({ reading }) => reading === "success");
}

/** Whether the client was told that its last batch is done. A result for each item may reject both copies of one. */
function isAcceptedBatch(trial: RouteTrial): boolean {
  const [batch, last] = [batchOf(trial), trial.end.responses.at(-1)];
  if (batch === undefined || last?.reading !== "success") return false;
  return batch.trial === "overlap" || !(last.showsFailure || last.status === MULTI_STATUS);
}

function membersOf({ end }: RouteTrial): Sequence {
  return [...new Set(end.responses.map(({ member }) => member))];
}

function mustRun({ name, facts }: RouteGroup, trial: RouteTrial, member: string): number {
  const runsAgain = member === name && !(member in facts.onceBy) && facts.repeat?.effect === "runs-again";
  return Math.min(countOf(trial, member, ["success"]), runsAgain ? RUNS_MAX : 1);
}

function merges(one: Sequence, other: Sequence): readonly Sequence[] {
  if (one.length === 0 || other.length === 0) return [[...one, ...other]];
  return [
    ...merges(one.slice(1), other).map((rest) => [...one.slice(0, 1), ...rest]),
    ...merges(one, other.slice(1)).map((rest) => [...other.slice(0, 1), ...rest]),
  ];
}
