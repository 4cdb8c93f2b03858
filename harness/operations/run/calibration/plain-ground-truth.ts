/**
 * Checks that the target file's queries find the results of a fault-free request: its row in `effects`, and its key in
 * `records`.
 */

import { Failure } from "../../../core/fail.ts";
import type { Effect, GroundTruthReading } from "../../../model/run/event.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { LAG_MS_MAX } from "../../probes/list/paged-list.ts";
import { onList } from "../remote/open-list.ts";
import type { Stage } from "../stage.ts";
import { readUntil } from "./plain-request.ts";
import { unreadableText } from "./unreadable.ts";
import { webhookHint } from "./webhook-notes.ts";

/** How long to wait for a key's record. The service may write it shortly after the response. */
const RECORD_WITHIN_MS = 2_000;

export async function checkEffect(stage: Stage, endpoint: string, reference: string): Promise<Effect | null> {
  const { name, effects } = stage.target.file;
  // With `--effects`, an earlier calibration step has already seen an effect in the list.
  if (effects === undefined || stage.target.remote?.list !== undefined) return null;
  const isThere = (groundTruth: GroundTruthReading): boolean =>
    groundTruth.effects?.some(({ operation }) => operation === reference) ?? false;
  const { list } = stage.groundTruth;
  // Use the first object to learn where new rows appear in the list, and after what delay.
  if (list && list.firstRow === undefined && !stage.target.file.operations[endpoint]?.setup)
    await onList(stage, () => list.locate((row) => JSON.stringify(row).includes(reference), stage.signal));
  const first = await stage.groundTruth.read();
  const awaited = isThere(first) ? first : await readUntil(stage, isThere, list ? LAG_MS_MAX : EFFECT_WITHIN_MS);
  const last = list && !isThere(awaited) ? await stage.groundTruth.read(undefined, "whole") : awaited;
  if (isThere(last)) {
    stage.groundTruth.remember(reference);
    if (last !== first && !list) stage.groundTruth.expectLate();
    return last.effects?.find(({ operation }) => operation === reference) ?? null;
  }
  if (last.partial !== undefined) throw new Failure("not-ready", `${name}: ${last.partial}`);
  throw new Failure(
    "not-ready",
    last.failure === null
      ? `${name}: ${endpoint} was acknowledged, and within ${list ? LAG_MS_MAX : EFFECT_WITHIN_MS} ms \`effects\` returned no row whose \`operation\` is its marker ${reference}: either the query reads the wrong table or column, or the service lost the write${webhookHint(stage.target.file)}${stage.target.file.deliveries ? `. If the message is about something that must exist first, such as an order, add deliveries.${endpoint}.setup` : ""}`
      : unreadableText(stage.target, last),
  );
}

/**
 * Checks that `records` shows the key as finished. Otherwise every key of the run would cause a false violation.
 * Resolves to notes about how the target stores its keys.
 */
export async function checkRecord(stage: Stage, endpoint: string, key: string | null): Promise<readonly string[]> {
  const { name, records } = stage.target.file;
  if (records === undefined || key === null) return [];
  const statesIn = (groundTruth: GroundTruthReading): readonly string[] =>
    groundTruth.records?.flatMap((record) => (record.key === key ? [record.state] : [])) ?? [];
  const isFinished = (groundTruth: GroundTruthReading): boolean =>
    statesIn(groundTruth).some((state) => records.completed.includes(state));
  const last = await readUntil(stage, isFinished, RECORD_WITHIN_MS);
  if (isFinished(last)) return [];
  const states = statesIn(last);
  const part = states.length === 0 && last.failure === null ? await stage.groundTruth.storedPartOf(key) : null;
  if (part !== null) {
    return [
      `${endpoint} was sent with the key ${key}, and its record has the key ${part}, which is only a part of it: the service treats two keys that share this part as the same key. Key records are not compared`,
    ];
  }
  const found =
    states.length === 0
      ? `\`records\` returned no row with its key ${key}: correct the query, or remove it if the service stores no keys`
      : `the record of its key ${key} has the state ${states.join(", ")}, expected one of ${records.completed.join(", ")}: name the state of a finished request in \`records.completed\``;
  throw new Failure(
    "not-ready",
    last.failure === null
      ? `${name}: ${endpoint} was acknowledged, and within ${RECORD_WITHIN_MS} ms ${found}`
      : unreadableText(stage.target, last),
  );
}
