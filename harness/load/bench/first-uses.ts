/** Sends many requests with new keys ("first uses"), several at once, to fill the tables that store keys. */

import type { Sender } from "../sender/sender.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import type { ResponseSize } from "./record-sizes.ts";
import type { LoadPlan, Traffic } from "./traffic.ts";

/** Sends this many requests concurrently, so that the handler's duration does not add up for every record. */
const AT_ONCE = 12;

export interface FirstUses {
  readonly answer: ResponseSize;
  readonly records: number;
  /** The time limit for sending. The setups get the same time in addition. */
  readonly withinMs: number;
}

export interface SentFirstUses {
  /** Keys of the successful requests. */
  readonly keys: readonly string[];
  /** The total size of the successful response bodies. */
  readonly bodyBytes: number;
  /** The outcome of the first unsuccessful request, after which no more are sent. */
  readonly refusal: string | null;
}

export async function sendFirstUses(
  target: LoadTarget,
  sender: Sender,
  { answer, records, withinMs }: FirstUses,
): Promise<SentFirstUses> {
  const { traffic, stage } = target;
  const keys: string[] = [];
  const kind = answer === "small" ? "first-use" : "large";
  let [bodyBytes, left] = [0, await traffic.prepare(kind, { least: 0, most: records, withinMs })];
  const end = stage.now() + withinMs * 1000;
  let refusal: string | null = null;
  const sendInTurn = async (): Promise<void> => {
    while (left > 0 && stage.now() < end && refusal === null) {
      left -= 1;
      stage.signal.throwIfAborted();
      const attempt = traffic.build(planFor(traffic, answer));
      const { outcome } = await sendAndRecord(target, attempt, sender);
      if (outcome.kind !== "responded") refusal ??= `no response (${outcome.reason})`;
      else if (!traffic.belongs("first-use", outcome)) refusal ??= `${outcome.status}`;
      else {
        bodyBytes += outcome.body.bytes;
        keys.push(attempt.key ?? "");
      }
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, sendInTurn));
  return { keys, bodyBytes, refusal };
}

function planFor(traffic: Traffic, answer: ResponseSize): LoadPlan {
  const plan = answer === "small" ? traffic.firstUse() : traffic.large();
  if (plan === null)
    throw new Error("the target file has no request with a large response: add operations.<name>.large");
  return plan;
}
