/**
 * Models Redis keys as table rows. A string is one row, and so is a hash with fixed field names. Each member of a
 * collection is a separate row, and so is each hash field that is named by data, such as an id.
 */
import { REDIS_TABLE } from "../../../model/run/writes.ts";
import type { RowChange, TableShape, Values } from "../changes/change-log.ts";
import { KeyPatterns } from "./key-patterns.ts";
import { QueueKeys } from "./queue-keys.ts";

export type KeyType = "number" | "string" | "hash" | "list" | "set" | "zset" | "stream";

export interface Entry {
  readonly key: string;
  readonly type: KeyType;
  /** Null if the key's changes are ignored. */
  readonly table: Table | null;
  /**
   * Whether the key holds jobs of a queue. A job counts as a row that is inserted and deleted at once, whatever a
   * worker does to it.
   */
  readonly hasJobs: boolean;
  /** The rows by member, least recently written first. The row of the key itself has the member `OWN`. */
  readonly rows: Map<string, Values>;
  /** The members of a list, from left to right. */
  readonly order: string[];
  expiresAt: string | null;
  /** Set if the key has so many members that some were dropped from memory. */
  isPartial?: true;
}

interface Table extends TableShape {
  readonly columns: Record<string, TableShape["columns"][string]>;
  isTemporary?: true;
  hasJobs?: true;
}

export const OWN = "";
/** Built-in column names. A hash field with such a name gets the prefix `_`. */
const RESERVED = ["key", "expires_at"];

export class Keyspace {
  readonly values: readonly string[];
  readonly patterns: KeyPatterns;
  /** The number of the database to which commands go. */
  database = 0;
  /** The entries by database and key, least recently written first. */
  readonly #entries = new Map<string, Entry>();
  readonly #tables = new Map<string, Table>();
  readonly #queues = new QueueKeys();
  readonly #rowsMax: number;
  #rows = 0;
  #items = 0;
  #changes: RowChange[] = [];

  /** Above `rowsMax` rows, the least recently written keys are dropped from memory. They then count as new. */
  constructor(values: readonly string[], rowsMax: number) {
    this.values = values;
    this.patterns = new KeyPatterns(values);
    this.#rowsMax = rowsMax;
  }

  tables(): readonly TableShape[] {
    return [...this.#tables.values()];
  }

  takeChanges(): readonly RowChange[] {
    const changes = this.#changes;
    this.#changes = [];
    for (const [name, entry] of this.#entries) {
      if (this.#rows + this.#entries.size <= 2 * this.#rowsMax) break;
      this.#rows -= entry.rows.size;
      this.#entries.delete(name);
    }
    return changes;
  }

  find(key: string): Entry | undefined {
    return this.#entries.get(`${this.database} ${key}`);
  }

  /** Also works for an unknown key. Returns null if the key's changes are ignored. */
  tableNameOf(key: string): string | null {
    return (this.find(key) ?? this.#newEntry(key, "hash")).table?.name ?? null;
  }

  /** Finds a key in any database. */
  locate(key: string): { readonly database: number; readonly entry: Entry } | undefined {
    for (const [name, entry] of this.#entries)
      if (entry.key === key) return { database: Number.parseInt(name, 10), entry };
    return undefined;
  }

  /** Returns the key's entry, and creates it if necessary. `fields` lists the hash fields that the command sets. */
  open(key: string, type: KeyType, fields: readonly string[] = []): Entry {
    if (this.#queues.learn(key, fields, (other) => this.find(other) !== undefined)) this.#forgetBookkeeping();
    const entry = this.find(key) ?? this.#newEntry(key, type, fields);
    this.#entries.delete(`${this.database} ${key}`);
    this.#entries.set(`${this.database} ${key}`, entry);
    return entry;
  }

  /** Returns a unique name for a new list item, because items can have equal values. */
  newMember(): string {
    this.#items += 1;
    return String(this.#items);
  }

  /** Updates the given columns of a row, and leaves its other columns unchanged. */
  write(entry: Entry, member: string, values: Values): void {
    const before = entry.rows.get(member) ?? null;
    const names = member === OWN ? { key: entry.key, expires_at: entry.expiresAt } : { key: `${entry.key} ${member}` };
    const after = { ...before, ...values, ...names };
    if (before !== null && Object.entries(after).every(([column, text]) => before[column] === text)) return;
    if (!entry.rows.delete(member)) this.#rows += 1;
    entry.rows.set(member, after);
    // Drop the oldest members of a very large collection, so that it does not evict all other keys from our memory.
    if (entry.rows.size > this.#rowsMax / 4) {
      entry.isPartial = true;
      this.forget(entry, [...entry.rows.keys()].slice(0, this.#rowsMax / 8));
    }
    const { table } = entry;
    if (table === null) return;
    for (const [column, text] of Object.entries(values)) table.columns[column] ??= isNumber(text) ? "number" : "other";
    if (before === null) this.#changes.push({ table, kind: "insert", before, after });
    else if (!entry.hasJobs) this.#changes.push({ table, kind: "update", before, after });
    if (before === null && entry.hasJobs) this.#changes.push({ table, kind: "delete", before: after, after: null });
  }

  remove(entry: Entry, members: readonly string[]): void {
    const table = entry.hasJobs ? null : entry.table;
    for (const member of members) {
      const before = entry.rows.get(member);
      if (before !== undefined && table !== null) this.#changes.push({ table, kind: "delete", before, after: null });
    }
    this.forget(entry, members);
  }

  /** Removes members without recording a change, because trimming a collection by size or age does not undo a write. */
  forget(entry: Entry, members: readonly string[]): void {
    for (const member of members) if (entry.rows.delete(member)) this.#rows -= 1;
    if (entry.order.length > entry.rows.size) {
      const left = entry.order.splice(0).filter((member) => entry.rows.has(member));
      for (const member of left) entry.order.push(member);
    }
    if (entry.rows.size === 0) this.#entries.delete(`${this.database} ${entry.key}`);
  }

  delete(key: string): void {
    const entry = this.find(key);
    if (entry !== undefined) this.remove(entry, [...entry.rows.keys()]);
  }

  /** Sets the expiry, or removes it if `atMs` is null. The key's row shows it after the next write. */
  expire(entry: Entry, atMs: number | null): void {
    entry.expiresAt = atMs === null ? null : new Date(Math.min(atMs, TIME_MS_MAX)).toISOString();
    if (atMs !== null && entry.table !== null && !entry.hasJobs) entry.table.isTemporary = true;
  }

  /** The keys of the current database. */
  keys(): readonly string[] {
    return [...this.#entries].flatMap(([name, { key }]) => (name === `${this.database} ${key}` ? key : []));
  }

  /** Removes all entries without recording a change. */
  clear(): void {
    this.#entries.clear();
    this.#rows = 0;
  }

  /** Drops a queue's bookkeeping keys, which looked like data before the queue was recognised. */
  #forgetBookkeeping(): void {
    for (const [name, { key, type, table, rows }] of this.#entries) {
      if (table === null || this.#queues.kindOf(key, type) !== "bookkeeping") continue;
      this.#rows -= rows.size;
      this.#entries.delete(name);
    }
  }

  #newEntry(key: string, type: KeyType, fields: readonly string[] = []): Entry {
    const ofQueue = this.#queues.kindOf(key, type, fields);
    const usual = ofQueue === "job" && type === "hash" ? this.#queues.usualJobKey(key) : key;
    const table = ofQueue === "bookkeeping" ? null : this.#tableOf(this.patterns.patternOf(usual, type), type);
    if (table !== null && ofQueue === "job") table.hasJobs = true;
    return { key, type, table, hasJobs: ofQueue === "job", rows: new Map(), order: [], expiresAt: null };
  }

  #tableOf(pattern: string, type: KeyType): Table {
    const name = `${REDIS_TABLE}${pattern}`;
    const columns = { key: "other", expires_at: "time" } as const;
    const kind = type === "list" || type === "stream" ? ({ isSequence: true } as const) : {};
    const table = this.#tables.get(name) ?? { name, columns, primaryKey: ["key"], references: {}, ...kind };
    this.#tables.set(name, table);
    return table;
  }
}

/** The latest expiry time that is stored: the end of the year 9999. */
const TIME_MS_MAX = 253_402_300_799_000;

export function columnOf(field: string): string {
  return RESERVED.includes(field) ? `_${field}` : field;
}

export function isNumber(text: string | null): boolean {
  return text !== null && /^-?\d+(\.\d+)?$/.test(text);
}
