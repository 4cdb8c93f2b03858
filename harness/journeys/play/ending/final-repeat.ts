/**
 * Ends a trial with one more plain retry of each operation that promises "once". The trial may have damaged a stored key
 * or a stored response, and only another retry shows that.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { isGenerated } from "../../../model/run/generated-plan.ts";
import type { ReadResponse } from "../../../model/run/route-facts.ts";
import { siteOfDifference } from "../../../model/run/state-changes.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import type { CleanPlays } from "../clean/clean-plays.ts";
import { type Play, TOO_MANY_REQUESTS } from "../play.ts";
import { AGES_MS, patienceMsOf, REAL_WAIT_MS } from "./ending.ts";

/** Runs the baselines that show how the other routes of a plan treat a repeat. Call this before the play begins. */
export async function prepareRepeats(plan: TrialPlan, plays: CleanPlays): Promise<void> {
  for (const name of withKeyOwners(plan.steps.flatMap(membersIn), plays))
    if (plays.requestOf(name).onceBy) await usualSitesOf(name, plan, plays);
}

/** The recorded successes that a trial builds on: that of a late repeat, and that of a request whose key it reuses. */
export function earlierResponsesOf(play: Play, plays: CleanPlays): readonly ReadResponse[] {
  const { start, steps, kind } = play.trial.plan;
  const members = steps.flatMap(membersIn);
  const isLate = kind === "repeat" && start && "after" in start && start.agedMs === undefined && !start.hasCrashed;
  const owners = members.flatMap((name) => plays.requestOf(name).keyOwner ?? []);
  return [...members.filter((name) => isLate && name === plays.main.name), ...owners].map((name) =>
    play.recordedResponseOf(name),
  );
}

/** Returns true if the retries changed more than ordinary retries do, so that the trial must be judged again. */
export async function sendRepeats(play: Play, plays: CleanPlays): Promise<boolean> {
  const members = membersToRepeat(play, plays);
  if (members.length === 0) return false;
  const { target, quietMs, main } = plays;
  const { changes: before, brokenRules } = play.end;
  const usual: string[] = [];
  for (const member of members) {
    usual.push(...(await usualSitesOf(member, play.trial.plan, plays)));
    const response = await definiteResponse(play, plays, member);
    if (response === undefined || response.status === TOO_MANY_REQUESTS) continue;
    if (member === members[0] && plays.requestOf(member).route === main.route) play.end.repeat = response;
    else play.end.otherRepeats = [...(play.end.otherRepeats ?? []), response];
  }
  // Wait only briefly after a fault in a job.
  // A killed worker leaves its job stalled, which would mark the queue as stuck for good.
  await target.waits.drain(quietMs, play.end.isInJob && play.trial.plan.kind === "fault");
  const after = await play.look();
  // The trial's background job may have finished during the retry, so its changes are expected too.
  const { sent } = play.record();
  const ends = plays.trials.filter(({ end }) => end.beforeJobs && plays.isEqual(end.beforeJobs, before));
  const isUsual = [before, ...ends.map(({ end }) => end.changes)].some((expected) =>
    plays.differences(after, expected, sent).every((one) => usual.includes(siteOfDifference(one))),
  );
  // An ordinary retry may start a job, during which a rule need not hold.
  if (isUsual && play.rules) play.end.brokenRules = brokenRules;
  if (isUsual) play.end.changes = before;
  else play.end.beforeRepeat ??= before;
  return !isUsual;
}

/**
 * Lists the operations that have a definite result, and whose keys cannot have expired. Those of the route come first.
 * A refused one is retried only after requests in turn. After a race, its retry may rightly do the work.
 */
function membersToRepeat({ end, hasAgedSuccess, trial }: Play, plays: CleanPlays): readonly string[] {
  if (hasAgedSuccess) return [];
  const isForeign = (name: string): boolean => plays.requestOf(name).route !== plays.main.route;
  const done = end.responses.flatMap(({ member, reading }) => (reading === "success" ? member : []));
  const refused = end.responses.filter(({ signal }) => trial.plan.kind === "repeat" && signal === "final");
  const others = [...(end.earlier ?? []), ...refused].map(({ member }) => member);
  // Another route is retried only if its clean repeat shows what such a retry writes.
  const hasCleanRepeat = (name: string): boolean =>
    plays.trials.some(
      ({ sent, story, end }) =>
        story === trial.plan.story && String(sent) === name && end.responses[0]?.reading === "success",
    );
  return [...new Set([...done, ...others])]
    .filter((name) => plays.requestOf(name).onceBy !== undefined && (!isForeign(name) || hasCleanRepeat(name)))
    .sort((one, other) => Number(isForeign(one)) - Number(isForeign(other)));
}

/** Retries a request. While the response is not definite, the client keeps retrying for all of its patience. */
async function definiteResponse(play: Play, plays: CleanPlays, member: string): Promise<ReadResponse | undefined> {
  const { target, quietMs, service } = plays;
  let response = await play.repeat(member);
  for (const ms of [0, AGES_MS.lease, patienceMsOf(play)]) {
    if (!(await isUnresolved(play, plays, response))) return response;
    if (ms >= play.retentionMs) break;
    if (ms > (play.end.agedMs ?? 0)) await play.ageTo(ms, false);
    if (ms === 0 && play.end.isSecondPlay) await sleep(REAL_WAIT_MS.afterFault, undefined, { signal: service.signal });
    await target.waits.settle(quietMs, POLL_MS_MAX);
    response = await play.repeat(member);
  }
  if (await isUnresolved(play, plays, response)) play.end.unresolved = [...(play.end.unresolved ?? []), member];
  return response;
}

/** Whether the retry of a finished request with a key gets a conflict or an error, and not the route's "already done". */
async function isUnresolved(play: Play, plays: CleanPlays, response: ReadResponse | undefined): Promise<boolean> {
  // A generated sequence may have aged the key already, so that more time would expire it.
  if (response === undefined || isGenerated(play.trial.plan)) return false;
  const { member, status, signal, reading } = response;
  const { onceBy, route, response: recorded } = plays.requestOf(member);
  const hasKey = route === plays.main.route && (onceBy === "header" || onceBy === "field");
  // After a 202, the work may rightly wait for an event that no trial sends.
  const mayWait = recorded.status === 202 && status < 500;
  if (!hasKey || reading === "success" || mayWait || status === TOO_MANY_REQUESTS) return false;
  const [, usual] = (await plays.of([plays.main.name, plays.main.name])).trial.end.responses;
  // If even the clean repeat must wait, the plain repeat decides that for all trials.
  if (signal === "wait") return usual?.signal !== "wait" || play.end.identity?.family === "repeat";
  return status !== usual?.status && (signal === "conflict" || status >= 500);
}

function withKeyOwners(members: readonly string[], plays: CleanPlays): ReadonlySet<string> {
  return new Set(members.flatMap((name) => [name, plays.requestOf(name).keyOwner ?? name]));
}

/** The tables and columns that an ordinary repeat of this request writes, such as a request log. */
async function usualSitesOf(member: string, plan: TrialPlan, plays: CleanPlays): Promise<readonly string[]> {
  const isOwn = plays.requestOf(member).route === plays.main.route;
  const [name, start] = isOwn ? [plays.main.name, {}] : [member, plan];
  const [once, twice] = [await plays.of([name], start), await plays.of([name, name], start)];
  return plays.differences(twice.trial.end.changes, once.trial.end.changes, [name]).map(siteOfDifference);
}
