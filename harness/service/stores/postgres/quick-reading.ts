/**
 * A fast path for checkpoints when only a few small tables have changed. In one round trip, a temporary SQL function
 * compares each table's checksum ("mark") and returns the rows of changed tables. For any other change it returns null.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { CELL_CHARACTERS_MAX } from "../../../model/run/large-cells.ts";
import { SMALL_TABLE_ROWS } from "../restoring.ts";
import type { ListedDatabase } from "./database-list.ts";
import { literalOf } from "./literal.ts";
import type { RestoredTable, Schema } from "./restored-schema.ts";
import { DatabaseError, type PostgresSession } from "./session.ts";
import { cellsOf, hasOwnPages, listOf, selectMarkOf, selectNextOf } from "./table-queries.ts";
import { sqlStateOf } from "./user-tables.ts";

/**
 * The SQLSTATE codes for a missing function or schema. The temporary function can disappear after `drop owned` or
 * behind a pooler.
 */
export const NO_FUNCTION = ["42883", "3F000"];

/** One fetched row: its version id, followed by its column values. */
export type Cells = readonly [string, ...(string | null)[]];

interface LastReading {
  readonly snapshot: string;
  /** The expected value of `Expressions.guard`. If null, any commit forces a full read. */
  readonly guard: string | null;
  /** The last checksum of each table in the schema. Null for a table whose writes are tracked by a trigger instead. */
  readonly marks: readonly (string | null)[];
}

interface Changes {
  readonly snapshot: string;
  readonly databases: readonly ListedDatabase[] | null;
  /** The next value of each sequence. */
  readonly next: readonly string[];
  /** The changed tables, with their new checksums and rows. `at` is the table's index in the schema. */
  readonly tables: readonly { readonly at: number; readonly mark: string; readonly rows: readonly Cells[] }[];
}

/** The SQL expressions in the quick-read function that are not derived from the schema. */
interface Expressions {
  /** Detects a change that needs a full read, such as a schema change. */
  readonly guard: string;
  /** Selects the table's `id` for each logged write after the snapshot `$1`. */
  readonly loggedWrites: string;
  /** Lists the server's other databases, or is `null`. */
  readonly listing: string;
}

export class QuickReading {
  readonly #session: PostgresSession;
  #defined: { readonly schema: Schema; readonly expressions: Expressions; readonly name: string } | undefined;
  #isRefused = false;

  constructor(session: PostgresSession) {
    this.#session = session;
  }

  /** Creates the temporary SQL function, or replaces it if it is outdated. Call this outside a transaction. */
  async define(schema: Schema, expressions: Expressions): Promise<void> {
    const old = this.#defined;
    if (this.#isRefused || (old?.schema === schema && isDeepStrictEqual(old.expressions, expressions))) return;
    const body = bodyOf(schema, expressions);
    const name = `pg_temp.idemproof_read_${createHash("sha256").update(body).digest("hex").slice(0, 16)}`;
    try {
      // Declare the function `stable`, so that all its queries use the caller's snapshot.
      if (name !== old?.name)
        await this.#session.query(`${old ? `drop function if exists ${old.name}` : ""};
          create function ${name}(text, text, text[]) returns json stable language plpgsql as ${literalOf(body)}`);
      this.#defined = { schema, expressions, name };
    } catch (error) {
      if (!(error instanceof DatabaseError)) throw error;
      // The database user cannot create temporary functions. Fall back to full reads, which give the same result.
      this.#isRefused = true;
    }
  }

  /**
   * Returns the changes since `last`, or null if a full read is needed. The statements in `before` always run first, in
   * the same round trip.
   */
  async since(schema: Schema, last: LastReading, before: readonly string[]): Promise<Changes | null> {
    if (this.#isRefused || this.#defined?.schema !== schema) {
      if (before.length > 0) await this.#session.query(before.join(";"));
      return null;
    }
    const marks = `{${JSON.stringify(last.marks).slice(1, -1)}}`;
    const values = [last.snapshot, last.guard, marks].map((text) => (text === null ? "null" : literalOf(text)));
    try {
      const call = `select ${this.#defined.name}(${values}) as changes`;
      return [await this.#session.query([...before, call].join(";"))].flat().at(-1)?.rows[0].changes;
    } catch (error) {
      this.#isRefused = NO_FUNCTION.includes(sqlStateOf(error));
      throw error;
    }
  }
}

/**
 * Builds the PL/pgSQL function body. `$1` to `$3` are the fields of `LastReading`. The server plans each query only
 * once.
 */
function bodyOf({ tables, sequences }: Schema, { guard, loggedWrites, listing }: Expressions): string {
  const isUnscanned = `$3[array_position('{${tables.map(({ id }) => id)}}'::text[], id)] is null`;
  return `#variable_conflict use_column
    declare
      snapshot text := txid_current_snapshot();
      mark text; cells json; fetched json[]; changed json[] := '{}'; bytes bigint := 0;
    begin
      if snapshot <> $1 then
        if $2 is null or ${guard} <> $2 then return null; end if;
        if exists(select from (${loggedWrites}) logged where ${isUnscanned}) then return null; end if;
        ${tables.map(readingOf).join("\n")}
      end if;
      return json_build_object('snapshot', snapshot, 'tables', changed, 'databases', ${listing},
        'next', ${listOf(sequences.map(selectNextOf))});
    end`;
}

function readingOf(table: RestoredTable, at: number): string {
  const known = `$3[${at + 1}]`;
  const isUnused = hasOwnPages(table) ? `${known} = '' and pg_relation_size(${table.id}::oid) = 0` : "false";
  return `if ${known} is not null and (${isUnused}) is not true then
    mark := coalesce((${selectMarkOf(table)}), '');
    if mark <> ${known} then
      if split_part('0' || mark, ' ', 1)::bigint > ${SMALL_TABLE_ROWS} then return null; end if;
      fetched := '{}';
      for cells in (select to_json(array[${cellsOf(table)}]) from ${table.source}) loop
        bytes := bytes + octet_length(cells::text);
        if bytes > ${CELL_CHARACTERS_MAX} then return null; end if;
        fetched := array_append(fetched, cells);
      end loop;
      changed := array_append(changed, json_build_object('at', ${at}, 'mark', mark, 'rows', fetched));
    end if;
  end if;`;
}
