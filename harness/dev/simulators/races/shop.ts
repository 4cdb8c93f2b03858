/** Sample requests to a simulated shop. Tests of the race planner combine them into recordings. */
import { idIn, type Script, script } from "./scripted-service.ts";

/** Builds a handler that reads the row of a table, and then changes it. */
export const edit = (table: string) => `select ${table}, update ${table}, commit ${table}`;
export const move = (table: string, from: string, to: string) =>
  `need ${table} ${from}, update ${table} ${to}, commit ${table}`;

export const signUp = (name = "ann") =>
  script("signup", "insert users, commit users", { body: { email: `${name}@example.test` } });
export const order = (user = 1) => script("order", "insert orders, commit orders", { user });
export const onOrder = (name: string, does: string, nth = 1, more: Partial<Script> = {}) =>
  script(`orders/${idIn("orders", nth)}/${name}`, `own orders, ${does}`, { user: 1, ...more });

export const ORDERED = [signUp(), order()];
export const PAY = onOrder("pay", move("orders", "new", "paid"));
export const CHARGE = script("charge", "select a, call bank, update a charged, commit a");
export const hook = (more: Partial<Script> = {}, does = "update a paid, commit a") =>
  script("hook", does, { onceBy: "event", body: { charge: idIn("bank") }, ...more });
