/**
 * Probes a route to learn which delays and request variants the fuzzer may use without demanding more than the service
 * promises.
 */

import { faultOf, membersIn } from "../../../model/run/trial-steps.ts";
import { AFTER_LEASE_MS } from "../../plans/lease-plans.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import { AGES_MS } from "../../play/ending/ending.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { isPage } from "../../record/journey-requests.ts";
import { errorTrials } from "../columns/errors/candidates.ts";
import { payloadPlans } from "../columns/payload/payload-plans.ts";
import { pairsOf } from "../columns/races/pairs.ts";
import { handlerOf, tryAll } from "../columns/try-plans.ts";
import { siblingsOf } from "../experiments/requests/siblings.ts";
import type { Conflict } from "../experiments/rivals/conflicts.ts";
import type { Rivals } from "../experiments/rivals/join-rival.ts";
import { meetingOn } from "../experiments/rivals/meeting.ts";
import { UnsteadyRival } from "../experiments/rivals/probe.ts";
import { hasOwnKey, type JourneyRoute, join } from "../journey-route.ts";

/** How often one fuzzed sequence may skip time forward. The idempotency key must outlive all skips together. */
export const AGEINGS_MAX = 2;
const PAYLOADS_MAX = 3;

export interface Ingredients {
  /**
   * How far to skip time so that a lease expires.
   * Undefined if no skip is safe, as when the idempotency key would expire too.
   */
  readonly ageMs: number | undefined;
  /**
   * Limits the client's retries to the promised lease.
   * Set only for short-lived keys, whose expiry would hide a lease that never ends.
   */
  readonly patienceMs: number | undefined;
  /** The names of requests that reuse the idempotency key with a different payload, and that the service refuses. */
  readonly payloads: readonly string[];
  /** The names of copies of the request that have a different idempotency key. */
  readonly siblings: readonly string[];
  /** Each makes a different operation ready that writes a column of this request, if a setup can do that. */
  readonly rivals: readonly (() => Promise<Rivals | undefined>)[];
}

export async function ingredientsOf(route: JourneyRoute): Promise<Ingredients> {
  const sibling = route.request.key === undefined ? undefined : (await siblingsOf(route))?.(1);
  const { leaseMs, retentionMs } = route.contract ?? {};
  const expiresSoon = typeof retentionMs === "number" && retentionMs < AGES_MS.claim;
  return {
    patienceMs: expiresSoon && typeof leaseMs === "number" ? leaseMs + AFTER_LEASE_MS : undefined,
    ageMs: await safeAgeOf(route),
    payloads: await refusedPayloadsOf(route),
    siblings: sibling ? [join(route, sibling)] : [],
    rivals: pairsOf(route)
      .filter(({ other }) => other.answer !== "untested" && !isPage(other) && !isPage(route.request))
      .filter(({ other }) => other === route.request || other.shape !== route.request.shape)
      .flatMap(({ conflicts }) => conflicts.filter(({ kind }) => kind === "column"))
      .map((conflict) => () => rivalsOn(route, conflict)),
  };
}

/** A pair that is ready only at the checkpoint of the other route belongs to the sequences of that route. */
async function rivalsOn(route: JourneyRoute, conflict: Conflict): Promise<Rivals | undefined> {
  const meeting = await meetingOn(route, conflict).catch((error: unknown) =>
    error instanceof UnsteadyRival ? undefined : Promise.reject(error),
  );
  return meeting?.ready?.rivals.anchor === route.run.name ? meeting.ready.rivals : undefined;
}

/**
 * Drops the reply to each outgoing call.
 * Run this before fuzzing, because it reveals the timestamp columns that time skips must not change.
 */
export async function tryLostReplies(run: RouteRun): Promise<void> {
  const ofCalls = errorTrials(await handlerOf(run, run.name)).filter((plan) => {
    const { id, at } = faultOf(plan)?.fault ?? {};
    return id === "reply-lost" && !at?.isLate;
  });
  await tryAll(run, ofCalls);
}

async function safeAgeOf({ run, contract, service, plays, target, learnt }: JourneyRoute): Promise<number | undefined> {
  const { name, facts } = run;
  const { pauseMs = AGES_MS.claim } = service.target.file.journeys?.[facts.journey] ?? {};
  const promised = typeof contract?.leaseMs === "number" ? [contract.leaseMs + AFTER_LEASE_MS] : [];
  const ages = [...promised, pauseMs / AGEINGS_MAX, AGES_MS.lease].filter((ms) => ms > 0 && ms <= pauseMs);
  if (facts.repeat?.effect === "runs-again") return undefined;
  for (const ms of ages) {
    const play = await plays.send(sequenceTrial("clean", [name, name]), async (one) => {
      await one.send([name], 0);
      // A trial may end by skipping one typical lease, so add that time too,
      // unless the contract lets the key expire sooner.
      await one.ageTo(AGEINGS_MAX * ms + (one.retentionMs < AGES_MS.lease ? 0 : AGES_MS.lease), false);
      // Give the service's cleanup job time to delete the expired idempotency key.
      await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
      await one.send([name], 0);
    });
    await plays.lookBeforeJobs(play);
    const isSame = play.end.responses[1]?.status === facts.repeat?.status;
    if (isSame && !run.judge.runsAgain(run.record(), play.record())) return ms;
  }
  return undefined;
}

async function refusedPayloadsOf(route: JourneyRoute): Promise<readonly string[]> {
  if (!hasOwnKey(route)) return [];
  const refused: string[] = [];
  for (const plan of (await payloadPlans(route)).filter(({ story }) => story === undefined).slice(0, PAYLOADS_MAX)) {
    const other = plan.steps.flatMap(membersIn).at(-1) ?? "";
    if ((await route.run.try(plan))?.play.open.includes(other)) refused.push(other);
  }
  return refused;
}
