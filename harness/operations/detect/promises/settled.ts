/**
 * Waits for writes that a service makes after responding. Some idempotency libraries store a response only after
 * sending it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { Client, Exchange } from "../client.ts";

/** The wait is as long as the service's slowest response, within these limits. */
const STORED_WITHIN_MS = { least: 100, most: 500 };

/** Sends a request and waits for late writes, so that its key can be reused. */
export async function sendSettled(client: Client, plan: Partial<AttemptPlan> = {}): Promise<Exchange> {
  const exchange = await client.send(plan);
  const { slowestMs, signal } = client.traffic;
  const ms = Math.min(STORED_WITHIN_MS.most, Math.max(STORED_WITHIN_MS.least, slowestMs));
  await sleep(ms, undefined, { signal });
  return exchange;
}
