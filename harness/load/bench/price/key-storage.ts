/** The bytes stored for one key: the sum of the average record sizes in all places that store the key. */
import { messageOf } from "../../../core/fail.ts";
import { senseOfTable } from "../../../model/run/usual-names.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Stage } from "../../../operations/run/stage.ts";
import { placesOf } from "../../../operations/run/tables/open-logs.ts";
import { probeDirectory } from "../../../service/running-target.ts";
import { sqliteFilesOf, sqliteSizes, storeAt } from "../../../service/stores/list.ts";
import { DatabaseError } from "../../../service/stores/postgres/session.ts";
import { RecordTables } from "../record-tables.ts";
import type { MeasuredStorage } from "../storage.ts";
import { filledIndexBytes, sumOf, type TableSize, tableSizes } from "../table-sizes.ts";
import { type KeyPlace, placeNamesOf } from "./key-places.ts";
import { rolesIn } from "./operation-price.ts";

/**
 * Call it after the load, when its keys have filled the database pages. `body` is the size of a response in bytes.
 * `recorded` has the tables that a recording showed to hold keys.
 */
export async function keyStorageOf(
  stage: Stage,
  found: readonly KeyPlace[],
  body: number,
  recorded: readonly string[] = [],
): Promise<MeasuredStorage> {
  const without = (reason: string) => ({ reason: `storage was not measured: ${redacted(reason, stage.secrets)}` });
  if (found.length === 0) {
    const sizes = await sizesInSqlite(stage, recorded).catch(messageOf);
    if (typeof sizes === "string") return without(sizes);
    const tables = sizes.map(({ name }) => name);
    return sizes.length === 0 ? without("no record of a key was found") : figuresOf(sizes, tables, body);
  }
  const places = found.filter(({ isShared }) => !isShared);
  if (places.length === 0) return without("the key has no record of its own");
  const sizes: TableSize[] = [];
  try {
    for (const place of places) sizes.push(...(await sizesAt(stage, place)).filter(({ rows }) => rows > 0));
  } catch (error) {
    if (!(error instanceof DatabaseError)) throw error;
    return without(messageOf(error));
  }
  if (sizes.length === 0) return without("the records of the keys were gone after the load");
  return figuresOf(sizes, placeNamesOf(places), body);
}

function figuresOf(sizes: readonly TableSize[], tables: string[], body: number): MeasuredStorage {
  const average = (part: "row" | "toast" | "index"): number =>
    sizes.reduce((sum, size) => sum + size[part] / size.rows, 0);
  const records = Math.max(...sizes.map(({ rows }) => rows));
  return {
    figures: {
      tables,
      parts: tables.length,
      sizes: [
        { answer: "small", records, body, row: average("row"), toast: average("toast"), index: average("index") },
      ],
      largeLeft: null,
      cycle: null,
      cycleLeft: "the disk space after a cleanup was not measured",
    },
  };
}

async function sizesAt({ running }: Stage, { name, database }: KeyPlace): Promise<readonly TableSize[]> {
  const own = running.databases[database];
  const [url, store] = [own ?? database, storeAt(own ?? database)];
  // The exact sizes of a PostgreSQL table need an extension, which must not stay in a database of the user.
  const size = own !== undefined && store?.id === "postgres" ? undefined : await store?.sizeOf?.(url, name);
  if (size !== undefined) return [{ rows: size.records, row: size.row, toast: 0, index: size.index }];
  await using tables = await RecordTables.named(url, name);
  if (tables === null) return [];
  const sum = sumOf(await tableSizes(tables));
  return [{ ...sum, index: Math.min(sum.index, (await filledIndexBytes(tables)) || sum.index) }];
}

/** No proxy sees the statements of SQLite. So the recording, the target file, or its name must show a table of keys. */
async function sizesInSqlite({ target, running, signal }: Stage, recorded: readonly string[]) {
  const { file } = target;
  const { names, folder } = running;
  const search = { directory: probeDirectory(target.directory, running), names, folder, signal };
  const files = await sqliteFilesOf(placesOf(file, []), { ...search, searches: file.tables?.on === undefined });
  const holdsKeys = (table: string): boolean =>
    recorded.map(baseNameOf).includes(baseNameOf(table)) ||
    (rolesIn(file)(table) ?? (senseOfTable(table) === "keys" && "record")) === "record";
  const paths = new Set([...files.named, ...files.found, ...files.inCopy]);
  const sizes = await Promise.all([...paths].map((path) => sqliteSizes(path, holdsKeys, signal)));
  return sizes.flat().flatMap((size) => (size.rows > 0 ? { ...size, toast: 0 } : []));
}
