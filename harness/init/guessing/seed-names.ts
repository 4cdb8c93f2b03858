/**
 * Finds the rows that the fields of a request refer to. For example, `from_account_id` refers to a row of `accounts`.
 */

import { snakeName, thingIn } from "../../http/samples/sample.ts";
import { bare } from "../../service/stores/written-row.ts";
import type { Column } from "./seed-columns.ts";

/** Matches columns with a quantity that requests use up, such as a balance. */
const FUNDS = /balance|stock|inventory|available|quantity|credits|capacity|seats|remaining|limit|^(amount|qty|funds)/;
const NOT_FUNDS = /reserved|held|locked|pending|frozen|sold|used|_id$/;
const SIDE =
  /^(from|to|source|src|destination|dest|dst|target|sender|receiver|recipient|payer|payee|debit|credit)(_|$)/;
const HOLDER = /(^|_)(account|wallet|balance|user|customer)$/;
const IDENTIFIER = /(^|_)(id|uuid|number|no|code|sku|name|username|email)$/;
export const NUMERIC = /^(big|small|tiny|medium)?int(?!erval)|numeric|decimal|real|double|float|number/;

/** `createdAt` and `"Created-At"` become `created_at`. */
export function plainName(name: string): string {
  return snakeName(bare(name));
}

export function isFunds({ name, type }: Column): boolean {
  return NUMERIC.test(type) && FUNDS.test(plainName(name)) && !NOT_FUNDS.test(plainName(name));
}

export function parentOf({ parent }: Column, columns: readonly Column[]): Column | undefined {
  const own = columns.filter(({ table }) => bare(table) === parent?.table);
  return own.find(({ name }) => bare(name) === parent?.name) ?? own.find(({ isPrimary }) => isPrimary);
}

/** Finds the database columns in which the service may look up the value of this request field. */
export function columnsNamedBy(field: string, value: unknown, columns: readonly Column[]): readonly Column[] {
  const whole = plainName(field);
  const name = whole.replace(SIDE, "");
  const stem = name.replace(IDENTIFIER, "");
  if (stem === name && typeof value !== "string" && !SIDE.test(whole)) return [];
  const isCalled = (column: Column, ...names: readonly string[]): boolean => names.includes(plainName(column.name));
  const tables = [...new Set(columns.map(({ table }) => table))];
  const hasFunds = (table: string): boolean => columns.some((one) => one.table === table && isFunds(one));
  const holders = tables.filter((table) => SIDE.test(whole) && isOfHolders(table));
  const [called] = [
    ...tables.filter((table) => thingIn(bare(table)) === stem),
    ...tables.filter((table) => stem !== "" && thingIn(bare(table)).endsWith(`_${stem}`)),
    ...holders.filter(hasFunds),
    ...holders,
  ];
  const own = columns.filter(({ table }) => table === called);
  const [found] = [
    ...columns
      .filter((one) => isCalled(one, whole) && IDENTIFIER.test(whole))
      .flatMap((one) => parentOf(one, columns) ?? []),
    ...own.filter((one) => isCalled(one, name)),
    ...own.filter((one) => isCalled(one, name.slice(stem.length + 1))),
    ...own.filter(({ isPrimary }) => isPrimary),
  ];
  // Also finds tables with funds that use this id, such as the wallet of a user or the stock of a product.
  const funded = columns.filter(
    (one) =>
      isCalled(one, name) &&
      IDENTIFIER.test(name) &&
      name !== "id" &&
      one.table !== found?.table &&
      hasFunds(one.table) &&
      !isOfRequests(one.table, columns),
  );
  return [...(found === undefined ? [] : [found]), ...funded];
}

/** Finds the columns that reference `key`, either by a foreign key or by a name such as `user_id`. */
export function childrenOf(key: Column, columns: readonly Column[]): readonly Column[] {
  const name = `${thingIn(bare(key.table))}_${plainName(key.name)}`;
  return columns.filter((one) => one !== key && (parentOf(one, columns) === key || plainName(one.name) === name));
}

/** Whether each row of the table owns other rows, as in a table of users. */
export function isOfHolders(table: string): boolean {
  return HOLDER.test(thingIn(bare(table)));
}

/**
 * Whether the table records requests, such as transfers or keys. Such a table has amounts and account ids too, but
 * holds no funds.
 */
export function isOfRequests(table: string, columns: readonly Column[]): boolean {
  return (
    columns.some((one) => one.table === table && /idempoten|request_(id|key)/.test(plainName(one.name))) ||
    /(^|_)(transaction|transfer|payment|order|entry|ledger|line|log|event|history|reservation|movement|(order|cart)_item)$/.test(
      thingIn(bare(table)),
    )
  );
}
