/**
 * Sends an idempotent request once more at the end of a trial.
 * The trial may have damaged the stored idempotency key, and only another retry shows whether that causes a duplicate.
 */
import { siteOfDifference } from "../../../model/run/state-changes.ts";
import type { CleanPlays } from "../clean/clean-plays.ts";
import { type Play, TOO_MANY_REQUESTS } from "../play.ts";

/** Returns true if the retry changed more than an ordinary retry does, so that the trial must be judged again. */
export async function sendRepeat(play: Play, plays: CleanPlays): Promise<boolean> {
  const member = memberToRepeat(play, plays);
  if (member === undefined) return false;
  const { target, quietMs, main } = plays;
  const before = play.end.changes;
  const [once, twice] = [await plays.of([main.name]), await plays.of([main.name, main.name])];
  const usual = plays.differences(twice.trial.end.changes, once.trial.end.changes).map(siteOfDifference);
  const response = await play.repeat(member);
  if (response !== undefined && response.status !== TOO_MANY_REQUESTS) play.end.repeat = response;
  // Wait only briefly after a fault in a job.
  // A killed worker leaves its job stalled, which would mark the queue as stuck for good.
  await target.drain(quietMs, play.end.isInJob && play.trial.plan.kind === "fault");
  const after = await play.look();
  // The trial's background job may have finished during the retry, so its changes are expected too.
  const { sent } = play.record();
  const ends = plays.trials.filter(({ end }) => end.beforeJobs && plays.isEqual(end.beforeJobs, before));
  const isUsual = [before, ...ends.map(({ end }) => end.changes)].some((expected) =>
    plays.differences(after, expected, sent).every((one) => usual.includes(siteOfDifference(one))),
  );
  if (isUsual) play.end.changes = before;
  else play.end.beforeRepeat ??= before;
  return !isUsual;
}

/** Finds an idempotent request of this route that has succeeded, and whose key cannot have expired. */
function memberToRepeat({ end, hasAgedSuccess }: Play, plays: CleanPlays): string | undefined {
  if (hasAgedSuccess) return undefined;
  return end.responses.find(({ member, reading }) => {
    const { onceBy, route } = plays.requestOf(member);
    return reading === "success" && onceBy !== undefined && route === plays.main.route;
  })?.member;
}
