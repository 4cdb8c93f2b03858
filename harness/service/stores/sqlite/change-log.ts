/**
 * Tracks the changes of a SQLite file during a run. A file that the run owns gets triggers. A user's file is only read
 * and compared.
 */
import { existsSync } from "node:fs";
import { basename } from "node:path";
import { messageOf } from "../../../core/fail.ts";
import type { ChangeLog, TableShape } from "../changes/change-log.ts";
import { ComparedLog, type TableRows } from "../compared-log.ts";
import type { ChangeLogOptions } from "../store.ts";
import { quoted, rowText, storedTables, valuesOf } from "./table-shapes.ts";
import { openTriggerLog } from "./trigger-log.ts";
import { WatchedFile } from "./watched-file.ts";

/** Opens the change log, or returns the reason why the file has none. */
export async function openChangeLog(path: string, options: ChangeLogOptions): Promise<ChangeLog | string> {
  const name = `the SQLite file ${basename(path)}`;
  if (!existsSync(path)) return `${name} does not exist`;
  const file = new WatchedFile(path, options.signal);
  try {
    if (options.isOwnDatabase) return await openTriggerLog(file, options.isEndless);
    return await ComparedLog.open({
      reason: `${name} is outside \${scratch}`,
      read: (limit, skipped) => allRows(file, limit, skipped),
      digest: (table) => digestOf(file, table),
      [Symbol.asyncDispose]: () => file[Symbol.asyncDispose](),
    });
  } catch (error) {
    await file[Symbol.asyncDispose]();
    options.signal.throwIfAborted();
    return `${name} could not be watched (${messageOf(error)})`;
  }
}

/** SQLite has no hash function. The sum and the total length of each column show an insert, and most updates. */
async function digestOf(file: WatchedFile, { name, columns }: TableShape): Promise<string> {
  const sums = Object.keys(columns).map((one) => `total(${quoted(one)}) || ' ' || total(length(${quoted(one)}))`);
  return JSON.stringify(
    await file.read([`select cast(count(*) as text), ${sums.join(", ")} from watched.${quoted(name)}`]),
  );
}

async function allRows(file: WatchedFile, limit: number, skipped: readonly string[]): Promise<readonly TableRows[]> {
  const tables = (await storedTables(file)).filter(({ shape }) => !skipped.includes(shape.name));
  const found = await file.read(
    tables.map(
      (one) => `select cast(${rowText(one, "t")} as blob) from watched.${quoted(one.shape.name)} t limit ${limit}`,
    ),
  );
  return tables.map((table, index) => ({
    shape: table.shape,
    rows: (found[index] ?? []).map(([text]) => valuesOf(table, text ?? "")),
  }));
}
