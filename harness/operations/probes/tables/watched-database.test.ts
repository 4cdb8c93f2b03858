import { expect, test } from "vitest";
import { idIn } from "../../../service/stores/changes/change-log.ts";
import { noteSetupRows } from "./watched-database.ts";

const tables = [{ name: "wallets", columns: {}, primaryKey: ["id"], references: {} }];

test.each([
  ["wallet", "op"],
  ["wallet_id", "op"],
  ["walletId_2", "op"],
  ["user_id", undefined],
])("the step %s ties a row of wallets to %s", (step, owner) => {
  const owners = new Map<string, string | null>();
  noteSetupRows(owners, tables, { reference: "op", values: { [step]: 7 } });
  expect(owners.get(idIn("wallets", "7"))).toBe(owner);
});
