/**
 * Uses a trigger to refuse a write in a SQLite file. The trigger cannot count writes, because a rollback would undo the
 * count. So two or three requests without faults first show which kinds of write occur. Each kind is then refused
 * during one whole request.
 */

import type { SqliteControls, SqliteWrite, Unlock } from "../../../model/run/controls.ts";
import { isLockTimeout, OpenTransaction } from "../open-transaction.ts";
import { noteOwnTriggers } from "./own-triggers.ts";
import { readSqlite, writeSqlite } from "./query.ts";
import { isSqlite, sqliteFilesBelow } from "./scratch-files.ts";
import { quoted } from "./table-shapes.ts";

const TIMEOUT_MS = 30_000;
/** A service that holds its lock for this long after a refused write has left its transaction open. */
const OPEN_MS = 5_000;
const LOG = "idemproof_writes";
const REFUSAL = "idemproof_refusal";
const WORDS = { insert: "an insert into", update: "an update of", delete: "a delete from" };
/** Lists only ordinary tables, because virtual tables and their shadow tables cannot have triggers. */
const TABLES =
  "select name from pragma_table_list where schema = 'main' and type = 'table' and name not like 'sqlite%'";

export async function sqliteControls(path: string, isGuess: boolean): Promise<SqliteControls | undefined> {
  if (isGuess && !(await isSqlite(path).catch(() => false))) return undefined;
  let writes: readonly SqliteWrite[] = [];
  let unlock: Unlock | undefined;
  return {
    async learnWrites(send) {
      writes = await recurringWrites(path, send);
    },
    async chooseWrite(write, given) {
      unlock = given;
      writes = (await column(path, TABLES)).includes(write.table) ? [write] : [];
    },
    async failOnce(moment = 1) {
      const write = writes[moment - 1];
      if (write === undefined) return async () => ({ hasFired: false });
      await run(path, [trigger(REFUSAL, "before", write, "select raise(fail, 'database or disk is full')")]);
      noteOwnTriggers(path, 1);
      const place = `${WORDS[write.verb]} ${write.table}`;
      const release = async (): Promise<void> => {
        await writeSqlite(path, [`drop trigger if exists ${REFUSAL}`], OPEN_MS);
        noteOwnTriggers(path, 1);
      };
      return async () => {
        await release().catch((error: unknown) => {
          if (!isLockTimeout(error)) throw error;
          if (unlock === undefined) throw new OpenTransaction(place, release);
          return unlock(release);
        });
        return { hasFired: true, place };
      };
    },
  };
}

/** Returns the fault controls for the file with the most tables in these folders. The run must own the folders. */
export async function sqliteControlsBelow(folders: readonly string[]): Promise<SqliteControls | undefined> {
  const paths = (await Promise.all(folders.map((folder) => sqliteFilesBelow(folder)))).flat();
  // Count an unreadable file as having no tables. It gets no faults, and the run reports that no write was made to
  // fail.
  const sizeOf = async (path: string) => ({ path, tables: (await column(path, TABLES).catch(() => [])).length });
  const [largest] = (await Promise.all(paths.map(sizeOf))).sort((one, other) => other.tables - one.tables);
  return largest?.tables ? sqliteControls(largest.path, false) : undefined;
}

/**
 * Returns the kinds of write that two requests both make, in order of first occurrence. A background job rarely makes
 * the same write during both.
 */
async function recurringWrites(path: string, send: () => Promise<unknown>): Promise<readonly SqliteWrite[]> {
  const all = (await column(path, TABLES)).flatMap((table) =>
    (["insert", "update", "delete"] as const).map((verb) => ({ table, verb })),
  );
  const logging = all.map((write, index) =>
    trigger(`${LOG}_${index}`, "after", write, `insert into ${LOG} values (${index})`),
  );
  const madeByOne = async (): Promise<readonly string[]> => {
    await run(path, [`delete from ${LOG}`]);
    await send();
    return column(path, `select kind from ${LOG} group by kind order by min(rowid)`);
  };
  await run(path, [`create table ${LOG} (kind integer)`, ...logging]);
  try {
    const first = await madeByOne();
    const second = await madeByOne();
    // Send a third request if the second made a new kind of write. An upsert inserts the first time, and updates
    // afterwards.
    const isSteady = second.every((kind) => first.includes(kind));
    const recurring = isSteady ? second : (await madeByOne()).filter((kind) => second.includes(kind));
    return recurring.flatMap((kind) => all[Number(kind)] ?? []);
  } finally {
    await run(path, [...all.map((_, index) => `drop trigger if exists ${LOG}_${index}`), `drop table ${LOG}`]);
  }
}

function trigger(name: string, when: "before" | "after", { table, verb }: SqliteWrite, body: string): string {
  return `create trigger ${name} ${when} ${verb} on ${quoted(table)} begin ${body}; end`;
}

async function column(path: string, query: string): Promise<readonly string[]> {
  const [reading] = await readSqlite(path, [query], new AbortController().signal, TIMEOUT_MS);
  return (reading?.rows ?? []).map((row) => String(Object.values(row)[0]));
}

function run(path: string, statements: readonly string[]): Promise<void> {
  return writeSqlite(path, statements, TIMEOUT_MS);
}
