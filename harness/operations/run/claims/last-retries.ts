/**
 * Finds out whether keys resolve after their clients gave up. A claim that expires soon is waited for. Any other claim
 * is backdated by a client's longest wait, because a lease that is defined in code appears in no row. Then the client
 * retries once more.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { settleAll } from "../../../core/settle-all.ts";
import type { Claim } from "../../../model/run/blocked-key.ts";
import { endsInTime } from "../../../model/run/retry-policy.ts";
import { CLAIM_MS_MAX, RESOLVE_MARGIN_MS, RETRY_MS } from "../../../model/run/tolerances.ts";
import { askUntilFinal, type GivenUp } from "../sending/retrying-client.ts";
import type { Stage } from "../stage.ts";
import { ageClaim, claimIn, lostRowsOf, rowsOf } from "./claim-reading.ts";

/** How long to wait at the end of a run for the claim on a key to expire. */
const WAIT_MS_MAX = { usual: 60_000, quick: 4_000 };
/** The pause between a client's final retries. It limits the load, because many clients retry at the same time. */
const PAUSE_MS = 500;

/**
 * Waits for all retrying clients to finish, or stops them if `isAtOnce` is set. Call this function before the final
 * read of the effects.
 */
export async function endClients(stage: Stage, isAtOnce: boolean): Promise<void> {
  const givenUp = await stage.background.end(isAtOnce);
  if (isAtOnce) return;
  // Change the claims one at a time, because each change needs a connection.
  const changes = new SerialQueue();
  await settleAll(givenUp.map((one) => follow(stage, one, changes)));
}

async function follow(stage: Stage, givenUp: GivenUp, changes: SerialQueue): Promise<void> {
  const { client, attempt, retriedAt: gaveUpAt } = givenUp;
  const patienceMs = patienceOf(givenUp);
  const { now, journal, background } = stage;
  const { signal } = client;
  let retriedAt = gaveUpAt;
  const resolves = async (limitMs: number): Promise<boolean> => {
    const last = await askUntilFinal({ ...client, limitMs, pauseMs: () => PAUSE_MS });
    retriedAt = last?.invokedAt ?? retriedAt;
    return last === null;
  };
  const record = (claim: Claim | null, agedMs?: number): void => {
    if (signal.aborted) return;
    const { scenario, operation } = attempt;
    const key = { operation, gaveUpAt, ...(claim && { claim }), ...(agedMs !== undefined && { agedMs }) };
    journal.record({ type: "claim", at: now(), scenario, key });
  };
  let rows = await rowsOf(stage, attempt);
  const lost = await lostRowsOf(stage, givenUp, rows);
  let claim = claimIn(lost ?? rows, retriedAt, stage);
  const isDue = claim?.expiry !== undefined && endsInTime(claim.expiry.lastsMs);
  if (patienceMs === null || (lost !== null && !isDue)) return record(claim);
  const waitsUntil = now() + WAIT_MS_MAX[background.isQuick ? "quick" : "usual"] * 1000;
  while (claim?.expiry !== undefined && endsInTime(claim.expiry.lastsMs)) {
    if (claim.expiry.at > waitsUntil) return record(claim);
    const leftMs = Math.max(0, (claim.expiry.at - now()) / 1000 + RETRY_MS);
    await sleep(leftMs, undefined, { signal }).catch(() => undefined);
    if (await resolves(RESOLVE_MARGIN_MS)) return;
    rows = await rowsOf(stage, attempt);
    claim = claimIn(rows, retriedAt, stage);
  }
  const isAged = await changes.run(async () => !signal.aborted && ageClaim(stage, attempt, rows, patienceMs));
  // Keep retrying for a while after backdating, because a background job may have to free the key first.
  await resolves(isAged ? RESOLVE_MARGIN_MS : 0);
  record(claim, isAged ? patienceMs : undefined);
}

/**
 * The time within which the key must become free. Null if the client has already waited long enough, or if a retry
 * could come after the retention has ended.
 */
function patienceOf({ client: { contract, patienceMs }, beganAt, retriedAt }: GivenUp): number | null {
  const { leaseMs, retentionMs } = contract;
  const ms = leaseMs === "undocumented" ? CLAIM_MS_MAX : leaseMs;
  const hasWaited = leaseMs === "undocumented" ? patienceMs !== undefined : retriedAt - beganAt >= leaseMs * 1000;
  return hasWaited || (retentionMs !== "undocumented" && retentionMs < CLAIM_MS_MAX + ms) ? null : ms;
}
