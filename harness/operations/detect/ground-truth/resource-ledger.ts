/**
 * For an operation with a `setup`, finds the table that gets one row per effect. Searches for a column that holds a
 * value from the setup, such as `captures.payment_id`.
 */

import { operationName, ranked } from "../../../http/samples/sample.ts";
import { bare, sqlText } from "../../../service/stores/written-row.ts";
import type { Client } from "../client.ts";
import { Identity } from "../identity.ts";
import { settled } from "../promises/settled.ts";
import { isPassing, type Ledger, OF_A_RECORD } from "./ledger.ts";
import type { WatchedDatabase } from "./watched-database.ts";

interface Place {
  readonly table: string;
  readonly column: string;
  /** The `setup` step whose value the column holds, or `operation`. */
  readonly step: string;
}

type Marks = Readonly<Record<string, string | number>>;

/** A shorter value can occur in other columns by chance, so its column is found only by name. */
const DISTINGUISHING_CHARACTERS = 8;
/** The number of requests that the search sends: two operations, and a repeat of one with a new key. */
export const RESOURCE_REQUESTS = 3;

export interface ResourceLedgers {
  /** The candidate tables, the most likely first. All hold the same setup value. */
  readonly ledgers: readonly Ledger[];
  /** The setup value of one operation that took effect. */
  readonly mark: string;
}

export async function resourceLedgers(client: Client, database: WatchedDatabase): Promise<ResourceLedgers | null> {
  const first = await client.prepare();
  const other = await client.send({ operation: first.operation });
  await settled(client);
  const places = await placesOf(first.marks, database);
  const { operation, marks } = await client.prepare();
  const countsAfter = async (): Promise<readonly number[]> => {
    await settled(client);
    return countsAt(places, marks, database);
  };
  const before = await countsAfter();
  const sent = await client.send({ operation });
  const once = await countsAfter();
  await database.changes();
  const twin = await client.sendTwin({ operation });
  const twice = await countsAfter();
  const updated = (await database.changes()).map(({ table }) => table);
  const isIgnored = new Identity(sent, other).isSame(sent, twin);
  // Keeps only tables that get a new row for each effect. A row that a second effect only updates would hide every
  // duplicate.
  const counting = places.filter(({ table }, index) => {
    const [none = 0, one = 0, two = 0] = [before[index], once[index], twice[index]];
    const hadNoEffect = !twin.isSuccess || (isIgnored && !updated.includes(table));
    return one === none + 1 && (hadNoEffect || two === one + 1);
  });
  const action = operationName(client.operation.request.path).replace(/s$/, "");
  const all = ranked(counting, ({ table }) => Number(!table.includes(action)));
  const step = all[0]?.step;
  if (step === undefined) return null;
  const records = { query: null, isAtomic: false, seen: "a run compares them with the effects" };
  return {
    mark: String(marks[step]),
    ledgers: all
      .filter((place) => place.step === step)
      .map(({ table, column }) => ({
        table,
        reference: database.dialect.asText(column),
        condition: null,
        columns: [],
        records,
        ...(String(marks[step]).length < DISTINGUISHING_CHARACTERS && { counter: step }),
      })),
  };
}

/** Starts with the last setup step, because it creates the object that the operation acts on. */
async function placesOf(marks: Marks, database: WatchedDatabase): Promise<readonly Place[]> {
  const columns = (await database.query(database.dialect.columns)).map(({ owner, name }) => ({
    table: String(owner),
    column: String(name),
  }));
  const ofKeys = new Set(columns.filter(({ column }) => OF_A_RECORD.test(column)).map(({ table }) => table));
  const thing = (name: string): string => operationName(bare(name)).replace(/-id$/, "");
  const places: Place[] = [];
  for (const [step, mark] of Object.entries(marks).reverse()) {
    const rows = String(mark).length < DISTINGUISHING_CHARACTERS ? [] : await database.rowsWith([String(mark)]);
    const holds = ({ table, column }: (typeof columns)[number]): boolean =>
      rows.some((row) => row.table === table && row.cells.some((one) => one.column === column && one.text === mark));
    const own = columns.filter((one) => `-${thing(one.column)}`.endsWith(`-${thing(step)}`) || holds(one));
    places.push(...own.map((one) => ({ ...one, step })));
  }
  return places.filter(({ table }) => !isPassing(table) && !ofKeys.has(table) && !database.unread.has(table));
}

async function countsAt(places: readonly Place[], marks: Marks, database: WatchedDatabase): Promise<readonly number[]> {
  const queries = places.map(
    ({ table, column, step }) =>
      `select count(*) as total from ${table} where ${database.dialect.asText(column)} = ${sqlText(String(marks[step]))}`,
  );
  return (await database.queryAll(queries)).map((rows) => Number(rows[0]?.["total"]));
}
