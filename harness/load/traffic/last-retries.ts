/** Retries a key after a load, while the service is idle, to see whether the key stays locked. */

import { resolvesWithinMs } from "../../model/run/retry-policy.ts";
import type { Contract } from "../../model/target/contract.ts";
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

type Client = Pick<RetryingClient, "contract" | "slowMs" | "patienceMs" | "now" | "signal" | "send">;

export function lockLimitOf({ leaseMs }: Contract, patienceMs?: number, slowMs: number | null = null): LockLimit {
  const ms = leaseMs === "undocumented" ? patienceMs : resolvesWithinMs(leaseMs, slowMs);
  if (ms === undefined) return { ms: WAIT_MS_MAX, is: "assumed" };
  return ms > WAIT_MS_MAX && patienceMs === undefined ? { ms: GLANCE_MS, is: "beyond" } : { ms, is: "promised" };
}

/** Resolves to the last try if the key never got a final response, and else to null. */
export function retryAfterLoad(client: Client): ReturnType<typeof askUntilFinal> {
  const { ms } = lockLimitOf(client.contract, client.patienceMs, client.slowMs);
  const from = client.now();
  return askUntilFinal({
    ...client,
    patienceMs: ms,
    limitMs: ms,
    pauseMs: () => (PAUSE_SHARE * (client.now() - from)) / 1000,
  });
}
