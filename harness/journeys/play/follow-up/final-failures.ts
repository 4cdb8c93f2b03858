/**
 * Continues a trial after a fault that may legitimately be permanent:
 * a declined payment, or an outage that exhausts a job's retries.
 */

import { baseNameOf } from "../../../model/run/writes.ts";
import { until } from "../../../service/until.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { AGES_MS, patienceMsOf } from "../ending/ending.ts";
import type { Play } from "../play.ts";
import { valuesOf } from "../responses/readings.ts";
import { hasMoreFailureWords } from "../responses/signals.ts";

/** After this many retries, the run assumes that the job never gives up. */
const RETRIES_MAX = 12;
/** How long to wait in real time for a retry whose backoff timer is in memory. */
const BACKOFF_MS = 2_500;
/** The most time to simulate. Idempotency keys often expire after a day, and the retry must still find its key. */
const AGE_MS_MAX = 20 * 3_600_000;
const HOUR_MS = 3_600_000;
const STATE = /^(?!true$|null$)([\p{L}_ -]{1,32}|[a-z]?\d{1,2})$/u;

/** Retries a declined payment immediately, and again after simulating the expiry of a lease. */
export async function retryAfterDecline(play: Play, member: string): Promise<void> {
  const { target, learnt, requests } = play.setting;
  await target.waits.settle(learnt.quietMs);
  const changes = await play.look();
  const states = statesAfterCall(play);
  await play.send([member], 1);
  for (const ms of new Set([Math.min(AGES_MS.lease, patienceMsOf(play)), patienceMsOf(play)])) {
    const [first, last] = [play.end.responses[0], play.end.responses.at(-1)];
    if (play.open.length === 0 || (last?.reading === "refusal" && last.status === first?.status)) break;
    await play.ageTo(ms);
    await target.waits.settle(learnt.quietMs, play.end.isSecondPlay ? POLL_MS_MAX : 0);
    await play.send([member], 0);
  }
  const usual = valuesOf(requests.named(member).response);
  const showsState = (at: number): boolean =>
    [...valuesOf(play.outcomes[at])].some(
      ([field, value]) => states.has(value) && (usual.get(field) ?? value) !== value,
    );
  play.end.responses = play.end.responses.map((one, at) =>
    one.reading === "success" && showsState(at) ? Object.assign(one, { showsFailure: true as const }) : one,
  );
  play.end.decline = { changes, isTold: play.open.length === 0 && admitsFailure(play, member) };
}

/** The words in the rows that the service wrote after its call was declined. One of them is its word for "failed". */
function statesAfterCall({ rows, setting }: Play): ReadonlySet<string> {
  const { observed } = setting.target.gate;
  const later = observed.slice(observed.findLastIndex(({ at }) => at.kind === "call") + 1);
  const tables = later.flatMap(({ at, tables }) => (at.kind === "write" ? tables : []));
  const cells = rows.flatMap(({ place, after }) =>
    tables.includes(baseNameOf(place)) ? Object.values(after ?? {}) : [],
  );
  return new Set(cells.flatMap((value) => (value !== null && STATE.test(value) ? value : [])));
}

/** Fast-forwards a job through its retries, and then ends the outage. If the job has given up, the client retries. */
export async function outlastJob(play: Play, member: string, place: string): Promise<void> {
  const { target, learnt } = play.setting;
  const { gate } = target;
  const tries = (): number => (gate.outage?.failed ?? 0) + gate.observed.filter(({ at }) => at.place === place).length;
  let isAlive = true;
  for (let left = RETRIES_MAX; left > 0 && isAlive; left -= 1) isAlive = await triesAgain(play, tries);
  gate.outage = undefined;
  if (isAlive && (await triesAgain(play, tries))) return;
  await play.send([member], 1);
  play.end.deadJob = { isTold: admitsFailure(play, member) };
  await target.jobs.untilDone(true);
  await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  if (!play.end.deadJob.isTold) await until(() => tries() > 0, BACKOFF_MS);
}

/** Simulates elapsed time in growing steps until the job retries. Returns false if it never does. */
async function triesAgain(play: Play, tries: () => number): Promise<boolean> {
  const { target, learnt } = play.setting;
  const before = tries();
  const hasTried = (): boolean => tries() > before;
  // Wait in real time first, because restarting the queue's workers takes longer than their first backoffs.
  if (target.gate.hasQueue && (await until(hasTried, BACKOFF_MS))) return true;
  for (const stepMs of [AGES_MS.lease, HOUR_MS, AGES_MS.job]) {
    await target.waits.settle(learnt.quietMs);
    play.hasAgedSuccess = true;
    await play.ageTo(Math.min((play.end.agedMs ?? 0) + stepMs, AGE_MS_MAX));
    await until(() => hasTried() || target.waits.isSettled(learnt.quietMs, POLL_MS_MAX), 3 * POLL_MS_MAX);
    if (hasTried()) return true;
  }
  return !target.gate.hasQueue && until(hasTried, BACKOFF_MS);
}

/**
 * Whether the last response reports a failure,
 * by its status, by a stored state, or by more words such as "declined" than the recorded response has.
 */
function admitsFailure({ end, outcomes, setting }: Play, member: string): boolean {
  const last = outcomes.at(-1);
  if (last?.kind !== "responded" || end.responses.at(-1)?.reading !== "success") return true;
  return end.responses.at(-1)?.showsFailure ?? hasMoreFailureWords(last, setting.requests.named(member).response);
}
