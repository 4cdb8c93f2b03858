/**
 * Learns whether a service answers the repeat of a success with its own status, such as 208 or 409. That harms no
 * client, so it passes if the target file names no contract. A run with `--url` learns this earlier.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { lacksContract } from "../../../model/target/harm-only.ts";
import { STORED_WITHIN_MS, withAlreadyDone } from "../remote/first-repeat.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { firstCallerOf, isSuccess, sendPlain } from "./plain-request.ts";
import type { RefusedRepeats } from "./refused-repeats.ts";

/** Call this function after the table writes have been sampled. Returns null if no operation answers that way. */
export async function learnAlreadyDone(stage: Stage): Promise<RefusedRepeats | null> {
  let { target } = stage;
  if (target.remote?.isDirect || !lacksContract(target)) return null;
  const builder = new AttemptBuilder(stage, "already-done");
  const notes: string[] = [];
  for (const endpoint of Object.keys(target.file.operations)) {
    if (target.keylessContracts?.[endpoint] !== undefined || target.file.deliveries?.[endpoint] !== undefined) continue;
    const send = (name: string) =>
      sendPlain(stage, builder, { operation: `${endpoint}-${name}`, endpoint, caller: firstCallerOf(stage) });
    const plain = await send("first");
    if (!isSuccess(stage, plain)) continue;
    const lesson = await withAlreadyDone(target, { plain, repeat: await send("first") }, async () => {
      await send("second");
      await sleep(STORED_WITHIN_MS, undefined, { signal: stage.signal });
      return send("second");
    });
    target = lesson.target;
    notes.push(...lesson.notes);
  }
  return notes.length === 0 ? null : { contract: target.contract, notes: [...new Set(notes)] };
}
