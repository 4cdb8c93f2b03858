/** The first contact with an environment that has started. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Stage } from "./stage.ts";

/** How long to watch for statements that the target sends on a timer. */
const BACKGROUND_MS = 600;

/**
 * Learns the background statements, which a replica sends before it gets any request. Then logs the callers in. `upAt`
 * is the `performance.now` time at which the environment was ready.
 */
export async function greet({ running, sessions, state, signal, target }: Stage, upAt: number): Promise<void> {
  const leftMs = upAt + BACKGROUND_MS - performance.now();
  // A journey watches the idle service and calls `stopLearning` itself.
  const proxies = target.file.journeys ? [] : running.storeProxies;
  if (proxies.length > 0 && leftMs > 0) await sleep(leftMs, undefined, { signal });
  for (const proxy of proxies) proxy.stopLearning();
  await state.rules?.begin(signal);
  await sessions.open();
}
