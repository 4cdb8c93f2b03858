/**
 * Builds the SQL statements that insert seed rows. Each row is inserted after the rows that its foreign keys reference.
 */

import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { sqlText } from "../../service/stores/written-row.ts";
import type { Column } from "./seed-columns.ts";
import { childrenOf, isFunds, isOfHolders, isOfRequests, NUMERIC, parentOf, plainName } from "./seed-names.ts";

/** The seeded amount of funds. It covers all operations of a run, and fits into `numeric(10, 2)`. */
const PLENTY = 10_000_000;
const UUID = "3f2b8c1e-7a4d-4e6f-9b0a-5c1d2e3f4a";
const BY_TYPE: readonly (readonly [RegExp, string])[] = [
  [/bool|^bit|tinyint\(1\)/, "true"],
  [/time/, "current_timestamp"],
  [/date/, "current_date"],
  [/json|\[\]/, "'{}'"],
];

export class NewRows {
  readonly statements: string[] = [];
  /** True if the statements update primary keys. Foreign key checks must then be disabled while they run. */
  hasNewKeys = false;
  readonly #adopted = new Set<string>();
  readonly #columns: readonly Column[];
  readonly #database: WatchedDatabase;
  /** For each table, the column that identifies its rows, and the values that already have a row. */
  readonly #made = new Map<string, { readonly key: Column; readonly values: Set<string> }>();

  constructor(columns: readonly Column[], database: WatchedDatabase) {
    this.#columns = columns;
    this.#database = database;
  }

  /** Raises low funds. Sample data has enough for a few requests, but a run sends hundreds. */
  async topUp(): Promise<void> {
    for (const column of this.#columns.filter((one) => isFunds(one) && !isOfRequests(one.table, this.#columns))) {
      const [{ table, name }, plenty] = [column, plentyFor(column)];
      const low = `where ${name} >= 0 and ${name} < ${plenty / 10}`;
      if ((await this.#database.query(`select 1 from ${table} ${low} limit 1`)).length > 0)
        this.statements.push(`update ${table} set ${name} = ${plenty} ${low}`);
    }
  }

  /**
   * Ensures that a row has `value` in the column `key`. `fields` has the request's values, such as its currency, by
   * their snake-case names.
   */
  async add(key: Column, value: string, fields: ReadonlyMap<string, string>): Promise<void> {
    const { table } = key;
    const { key: earlier, values: made } = this.#made.get(table) ?? { key, values: new Set<string>() };
    if (made.has(value) || this.#adopted.has(value) || earlier !== key) return;
    this.#made.set(table, { key, values: made.add(value) });
    const own = this.#columns.filter((one) => one.table === table && one !== key);
    const existing = await this.#database.query(`select 1 from ${table} where ${key.name} = ${literal(key, value)}`);
    if (existing.length > 0 || (await this.#adopt(key, value, made))) return;
    // If no column name suggests funds, treats the required numbers as funds, such as `energy`.
    const numbers = own.filter(
      (one) => one.isRequired && NUMERIC.test(one.type) && !/id$|version|price|cents/i.test(plainName(one.name)),
    );
    const funds = own.some(isFunds) ? own.filter(isFunds) : numbers;
    const cells = new Map([[key, value]]);
    for (const column of own) {
      const name = plainName(column.name);
      // Only the first row takes the request's values, because any column except a currency may be unique.
      const given = made.size === 1 || /currency/.test(name) ? fields.get(name) : undefined;
      if (funds.includes(column)) cells.set(column, String(plentyFor(column)));
      else if (column.isRequired)
        cells.set(column, given !== undefined && fits(column, given) ? given : usualValue(column, made.size));
    }
    const values: string[] = [];
    for (const [column, cell] of cells) {
      const parent = parentOf(column, this.#columns);
      const isFree = column !== key && !fields.has(plainName(column.name));
      if (parent !== undefined && isFree && !isOfHolders(parent.table) && (await this.#isShared(column))) {
        // Selects the parent with a subquery, because the sample data may get different ids at each start.
        values.push(`(select ${parent.name} from ${parent.table} order by 1 limit 1)`);
        continue;
      }
      if (parent !== undefined) await this.add(parent, cell, fields);
      values.push(literal(column, cell));
    }
    const names = [...cells.keys()].map(({ name }) => name);
    const numbered = [...cells.keys()].filter(({ sequence }) => sequence !== undefined);
    const overriding = numbered.length === 0 ? "" : " overriding system value";
    this.statements.push(`insert into ${table} (${names.join(", ")})${overriding} values (${values.join(", ")})`);
    // Advance each sequence. PostgreSQL does not do that when an insert has an explicit id, so the service could get
    // the same id again.
    for (const { name, sequence = "" } of numbered)
      this.statements.push(
        `select setval(${sqlText(sequence)}, greatest(max(${name}), nextval(${sqlText(sequence)}))) from ${table}`,
      );
  }

  /**
   * Gives the recorded id to an existing row of the sample data. Sample data often gets random ids, so the ids in a
   * recording are stale. A new row would lack its related rows: a new currency would have no treasury wallet. `taken`
   * has the ids that requests refer to.
   */
  async #adopt(key: Column, value: string, taken: ReadonlySet<string>): Promise<boolean> {
    const { table, name } = key;
    if (!key.isPrimary || isOfHolders(table) || !/^[\da-f-]{36}$/i.test(value)) return false;
    const children = childrenOf(key, this.#columns);
    const free = `from ${table} where ${name} not in (${[...taken].map((one) => literal(key, one)).join(", ")})`;
    const count = (await this.#database.query(`select 1 from ${table} limit ${taken.size}`)).length;
    let isShared = false;
    for (const child of children) isShared ||= await this.#isShared(child);
    if (!isShared || count < taken.size) return false;
    // Orders by a text column, because a row's name is the same at each start and its id is not.
    const order = this.#columns.find((one) => one.table === table && one !== key && /char|text/.test(one.type)) ?? key;
    const old = `(select ${name} from (select ${name} ${free} order by ${order.name} limit 1) one)`;
    for (const one of [...children, key])
      this.statements.push(`update ${one.table} set ${one.name} = ${literal(one, value)} where ${one.name} = ${old}`);
    this.#adopted.add(value);
    this.hasNewKeys = true;
    return true;
  }

  /** Whether rows of the sample data share a parent, such as a currency. A new parent would lack its related rows. */
  async #isShared({ table, name }: Column): Promise<boolean> {
    return (await this.#database.query(`select 1 from ${table} group by ${name} having count(*) > 1`)).length > 0;
  }
}

/** A value that the column accepts. `number` is the row's position in its table. */
export function usualValue({ name, type, choice }: Column, number: number): string {
  const plain = plainName(name);
  if (choice !== undefined) return choice;
  if (/uuid|char\(3[26]\)/.test(type)) return `${UUID}${50 + number}`;
  if (NUMERIC.test(type))
    return /version|reserved|held|locked|pending|frozen|sold|used/.test(plain) ? "0" : `${number}`;
  if (/currency/.test(plain)) return "USD";
  if (/status|state/.test(plain)) return "ACTIVE";
  return /mail/.test(plain) ? `user${number}@example.com` : `t${number}`;
}

function plentyFor({ type }: Column): number {
  return /tiny/.test(type) ? 100 : /small/.test(type) ? 30_000 : PLENTY;
}

export function fits({ type }: Column, value: string): boolean {
  if (/uuid/.test(type)) return /^[\da-f-]{32,36}$/i.test(value);
  return !NUMERIC.test(type) || /^\d+$/.test(value);
}

function literal({ type }: Column, value: string): string {
  const [, fixed] = BY_TYPE.find(([pattern]) => pattern.test(type)) ?? [];
  if (fixed !== undefined) return fixed;
  if (NUMERIC.test(type) && /^\d+$/.test(value)) return value;
  // If the database has no UUID type, Django stores a UUID as 32 hex digits, and Hibernate stores it as 16 bytes.
  if (type === "binary(16)") return `x${sqlText(value.replaceAll("-", ""))}`;
  return sqlText(type === "char(32)" ? value.replaceAll("-", "") : value);
}
