/**
 * Measures how long the idempotency key of a crashed request blocks retries. A checkpoint taken while the request is
 * paused holds what a crash would leave. So no kill is needed, and no heartbeat renews the lease.
 */
import { onceFor } from "../../../../core/once-for.ts";
import { spanText } from "../../../../core/span-text.ts";
import type { HandlerPoint } from "../../../../model/run/trial-plan.ts";
import { AFTER_LEASE_MS, leasePoints } from "../../../plans/lease-plans.ts";
import { faultTrial, sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { Play } from "../../../play/play.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { hasClientKey, noteCheck, promisesOf } from "../../experiments/life/key-life.ts";
import { type Bounds, LONGEST_MS, narrowed } from "../../experiments/life/usual-times.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { effectPoint } from "../../keys/key-experiments.ts";
import { aged } from "../expiry/aged-key.ts";
import { handlerOf } from "../try-plans.ts";

/** A background recovery job counts as finished after this much idle time. */
const SWEEP_MS = 300;

const PROMISED_LEASE = { situation: "lease", id: "a retry after the promised lease" } as const;
const RETRIES_WAIT = "each retry waits for the key, so only a whole run measures its lease";
const NO_WAIT = "free at once after a crash";

const lastLeaseOf = onceFor((_: RestorableTarget): { bounds?: Bounds } => ({}));

export const tryLeaseLength: Phase = async (route, { isQuick }) => {
  const { run, plays } = route;
  if (!hasClientKey(route)) return;
  const leaseMs = promisesOf(route)?.leaseMs;
  const leaveOut = (notChecked: string): void => {
    noteCheck(route, "expired-lease", { notChecked });
    if (typeof leaseMs === "number") run.candidates.leaveOpen(PROMISED_LEASE, notChecked);
  };
  const { points } = await handlerOf(run, run.name);
  if (plays.losesMemory || !points.some(({ commits }) => commits))
    return leaveOut("Idemproof cannot observe where the service claims its key");
  const at = await claimedPoint(route);
  if (at === undefined) return noteCheck(route, "expired-lease", { got: NO_WAIT });
  const abandoned = await checkpointAt(route, at);
  if (abandoned === undefined) return leaveOut("the stores could not be read while the request held its key");
  const first = await retryAfter(route, abandoned, 0, 0);
  if (first.open.length === 0) return noteCheck(route, "expired-lease", { got: NO_WAIT });
  if (first.isHanging && isQuick) noteCheck(route, "expired-lease", { notChecked: RETRIES_WAIT });
  else noteCheck(route, "expired-lease", { got: await lengthInWords(route, abandoned) });
  if (typeof leaseMs !== "number") return;
  const patienceMs = leaseMs + AFTER_LEASE_MS;
  if ((await retryAfter(route, abandoned, patienceMs, POLL_MS_MAX)).open.length === 0) return;
  const kill = faultTrial(run.name, { id: "kill", at, isAfter: false });
  await run.try({ ...kill, words: `${kill.words}, and a retry after a lease of ${spanText(leaseMs)}`, patienceMs });
};

/**
 * Finds a breakpoint after the request has committed its idempotency key and before its effect.
 * Undefined if both commit together.
 */
export async function claimedPoint(route: JourneyRoute): Promise<HandlerPoint | undefined> {
  const held = leasePoints(await handlerOf(route.run, route.name), false).map(({ at }) => at);
  const effect = await effectPoint(route);
  return held.find((at) => at === effect) ?? held.find(({ kind }) => kind === "call") ?? held[0];
}

async function checkpointAt(route: JourneyRoute, at: HandlerPoint): Promise<Checkpoint | undefined> {
  const { name, target, plays, learnt } = route;
  let taken: Promise<Checkpoint | undefined> | undefined;
  const onHit = (): Promise<"go"> => {
    // The checkpoint fails if the paused request has locked a whole table. The caller then reports the lease as not checked.
    taken = target.state.checkpoint().catch(() => undefined);
    return taken.then(() => "go");
  };
  await plays.send(sequenceTrial("clean", [name]), (play) => {
    const disarm = target.gate.arm({ at, isAfter: false, onHit });
    return play.send([name], 0).finally(disarm);
  });
  await target.jobs.untilDone();
  await target.waits.settle(learnt.quietMs);
  return taken;
}

/**
 * Measures the lease and formats it, such as "≤ 30 s".
 * The search waits for a background recovery job only if retries alone never free the key.
 */
async function lengthInWords(route: JourneyRoute, abandoned: Checkpoint): Promise<string> {
  const last = lastLeaseOf(route.target);
  for (const waitMs of [0, POLL_MS_MAX]) {
    const isFree = async (ms: number) => (await retryAfter(route, abandoned, ms, waitMs)).open.length === 0;
    if (!(await isFree(LONGEST_MS))) continue;
    last.bounds = await narrowed({ keptMs: 0, withinMs: LONGEST_MS }, isFree, last.bounds);
    return `≤ ${spanText(last.bounds.withinMs)}`;
  }
  return "no end seen";
}

async function retryAfter(route: JourneyRoute, abandoned: Checkpoint, ms: number, waitMs: number): Promise<Play> {
  const { name, target, plays } = route;
  const play = new Play(route, sequenceTrial("clean", [name]), await aged(route, abandoned, ms, waitMs));
  await play.send([name], 0);
  // A background job may have taken over the key a moment earlier, so let it finish and retry once more.
  if (play.open.length > 0 && target.gate.job.worker !== undefined) {
    await target.waits.settle(SWEEP_MS);
    await play.send([name], 0);
  }
  await plays.lookBeforeJobs(play);
  return play;
}
