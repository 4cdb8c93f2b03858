/**
 * Some frameworks send the response first and commit afterwards. Calibration must see that commit to inject faults at
 * it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Sighting, withUnnamedStart } from "../../../service/statements/own-statements.ts";
import { openWritesOf } from "./plain-writes.ts";

/**
 * How long to wait for a commit after the response. The commit normally follows at once, but a busy machine can delay
 * it.
 */
const LATE_COMMIT_MS = 1_000;
const LOOK_EVERY_MS = 5;

/**
 * Call this function when the response arrives. `seen` is the live list of statements. Returns the later statements up
 * to the commit of the key's write, or an empty list if the write is already committed or the wait times out.
 */
export async function untilLateCommit(seen: readonly Sighting[], signal: AbortSignal): Promise<readonly Sighting[]> {
  const isOpenAt = (length: number): boolean =>
    openWritesOf(withUnnamedStart(seen.slice(0, length))).some(({ hasKey }) => hasKey);
  const from = seen.length;
  const end = performance.now() + LATE_COMMIT_MS;
  let length = from;
  while (isOpenAt(length)) {
    if (length < seen.length) length += 1;
    else if (performance.now() > end) return [];
    else await sleep(LOOK_EVERY_MS, undefined, { signal });
  }
  return seen.slice(from, length);
}
