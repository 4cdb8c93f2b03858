/**
 * Sends a request that promises "once" again after its trial. The trial may have damaged the record of its key, and only
 * such a repeat shows whether that does harm.
 */
import { siteOfDifference } from "../../../model/run/state-changes.ts";
import type { CleanPlays } from "../clean/clean-plays.ts";
import { type Play, TOO_MANY_REQUESTS } from "../play.ts";

/** True: it has changed more than a plain repeat does, so the trial needs another look. */
export async function sendRepeat(play: Play, plays: CleanPlays): Promise<boolean> {
  const member = memberToRepeat(play, plays);
  if (member === undefined) return false;
  const { target, quietMs, main } = plays;
  const before = play.end.changes;
  const [once, twice] = [await plays.of([main.name]), await plays.of([main.name, main.name])];
  const usual = plays.differences(twice.trial.end.changes, once.trial.end.changes).map(siteOfDifference);
  const response = await play.repeat(member);
  if (response !== undefined && response.status !== TOO_MANY_REQUESTS) play.end.repeat = response;
  // A killed worker leaves its job stalled. A long wait would not end that, and would take the queue for endless.
  await target.drain(quietMs, play.end.isInJob && play.trial.plan.kind === "fault");
  const after = await play.look();
  // The job of the trial may have ended meanwhile.
  const { sent } = play.record();
  const ends = plays.trials.filter(({ end }) => end.beforeJobs && plays.isEqual(end.beforeJobs, before));
  const isUsual = [before, ...ends.map(({ end }) => end.changes)].some((expected) =>
    plays.differences(after, expected, sent).every((one) => usual.includes(siteOfDifference(one))),
  );
  if (isUsual) play.end.changes = before;
  else play.end.beforeRepeat ??= before;
  return !isUsual;
}

/** The request of the route that has a success, and whose key must still be known. */
function memberToRepeat({ end, hasAgedSuccess }: Play, plays: CleanPlays): string | undefined {
  if (hasAgedSuccess) return undefined;
  return end.responses.find(({ member, reading }) => {
    const { onceBy, route } = plays.requestOf(member);
    return reading === "success" && onceBy !== undefined && route === plays.main.route;
  })?.member;
}
