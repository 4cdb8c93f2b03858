/** A request whose key is used again. Some libraries store an answer only after they have sent it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { Client, Exchange } from "../client.ts";

const STORED_WITHIN_MS = 50;

export async function sendSettled(client: Client, plan: Partial<AttemptPlan> = {}): Promise<Exchange> {
  const exchange = await client.send(plan);
  await sleep(STORED_WITHIN_MS, undefined, { signal: client.traffic.signal });
  return exchange;
}
