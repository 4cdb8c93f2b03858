import { expect, test } from "vitest";
import * as amounts from "./amounts.ts";

const NAMES = ["amount", "quantity", "points", "endpoints", "unitPrice", "money", "currency", "balance", "name"];

test.each([
  [amounts.AMOUNT, ["amount", "quantity", "points"]],
  [amounts.PRICE, ["amount", "unitPrice"]],
  [amounts.MONEY, ["amount", "unitPrice", "money"]],
  [amounts.DECISIVE, ["amount", "quantity", "unitPrice", "money", "currency"]],
  [amounts.FUNDS, ["balance"]],
] as const)("%s matches only %j", (pattern, names) => {
  expect(NAMES.filter((name) => pattern.test(name))).toEqual(names);
});
