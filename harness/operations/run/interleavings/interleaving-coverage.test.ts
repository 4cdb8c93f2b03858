import { expect, test } from "vitest";
import { interleavingRemarks } from "../../../report/remarks/interleaving-remarks.ts";
import { EMPTY_CATALOGUE } from "../../../service/store-proxy/catalogue.ts";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { InterleavingCoverage } from "./interleaving-coverage.ts";
import type { Scheduled, TimedStep } from "./scheduler.ts";

function after(...sql: readonly string[]): InterleavingCoverage {
  const links = [{ table: "inbox", use: "writes", other: "*" }] as const;
  const coverage = new InterleavingCoverage(() => ({ ...EMPTY_CATALOGUE, links, functions: ["claim"] }));
  const steps = sql.map((text) => ({ statement: readStatement(text), database: "postgres" }) as TimedStep);
  coverage.add({ steps, isCutShort: false } as unknown as Scheduled, 2_000);
  return coverage;
}

test("a floor that is not finished names a budget that grows with what is left", () => {
  expect(after("select * from keys").belowFloor(0, "explore")).toBeNull();
  expect(after("select * from keys").belowFloor(10, "explore")).toMatch(/10 interleavings .* explore --budget 80s$/);
  expect(after("select * from keys").belowFloor(20, "explore")).toMatch(/--budget 140s$/);
});

test("a target whose statements bypass the proxy is below the floor", () => {
  expect(after().belowFloor(0, "--budget")).toContain("no statement reached the store proxy");
});

test("functions and triggers of the application make the coverage partial, and built-in functions do not", () => {
  const { gaps } = after("select claim($1), pg_notify($1, $2)", "insert into inbox values ($1)");
  expect(interleavingRemarks({ orders: [{ gaps }, { gaps }] })).toEqual([
    {
      kind: "partial",
      text: "not all interleavings ran: no switch inside the function claim; no switch inside what a write to inbox triggers",
    },
  ]);
});
