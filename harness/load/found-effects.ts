/**
 * Finds the table of effects for a target file that names none, as `init` does. It is for a load that watches no
 * tables.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { effectsQuery, ledgersIn } from "../detect/ground-truth/ledger.ts";
import { WatchedDatabase } from "../detect/ground-truth/watched-database.ts";
import { senseOfTable } from "../judge/footprints/usual-names.ts";
import { EFFECT_WITHIN_MS } from "../model/run/tolerances.ts";
import { isListed } from "../model/run/writes.ts";
import type { TargetFile } from "../model/target/target.ts";
import { AttemptBuilder } from "../runner/sending/attempt-builder.ts";
import { sendAttempt } from "../runner/sending/send-attempt.ts";
import type { Stage } from "../runner/stage.ts";
import { mainDatabases } from "../stores/list.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";

const LOOK_EVERY_MS = 250;

export type FoundEffects = Extract<TargetFile["effects"], { sql: string }>;

/** Null: the file names its own, or no table gets a row with the marker. */
export async function foundEffects(
  { operations: [{ name }, other], caller }: OperationMix,
  stage: Stage,
): Promise<FoundEffects | null> {
  const { effects, totals, tables } = stage.target.file;
  const databases = mainDatabases(stage.running.databases).filter(({ store }) => store.sql !== undefined);
  const [main] = databases;
  // With several databases, the effects of other keys may be elsewhere, and would look lost.
  if ((effects ?? totals) !== undefined || tables?.watch === false || main === undefined || databases.length > 1)
    return null;
  // One table does not show the effects of a mix, and a setup may have written its row.
  const { setup, pending } = stage.target.file.operations[name] ?? {};
  if ((other ?? setup ?? pending) !== undefined) return null;
  const built = new AttemptBuilder(stage, "find-effects").build({ operation: "plain", endpoint: name, caller });
  const { reference, key, request } = built.attempt;
  const answer = await sendAttempt(stage, built);
  if (answer.kind !== "responded") return null;
  // A table that gets a row for each request shows itself by this retry.
  await sendAttempt(stage, built);
  await using database = await WatchedDatabase.open(main.url, stage.signal);
  const mayBeEffect = (table: string): boolean => {
    const named = { table: table.replaceAll(/["`]/g, "").replace(/^public\./, "") };
    if (isListed(tables?.count ?? [], named)) return true;
    return !isListed(tables?.ignore ?? [], named) && ["effect", "none"].includes(senseOfTable(named.table));
  };
  for (const end = performance.now() + EFFECT_WITHIN_MS; performance.now() < end; await sleep(LOOK_EVERY_MS)) {
    const rows = (await database.rowsWith([reference])).filter(({ table }) => mayBeEffect(table));
    const sent = { key: key ?? "", reference, path: request.path, answer };
    const [ledger] = ledgersIn(rows, sent, request.body, database.dialect).filter(
      ({ condition }) => condition === null,
    );
    if (ledger !== undefined)
      return { sql: effectsQuery([{ ...ledger, columns: [] }], database.dialect), on: main.name };
  }
  return null;
}
