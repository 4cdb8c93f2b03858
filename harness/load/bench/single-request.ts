/** Sends single requests outside the timed load. Call `Traffic.prepare` first if a request needs a new operation. */

import { describe } from "../../model/target/operation.ts";
import type { Sender } from "../sender/sender.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import type { BenchClass } from "./report/bench-class.ts";
import { exactly } from "./subject.ts";

/** The number of keys to use before a load, so that its first replays have keys to reuse. */
const USED_KEYS = 3;

/** Sends one request of a class. `stray` describes an unexpected response, and is otherwise null. */
export async function sendSingle(
  target: LoadTarget,
  name: BenchClass,
  sender: Sender,
  holder: string | null = null,
): Promise<{ readonly stray: string | null }> {
  const { traffic, stage } = target;
  const plan = traffic.plan(name, stage.now(), holder);
  if (plan === null) return { stray: "no used key that it could send" };
  const { outcome, at } = await sendAndRecord(target, traffic.build(plan), sender);
  if (!traffic.belongs(name, outcome)) return { stray: describe(outcome) };
  if (name === "first-use") traffic.remember(plan, at);
  return { stray: null };
}

/** Sends a few requests with new keys, so that replays and mismatches can reuse those keys. */
export async function makeUsedKeys(target: LoadTarget, sender: Sender): Promise<void> {
  await target.traffic.prepare("first-use", exactly(USED_KEYS));
  for (let count = 0; count < USED_KEYS; count += 1) await sendSingle(target, "first-use", sender);
}
