/**
 * The closed loop: each client sends its next request when it has the response to the previous one. It measures how
 * many requests a target can serve. It measures no latencies, because a stall would delay only one request of each
 * client.
 */
import { type LoadTarget, sendAndRecord } from "../../load/bench/load-target.ts";
import type { Sender } from "../../load/sender/sender.ts";
import type { Outcome } from "../../model/target/operation.ts";

export interface ClosedLoopResult {
  readonly seconds: number;
  readonly attempts: number;
  readonly successes: number;
  /** The first outcome that was not a success, or null. */
  readonly stray: Outcome | null;
}

/** Runs the loop for `forMs`. Every request has a new key. */
export async function closedLoop(
  target: LoadTarget,
  sender: Sender,
  clients: number,
  forMs: number,
): Promise<ClosedLoopResult> {
  const { traffic } = target;
  const began = performance.now();
  let attempts = 0;
  let successes = 0;
  let stray: Outcome | null = null;
  const client = async (): Promise<void> => {
    while (performance.now() - began < forMs) {
      const { outcome } = await sendAndRecord(target, traffic.build(traffic.firstUse()), sender);
      attempts += 1;
      if (traffic.belongs("first-use", outcome)) successes += 1;
      else stray ??= outcome;
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return { seconds: (performance.now() - began) / 1000, attempts, successes, stray };
}
