/** The statements that create a row, after the rows that its foreign keys name. */

import type { WatchedDatabase } from "../../detect/ground-truth/watched-database.ts";
import { sqlText } from "../../stores/written-row.ts";
import type { Column } from "./seed-columns.ts";
import { childrenOf, isFunds, isOfHolders, isOfRequests, NUMERIC, parentOf, plainName } from "./seed-names.ts";

/** Enough for every operation of a run, and little enough for `numeric(10, 2)`. */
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
  /** The statements change keys, so foreign keys must not be checked between them. */
  hasNewKeys = false;
  readonly #adopted = new Set<string>();
  readonly #columns: readonly Column[];
  readonly #database: WatchedDatabase;
  /** For each table, the column that names its rows, and the values that have a row by now. */
  readonly #made = new Map<string, { readonly key: Column; readonly values: Set<string> }>();

  constructor(columns: readonly Column[], database: WatchedDatabase) {
    this.#columns = columns;
    this.#database = database;
  }

  /** Sample data has funds for a few requests, and a run sends hundreds. */
  async topUp(): Promise<void> {
    for (const column of this.#columns.filter((one) => isFunds(one) && !isOfRequests(one.table, this.#columns))) {
      const [{ table, name }, plenty] = [column, plentyFor(column)];
      const low = `where ${name} >= 0 and ${name} < ${plenty / 10}`;
      if ((await this.#database.query(`select 1 from ${table} ${low} limit 1`)).length > 0)
        this.statements.push(`update ${table} set ${name} = ${plenty} ${low}`);
    }
  }

  /** `fields`: the values of the request by their plain names, such as its currency. */
  async add(key: Column, value: string, fields: ReadonlyMap<string, string>): Promise<void> {
    const { table } = key;
    const { key: earlier, values: made } = this.#made.get(table) ?? { key, values: new Set<string>() };
    if (made.has(value) || this.#adopted.has(value) || earlier !== key) return;
    this.#made.set(table, { key, values: made.add(value) });
    const own = this.#columns.filter((one) => one.table === table && one !== key);
    const existing = await this.#database.query(`select 1 from ${table} where ${key.name} = ${literal(key, value)}`);
    if (existing.length > 0 || (await this.#adopt(key, value, made))) return;
    // A table with one number, such as `energy`, may call its funds by any name.
    const numbers = own.filter(
      (one) => one.isRequired && NUMERIC.test(one.type) && !/id$|version|price|cents/i.test(plainName(one.name)),
    );
    const funds = own.some(isFunds) ? own.filter(isFunds) : numbers;
    const cells = new Map([[key, value]]);
    for (const column of own) {
      const name = plainName(column.name);
      // Any other column may be unique.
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
        // The sample data may get other ids at each start.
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
    // PostgreSQL does not advance a sequence for a given value, so the service's next insert could get the same one.
    for (const { name, sequence = "" } of numbered)
      this.statements.push(
        `select setval(${sqlText(sequence)}, greatest(max(${name}), nextval(${sqlText(sequence)}))) from ${table}`,
      );
  }

  /**
   * Sample data often gets random ids, so those of a recording are stale. A new currency would lack the rows that belong to
   * it, such as the treasury's wallet. So one of the sample data gets the recorded id. `taken`: the ids that requests name.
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
    // Its name, unlike its id, is the same at each start.
    const order = this.#columns.find((one) => one.table === table && one !== key && /char|text/.test(one.type)) ?? key;
    const old = `(select ${name} from (select ${name} ${free} order by ${order.name} limit 1) one)`;
    for (const one of [...children, key])
      this.statements.push(`update ${one.table} set ${one.name} = ${literal(one, value)} where ${one.name} = ${old}`);
    this.#adopted.add(value);
    this.hasNewKeys = true;
    return true;
  }

  /** Rows of the sample data share a parent, such as a currency. A new one would lack the rows that belong to it. */
  async #isShared({ table, name }: Column): Promise<boolean> {
    return (await this.#database.query(`select 1 from ${table} group by ${name} having count(*) > 1`)).length > 0;
  }
}

/** A value that the column accepts. `number`: of the row in its table. */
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
  // Without a type for UUIDs, Django stores 32 digits, and Hibernate 16 bytes.
  if (type === "binary(16)") return `x${sqlText(value.replaceAll("-", ""))}`;
  return sqlText(type === "char(32)" ? value.replaceAll("-", "") : value);
}
