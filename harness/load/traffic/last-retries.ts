/** Retries a key after a load, while the service is idle, to see whether the key stays locked. */

import { counted } from "../../core/counted.ts";
import { spanText } from "../../core/span-text.ts";
import { isFinal, isThrottled, resolvesWithinMs } from "../../model/run/retry-policy.ts";
import { isShed } from "../../model/run/shed-load.ts";
import type { Contract } from "../../model/target/contract.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { saysInProgress } from "../../model/target/retry-signal.ts";
import { mayStoreErrors } from "../../operations/judge/evidence/excuses/errors.ts";
import { askUntilFinal, type RetryingClient } from "../../operations/run/sending/retrying-client.ts";

/** The keys to retry for each kind of last response, or for each route. */
export const SAMPLE_MAX = 8;
/** The longest wait for a key. It outlasts the common lease of one minute, and ends before the load's deadline. */
const WAIT_MS_MAX = 65_000;
/** How long a client retries if the target file allows a longer lock than it can wait for. */
const GLANCE_MS = 6_000;
/** A client pauses for this share of the time that it has waited. */
const PAUSE_SHARE = 1 / 6;

export interface LockLimit {
  readonly ms: number;
  /** `promised`: the key must be free by then. `assumed`: the target file does not say. `beyond`: it allows more. */
  readonly is: "promised" | "assumed" | "beyond";
}

interface Client extends Pick<RetryingClient, "contract" | "slowMs" | "patienceMs" | "now" | "signal"> {
  /** Sends the key again. Resolves to null if it was not sent, or if the caller knows that the response is final. */
  readonly send: () => Promise<Outcome | null>;
}

export function lockLimitOf({ leaseMs }: Contract, patienceMs?: number, slowMs: number | null = null): LockLimit {
  const ms = leaseMs === "undocumented" ? patienceMs : resolvesWithinMs(leaseMs, slowMs);
  if (ms === undefined) return { ms: WAIT_MS_MAX, is: "assumed" };
  return ms > WAIT_MS_MAX && patienceMs === undefined ? { ms: GLANCE_MS, is: "beyond" } : { ms, is: "promised" };
}

/** Whether a client must try again. A server error ends its tries if the contract lets the service store one. */
export function needsRetry(contract: Contract, outcome: Outcome): boolean {
  if (outcome.kind !== "responded") return outcome.reason !== "aborted";
  if (meantStatus(outcome) < 500) return !isFinal(contract, outcome);
  return isShed(outcome) || saysInProgress(outcome) || !mayStoreErrors(contract);
}

/** Resolves to the last outcome if the key stayed locked, and else to null. */
export async function retryAfterLoad(client: Client): Promise<Outcome | null> {
  const { contract, now } = client;
  const { ms } = lockLimitOf(contract, client.patienceMs, client.slowMs);
  const from = now();
  const last = await askUntilFinal({
    ...client,
    patienceMs: ms,
    limitMs: ms,
    pauseMs: () => (PAUSE_SHARE * (now() - from)) / 1000,
    send: async () => {
      const outcome = await client.send();
      return outcome !== null && needsRetry(contract, outcome) ? { outcome, completedAt: now() } : null;
    },
  });
  // A rate limit or a refused connection says nothing about the key.
  return last === null || isThrottled(last.outcome) || last.outcome.kind === "refused" ? null : last.outcome;
}

export function stuckText({ ms }: LockLimit, keys: number): string {
  return `${counted(keys, "sampled key")} stayed stuck for ${spanText(ms)} of retries`;
}

/** Why the load cannot judge its locked keys. Empty if it has none, or if they outlasted a promise and so fail. */
export function lockGaps(limit: LockLimit, routes: string, keys: number): string[] {
  if (keys === 0 || limit.is === "promised") return [];
  const advice = {
    assumed: "If your lease is longer, set `contract.leaseMs`. If a key must be free by then, set `patienceMs`",
    beyond:
      "The target file allows a longer lock than a load can wait for. Start the service with a lease of at most a minute, and write that in `contract.leaseMs`",
  };
  return [`at ${routes}, ${stuckText(limit, keys)}. ${advice[limit.is]}`];
}
