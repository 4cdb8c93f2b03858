/** The clean sequences that explain what the clients of a trial were told. One of them must explain its whole state. */

import { onceFor } from "../../core/once-for.ts";
import type { Reading } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { differencesBetween, type StateChange, type StateDifference } from "../../model/run/state-changes.ts";
import { RUNS_MAX } from "../../model/run/tolerances.ts";
import { JOB_AFTER_ITS_END } from "../../model/run/trial-identity.ts";

type Sequence = readonly string[];

export function sequencesFor(group: RouteGroup, trial: RouteTrial): readonly Sequence[] {
  if (trial.end.expects) return trial.end.expects;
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

/** The clean trials that played those sequences. */
export function playsFor(group: RouteGroup, trial: RouteTrial): readonly RouteTrial[] {
  const wanted = new Set(sequencesFor(group, trial).map((one) => JSON.stringify(one)));
  // If time alone repeats a job, a clean play that has waited has that duplicate too.
  const isAboutTime = trial.end.identity?.name === JOB_AFTER_ITS_END.name;
  const hasWaited = !isAboutTime && (trial.end.agedMs !== undefined || trial.end.isSecondPlay);
  const isInTime = ({ agedMs, hasOutlastedKeys }: RouteTrial["end"]): boolean =>
    (hasWaited || !agedMs) && (!hasOutlastedKeys || trial.fault !== undefined);
  const cleanPlays = group.trials.filter(({ kind, story }) => kind === "clean" && story === trial.story);
  return cleanPlays.filter(({ sent, end }) => isInTime(end) && wanted.has(JSON.stringify(sent)));
}

/** The clean trial accepts each request that got a success, and none that got only refusals. */
export function explainsResponses(group: RouteGroup, trial: RouteTrial, clean: RouteTrial): boolean {
  if (trial.end.expects) return true;
  return membersOf(trial).every((member) => {
    const accepted = countOf(clean, member, ["success"]);
    // A client whose request was refused under a fault has sent it again, so it has not believed that refusal.
    const may = trial.fault ? Infinity : countOf(trial, member, ["success", "unknown"]);
    return accepted >= mustRun(group, trial, member) && accepted <= may;
  });
}

export function countOf({ end }: RouteTrial, member: string, readings: readonly Reading[]): number {
  return end.responses.filter((one) => one.member === member && readings.includes(one.reading)).length;
}

/** The first clean trial of a sequence. Without a story: on the checkpoint of the recorded request. */
export function cleanOf({ trials }: RouteGroup, sequence: Sequence, inStory?: string): RouteTrial | undefined {
  const wanted = JSON.stringify(sequence);
  return trials.find(
    ({ kind, story, sent }) => kind === "clean" && story === inStory && JSON.stringify(sent) === wanted,
  );
}

/** The changes of one clean request. */
export function writesOnce(group: RouteGroup): readonly StateChange[] {
  return cleanOf(group, [group.name])?.end.changes ?? [];
}

/** The same, with a changed row divided into its cells. */
export function writesOfRequest(group: RouteGroup): readonly StateDifference[] {
  return differencesBetween(writesOnce(group), [], group.facts.varying);
}

/** What a second clean request adds to the first. Empty if the two were not played. */
export const writesOfRepeat = onceFor((group: RouteGroup): readonly StateDifference[] => {
  const [once, twice] = [cleanOf(group, [group.name]), cleanOf(group, [group.name, group.name])];
  return once && twice ? differencesBetween(twice.end.changes, once.end.changes, group.facts.varying) : [];
});

/** A repeat writes there, although it leaves out other writes of the first request. */
export function isOfEachTry(group: RouteGroup, place: string): boolean {
  const places = new Set(writesOfRepeat(group).map(({ change }) => change.place));
  return places.has(place) && writesOnce(group).some((one) => !places.has(one.place));
}

/** The request writes nowhere else. */
export function isOnlyPlace(group: RouteGroup, place: string): boolean {
  return writesOnce(group).every((one) => one.place === place);
}

export function hasSuccess({ end }: RouteTrial): boolean {
  return end.responses.some(({ reading }) => reading === "success");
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
