/** Single requests outside of the schedule. A new operation must have been prepared. */

import type { Sender } from "../load/sender/sender.ts";
import { describe } from "../model/target/operation.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import type { BenchClass } from "./report/bench-class.ts";
import { exactly } from "./subject.ts";

/** Enough used keys for the first replays of a load. */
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

/** Sends first uses whose keys replays and mismatches can use. */
export async function makeUsedKeys(target: LoadTarget, sender: Sender): Promise<void> {
  await target.traffic.prepare("first-use", exactly(USED_KEYS));
  for (let count = 0; count < USED_KEYS; count += 1) await sendSingle(target, "first-use", sender);
}
