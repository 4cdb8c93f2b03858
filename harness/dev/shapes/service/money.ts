/** The axis MONEY: how a service stores an amount. */
import type { Axes } from "../axes.ts";
import type { Dialect } from "./dialects.ts";

export interface Money {
  readonly type: string;
  /** The balance of a new account. */
  readonly opening: string;
  of(cents: number): string;
  /** Returns the SQL expression that adds the parameter to the column. */
  plus(column: string): string;
}

const decimal = (cents: number): string => (cents / 100).toFixed(2);

export function moneyOf({ MONEY, STORE }: Axes, dialect: Dialect): Money {
  // Without the cast, MySQL would add a text parameter as a floating-point number.
  const exact = (type: string, of: Money["of"], opening = "0"): Money => ({
    type,
    opening,
    of,
    plus: (column) => `${column} + cast(? as ${STORE === "mysql" ? "decimal(60, 2)" : type})`,
  });
  return {
    integer: exact("bigint", String),
    numeric: exact("decimal(14, 2)", decimal),
    text: { type: "varchar(40)", opening: "0.00", of: decimal, plus: dialect.plusText },
    money: exact("money", decimal),
    // These values exceed the precision of a double, which would round the amounts and hide changes to the balance.
    huge: exact("decimal(50, 0)", (cents) => `${cents}000000000000000001`, `1${"0".repeat(45)}`),
  }[MONEY];
}
