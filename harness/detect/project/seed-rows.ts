/** The statements that create a row, after the rows that its foreign keys name. */
import { sqlText } from "../../stores/written-row.ts";
import type { WatchedDatabase } from "../ground-truth/watched-database.ts";
import type { Column } from "./seed-columns.ts";
import { isFunds, isOfHolders, isOfRequests, NUMERIC, parentOf, plainName } from "./seed-names.ts";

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
    if (made.has(value) || earlier !== key) return;
    this.#made.set(table, { key, values: made.add(value) });
    const own = this.#columns.filter((one) => one.table === table && one !== key);
    const existing = await this.#database.query(`select 1 from ${table} where ${key.name} = ${literal(key, value)}`);
    if (existing.length > 0) return;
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
