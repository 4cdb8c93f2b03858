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
import { type Play, TOO_MANY_REQUESTS } from "../play.ts";
import type { RouteSetting } from "../route-setting.ts";
import { AGES_MS, patienceMsOf, REAL_WAIT_MS } from "./ending.ts";

/** Runs the baselines that show how the other routes of a plan treat a repeat. Call this before the play begins. */
export async function prepareRepeats(plan: TrialPlan, setting: RouteSetting): Promise<void> {
  for (const name of withKeyOwners(plan.steps.flatMap(membersIn), setting))
    if (setting.requests.named(name).onceBy) await usualSitesOf(name, plan, setting);
}

/** The recorded successes that a trial builds on: that of a late repeat, and that of a request whose key it reuses. */
export function earlierResponsesOf(play: Play, setting: RouteSetting): readonly ReadResponse[] {
  const { start, steps, kind } = play.trial.plan;
  const members = steps.flatMap(membersIn);
  const late = kind === "repeat" && start && "after" in start ? start : undefined;
  // These states may come from a new execution of the request, which has another response.
  const isLate = late && late.agedMs === undefined && !late.hasCrashed && late.otherKeys === undefined;
  const owners = members.flatMap((name) => setting.requests.named(name).keyOwner ?? []);
  return [...members.filter((name) => isLate && name === setting.name), ...owners].map((name) =>
    play.recordedResponseOf(name),
  );
}

/** Returns true if the retries changed more than ordinary retries do, so that the trial must be judged again. */
export async function sendRepeats(play: Play, setting: RouteSetting): Promise<boolean> {
  const members = membersToRepeat(play, setting);
  if (members.length === 0) return false;
  const { target, learnt, requests, baselines, comparison } = setting;
  const { changes: before, brokenRules } = play.end;
  const usual: string[] = [];
  for (const member of members) {
    usual.push(...(await usualSitesOf(member, play.trial.plan, setting)));
    const response = await definiteResponse(play, setting, member);
    if (response === undefined || response.status === TOO_MANY_REQUESTS) continue;
    if (member === members[0] && requests.named(member).route === requests.main.route) play.end.repeat = response;
    else play.end.otherRepeats = [...(play.end.otherRepeats ?? []), response];
  }
  // Wait only briefly after a fault in a job.
  // A killed worker leaves its job stalled, which would mark the queue as stuck for good.
  await target.waits.drain(learnt.quietMs, play.end.isInJob && play.trial.plan.kind === "fault");
  const after = await play.look();
  // The trial's background job may have finished during the retry, so its changes are expected too.
  const { sent } = play.record();
  const ends = baselines.trials.filter(({ end }) => end.beforeJobs && comparison.isEqual(end.beforeJobs, before));
  const isUsual = [before, ...ends.map(({ end }) => end.changes)].some((expected) =>
    comparison.differences(after, expected, sent).every((one) => usual.includes(siteOfDifference(one))),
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
function membersToRepeat({ end, hasAgedSuccess, trial }: Play, setting: RouteSetting): readonly string[] {
  if (hasAgedSuccess) return [];
  const isForeign = (name: string): boolean => setting.requests.named(name).route !== setting.requests.main.route;
  const done = end.responses.flatMap(({ member, reading }) => (reading === "success" ? member : []));
  const refused = end.responses.filter(({ signal }) => trial.plan.kind === "repeat" && signal === "final");
  const others = [...(end.earlier ?? []), ...refused].map(({ member }) => member);
  // Another route is retried only if its clean repeat shows what such a retry writes.
  const hasCleanRepeat = (name: string): boolean =>
    setting.baselines.trials.some(
      ({ sent, story, end }) =>
        story === trial.plan.story && String(sent) === name && end.responses[0]?.reading === "success",
    );
  return [...new Set([...done, ...others])]
    .filter((name) => setting.requests.named(name).onceBy !== undefined && (!isForeign(name) || hasCleanRepeat(name)))
    .sort((one, other) => Number(isForeign(one)) - Number(isForeign(other)));
}

/** Retries a request. While the response is not definite, the client keeps retrying for all of its patience. */
async function definiteResponse(play: Play, setting: RouteSetting, member: string): Promise<ReadResponse | undefined> {
  const { target, learnt, service } = setting;
  let response = await play.repeat(member);
  for (const ms of [0, AGES_MS.lease, patienceMsOf(play)]) {
    if (!(await isUnresolved(play, setting, response))) return response;
    if (ms >= play.retentionMs) break;
    if (ms > (play.end.agedMs ?? 0)) await play.ageTo(ms, false);
    if (ms === 0 && play.end.isSecondPlay) await sleep(REAL_WAIT_MS.afterFault, undefined, { signal: service.signal });
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    response = await play.repeat(member);
  }
  if (await isUnresolved(play, setting, response)) play.end.unresolved = [...(play.end.unresolved ?? []), member];
  return response;
}

/** Whether the retry of a finished request with a key gets a conflict or an error, and not the route's "already done". */
async function isUnresolved(play: Play, setting: RouteSetting, response: ReadResponse | undefined): Promise<boolean> {
  // A generated sequence may have aged the key already, so that more time would expire it.
  if (response === undefined || isGenerated(play.trial.plan)) return false;
  const { member, status, signal, reading } = response;
  const { onceBy, route, response: recorded } = setting.requests.named(member);
  const hasKey = route === setting.requests.main.route && (onceBy === "header" || onceBy === "field");
  // After a 202, the work may rightly wait for an event that no trial sends.
  const mayWait = recorded.status === 202 && status < 500;
  if (!hasKey || reading === "success" || mayWait || status === TOO_MANY_REQUESTS) return false;
  const [, usual] = (await setting.baselines.of([setting.name, setting.name])).trial.end.responses;
  // If even the clean repeat must wait, the plain repeat decides that for all trials.
  if (signal === "wait") return usual?.signal !== "wait" || play.end.identity?.family === "repeat";
  return status !== usual?.status && (signal === "conflict" || status >= 500);
}

function withKeyOwners(members: readonly string[], { requests }: RouteSetting): ReadonlySet<string> {
  return new Set(members.flatMap((name) => [name, requests.named(name).keyOwner ?? name]));
}

/** The tables and columns that an ordinary repeat of this request writes, such as a request log. */
async function usualSitesOf(member: string, plan: TrialPlan, setting: RouteSetting): Promise<readonly string[]> {
  const isOwn = setting.requests.named(member).route === setting.requests.main.route;
  const [name, start] = isOwn ? [setting.name, {}] : [member, plan];
  const [once, twice] = [await setting.baselines.of([name], start), await setting.baselines.of([name, name], start)];
  return setting.comparison.differences(twice.trial.end.changes, once.trial.end.changes, [name]).map(siteOfDifference);
}
