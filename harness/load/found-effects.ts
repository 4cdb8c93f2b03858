/**
 * Finds the table that holds an operation's effects. Used if the target file has no `effects`, and the
 * load does not watch table changes.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { EFFECT_WITHIN_MS } from "../model/run/tolerances.ts";
import { senseOfTable } from "../model/run/usual-names.ts";
import { choicesFor, isListed } from "../model/run/writes.ts";
import type { TargetFile } from "../model/target/target.ts";
import { type Ledger, ledgersIn } from "../operations/detect/ground-truth/ledger.ts";
import { SearchedDatabase } from "../operations/detect/ground-truth/searched-database.ts";
import { AttemptBuilder } from "../operations/run/sending/attempt-builder.ts";
import { sendAttempt } from "../operations/run/sending/send-attempt.ts";
import type { Stage } from "../operations/run/stage.ts";
import { rulesOf } from "../service/stores/changes/table-rules.ts";
import { mainDatabases } from "../service/stores/list.ts";
import type { WrittenRow } from "../service/stores/written-row.ts";
import type { Warning } from "./report/load-watched.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";

const LOOK_EVERY_MS = 250;

export interface FoundEffects {
  readonly effects?: Extract<TargetFile["effects"], { sql: string }>;
  /**
   * Set if only a table that is named like a log has the marker. The name alone does not prove that it holds no effect.
   */
  readonly question?: Warning;
}

/** Returns an empty object if the file declares its own effects, or no table gets a row with the marker. */
export async function foundEffects(
  { operations: [{ name }, other], caller }: OperationMix,
  stage: Stage,
): Promise<FoundEffects> {
  const { effects, totals, tables } = stage.target.file;
  const databases = mainDatabases(stage.running.databases).filter(({ store }) => store.sql !== undefined);
  const [main] = databases;
  // Gives up with several databases. The effects of other keys may be in another one, and would look lost.
  if ((effects ?? totals) !== undefined || tables?.watch === false || main === undefined || databases.length > 1)
    return {};
  // Gives up for a mix, whose effects are not all in one table, and for a setup, which may have written the row.
  const { setup, pending } = stage.target.file.operations[name] ?? {};
  if ((other ?? setup ?? pending) !== undefined) return {};
  const built = new AttemptBuilder(stage, "find-effects").build({ operation: "plain", endpoint: name, caller });
  const { reference, key, request } = built.attempt;
  const answer = await sendAttempt(stage, built);
  if (answer.kind !== "responded") return {};
  // This retry reveals tables that get a row for every request.
  await sendAttempt(stage, built);
  const database = new SearchedDatabase(main.url, stage.signal);
  const rules = rulesOf(stage.target.file);
  const namedAs = (table: string) => ({ table: table.replaceAll(/["`]/g, "").replace(/^public\./, "") });
  const isEffect = ({ table }: Ledger): boolean =>
    isListed(rules.count, namedAs(table)) || ["effect", "none"].includes(senseOfTable(namedAs(table).table));
  const isLeftOut = ({ table }: WrittenRow): boolean =>
    isListed(rules.ignore, namedAs(table)) && !isListed(rules.count, namedAs(table));
  const sent = { key: key ?? "", reference, path: request.path };
  let ledgers: readonly Ledger[] = [];
  for (const end = performance.now() + EFFECT_WITHIN_MS; performance.now() < end; await sleep(LOOK_EVERY_MS)) {
    const rows = (await database.rowsWith(reference)).filter((row) => !isLeftOut(row));
    ledgers = ledgersIn(rows, sent, request.body, database.dialect);
    const ledger = ledgers.find(isEffect);
    if (ledger !== undefined)
      return { effects: { sql: `select ${ledger.reference} as operation from ${ledger.table}`, on: main.name } };
  }
  if (ledgers[0] === undefined) return {};
  const { table } = namedAs(ledgers[0].table);
  const message = `each operation adds a row to ${table}, which was not checked, because it may be a log`;
  return { question: { name: table, harms: ["twice", "lost"], message, choices: [...choicesFor([table], rules)] } };
}
