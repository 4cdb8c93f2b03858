import { expect, test } from "vitest";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { isJobApart } from "./apart-jobs.ts";

function step(name: string, isLate = false): ObservedStep {
  const [verb, table = ""] = name.split(" ");
  const at = { kind: verb === "select" ? "read" : "write", place: table, statement: { name, nth: 1 }, isLate };
  return { at, tables: [table], isDurable: false } as ObservedStep;
}

test.each([
  [["update outbox"], ["insert orders", "insert outbox"], true],
  [["update outbox"], ["select outbox"], false],
  [["update outbox", "update wallets"], ["select wallets"], false],
  [["update outbox", "select orders"], ["insert orders"], false],
  [["update outbox"], ["select *"], false],
  [["update outbox"], [], false],
  [["update mails"], ["insert orders"], false],
])("a job with %j may run beside a request with %j: %s", (job, later, isApart) => {
  const request = { steps: [step("insert outbox"), ...job.map((one) => step(one, true))] };
  expect(isJobApart(request, [{ steps: later.map((one) => step(one)) }], (table) => table === "outbox")).toBe(isApart);
});
