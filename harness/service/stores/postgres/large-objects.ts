/** Saves and restores PostgreSQL large objects, which are stored outside the user's tables. */
import type { StoreState, TableState } from "../../../model/run/store-state.ts";
import { rowsOf, tableOf } from "../../../model/run/table-state.ts";
import type { PostgresSession } from "./session.ts";

export type LargeObject = Readonly<Record<"id" | "owner" | "digest" | "hex", string>>;

export const LARGE_OBJECTS = "pg_largeobject";

const IS_READABLE = "pg_has_role(lomowner, 'usage')";
export const COUNT_LARGE_OBJECTS = `select count(*) from pg_largeobject_metadata where ${IS_READABLE}`;

const READ = `select oid::text as id, lomowner::regrole::text as owner, md5(bytes) as digest,
    case when md5(bytes) <> all($1) then encode(bytes, 'hex') end as hex
  from pg_largeobject_metadata, lo_get(oid) bytes where ${IS_READABLE} order by oid`;

/** Reads all large objects, but fetches only the contents that `known` lacks. */
export async function readLargeObjects(
  session: PostgresSession,
  known: readonly LargeObject[],
): Promise<readonly LargeObject[]> {
  const contents = new Map(known.map(({ digest, hex }) => [digest, hex]));
  const { rows } = await session.query<LargeObject>({
    name: "large objects",
    text: READ,
    values: [[...contents.keys()]],
  });
  return rows.map((one) => ({ ...one, hex: contents.get(one.digest) ?? one.hex }));
}

/**
 * Lists only the large objects that a row refers to. Hibernate leaves an orphan with each update, which does not count
 * as an effect.
 */
export function largeObjectTable(
  all: readonly LargeObject[],
  tables: StoreState["tables"],
  before: TableState | undefined,
): TableState {
  const orphans = new Set<string | null>(all.map(({ id }) => id));
  for (const row of [...tables.values()].flatMap(rowsOf)) for (const cell of Object.values(row)) orphans.delete(cell);
  // Use base64, because a hexadecimal digest would be masked as a new id.
  const rows = all.map(({ id, digest }) => ({ id, digest: Buffer.from(digest, "hex").toString("base64") }));
  return tableOf(
    rows.filter(({ id }) => !orphans.has(id)),
    ["id"],
    before,
  );
}

export function restoringLargeObjects(
  present: readonly LargeObject[],
  wanted: readonly LargeObject[],
): readonly string[] {
  return [
    ...onlyIn(present, wanted).map(({ id }) => `select lo_unlink(${id})`),
    ...onlyIn(wanted, present).map(
      ({ id, hex, owner }) =>
        `select lo_from_bytea(${id}, decode('${hex}', 'hex')); alter large object ${id} owner to ${owner}`,
    ),
  ];
}

function onlyIn(some: readonly LargeObject[], others: readonly LargeObject[]): readonly LargeObject[] {
  const digests = new Map(others.map(({ id, digest }) => [id, digest]));
  return some.filter(({ id, digest }) => digests.get(id) !== digest);
}
