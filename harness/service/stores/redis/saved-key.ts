/**
 * One key in a checkpoint: the bytes that restore it, and the rows that represent it. Bytes are stored as Latin-1
 * strings.
 */
import type { Row } from "../../../model/run/store-state.ts";
import { cellOf } from "../../../model/run/table-state.ts";
import { REDIS_TABLE } from "../../../model/run/writes.ts";
import type { TablePart } from "../restoring.ts";
import type { KeyPatterns } from "./key-patterns.ts";
import type { QueueKeys } from "./queue-keys.ts";

export type Command = readonly string[];

export interface KeyContent {
  readonly type: string;
  /** The serialised value, as returned by Redis's DUMP command. */
  readonly dump: string;
  /** The key's members, as returned by a command such as HGETALL. */
  readonly items: readonly unknown[];
}

export interface FoundKey {
  readonly database: string;
  readonly name: string;
  readonly digest: string;
  /** Negative if the key never expires. */
  readonly expiresMs: number;
  readonly content: KeyContent;
}

export interface SavedKey extends FoundKey {
  /** Null for the bookkeeping of a job queue, which is restored but not compared. */
  readonly part: TablePart | null;
  /** One member for each row of `part`. */
  readonly members: readonly Member[];
}

interface Member {
  readonly cells: Row;
  /** Returns the command that sets a column to these bytes. */
  readonly set?: (column: string, bytes: string) => Command;
}

const OWN_COLUMNS = ["key", "member", "expires"];
/** The job fields that are compared. The others track the worker's attempts. */
const JOB_FIELDS = ["name", "data"];
/**
 * The key columns for each type. Lists and streams have none, because their positions and ids depend on other entries
 * or on the clock.
 */
const KEYS: Readonly<Record<string, readonly string[]>> = { string: ["key"], list: [], stream: [] };
/** The last time that a `Date` can hold. */
const TIME_MS_MAX = 8.64e15;

/** `tables` caches the table of each key, because its pattern could change when more keys are seen. */
export function savedKey(
  found: FoundKey,
  patterns: KeyPatterns,
  queues: QueueKeys,
  tables: Map<string, string>,
): SavedKey {
  const { database, expiresMs, content } = found;
  const [name, { type }] = [shown(found.name), content];
  const ofQueue = queues.kindOf(name, type, fieldNamesOf(content));
  if (ofQueue === "bookkeeping") return { ...found, part: null, members: [] };
  const isJob = ofQueue === "job" && type === "hash";
  const usual = isJob ? queues.usualJobKey(name) : name;
  const table = tables.get(usual) ?? `${REDIS_TABLE}${patterns.patternOf(usual, type)}`;
  tables.set(usual, table);
  const members = type === "hash" ? fieldsOf(found, patterns, isJob) : membersOf(found);
  const key = database === "0" ? name : `${name} (database ${database})`;
  const expires = expiresMs < 0 ? null : new Date(Math.min(expiresMs, TIME_MS_MAX)).toISOString();
  const rows = members.map(({ cells }) => ({ key, ...cells, expires }));
  return {
    ...found,
    members,
    part: {
      table,
      key: KEYS[type] ?? ["key", "member"],
      rows,
      isOwnQueue: isJob && content.items.includes("processedOn"),
    },
  };
}

export function fieldNamesOf({ type, items }: KeyContent): readonly string[] {
  return type === "hash" ? items.filter((_, at) => at % 2 === 0).map(String) : [];
}

/** The Redis commands that apply the changed rows in `edited` to a restored key. The expiry is handled separately. */
export function editsOf({ part, members }: SavedKey, edited: ReadonlyMap<Row, Row>): readonly Command[] {
  return (part?.rows ?? []).flatMap((row, at) =>
    Object.entries(edited.get(row) ?? {}).flatMap(([column, text]) => {
      const set = members[at]?.set;
      if (set === undefined || text === null || text === row[column] || OWN_COLUMNS.includes(column)) return [];
      return [set(column, Buffer.from(text).toString("latin1"))];
    }),
  );
}

/**
 * Converts a hash to rows. Fields with fixed names become the columns of one row. Each field that is named by data,
 * such as an id, becomes its own row.
 */
function fieldsOf({ name, content }: FoundKey, patterns: KeyPatterns, isJob: boolean): readonly Member[] {
  const fields = pairsOf(content.items).filter(([field]) => !isJob || JOB_FIELDS.includes(field));
  const isColumn = (field: string): boolean => !patterns.isData(field) && !OWN_COLUMNS.includes(field);
  const columns = fields.filter(([field]) => isColumn(field)).map(([field, value]) => [field, shown(value)]);
  const others = fields
    .filter(([field]) => !isColumn(field))
    .map(
      ([field, value]): Member => ({
        cells: { member: shown(field), value: shown(value) },
        set: (_, bytes) => ["hset", name, field, bytes],
      }),
    );
  const cells = { member: null, ...Object.fromEntries(columns) };
  return columns.length === 0 ? others : [{ cells, set: (field, bytes) => ["hset", name, field, bytes] }, ...others];
}

function membersOf({ name, digest, content: { type, items } }: FoundKey): readonly Member[] {
  switch (type) {
    case "string":
      return [{ cells: { value: shown(items[0]) }, set: (_, bytes) => ["set", name, bytes] }];
    case "list":
      return items.map((item, at) => ({
        cells: { value: shown(item) },
        set: (_, bytes) => ["lset", name, `${at}`, bytes],
      }));
    case "set":
      return items.toSorted().map((item) => ({ cells: { member: shown(item) } }));
    case "zset":
      return pairsOf(items).map(([member, score]) => ({
        cells: { member: shown(member), score },
        set: (_, bytes) => ["zadd", name, bytes, member],
      }));
    case "stream":
      return (items as [id: string, fields: string[]][]).map(([, fields]) => ({
        cells: { value: JSON.stringify(Object.fromEntries(pairsOf(fields.map(shown)))) },
      }));
    default:
      return [{ cells: { member: null, digest } }];
  }
}

function pairsOf(items: readonly unknown[]): readonly (readonly [string, string])[] {
  const pairs = items.flatMap((item, at) => (at % 2 === 0 ? [[String(item), String(items[at + 1])] as const] : []));
  return pairs.sort(([one], [other]) => (one < other ? -1 : 1));
}

export function shown(bytes: unknown): string {
  return cellOf(Buffer.from(String(bytes), "latin1"));
}
