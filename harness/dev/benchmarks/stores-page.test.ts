import { expect, test } from "vitest";
import { benchesOnRecord, reportOnRecord } from "../testing/reports-on-record.ts";
import { type RunResults, storesPage } from "./stores-page.ts";

const [scenario] = reportOnRecord("pass").scenarios;
const [target] = benchesOnRecord.pass.targets;
if (scenario === undefined || target === undefined) throw new Error("the reports on record are not empty");

const limit = { harm: "twice", says: "", source: "", count: 4, scenario: "store-evicts", message: "" } as const;
const runs = new Map<string, RunResults>([
  [
    "redis-expiry",
    {
      scenarios: [
        { ...scenario, id: "duplicates-at-once", verdict: "pass" },
        { ...scenario, id: "store-evicts", verdict: "pass" },
        { ...scenario, id: "store-restarts", verdict: "fail" },
        { ...scenario, id: "store-fails-over", verdict: "skip" },
      ],
      limits: [{ ...limit, when: "after-eviction" }],
    },
  ],
]);
const bench = { ...benchesOnRecord.pass, targets: [{ ...target, target: "redis-expiry" }] };
const rows = storesPage({ command: "npm run bench:stores", runs, bench })
  .split("\n")
  .filter((line) => line.startsWith("| `redis-expiry`"));

test("the page tells documented harm, broken promises, and what was not checked apart", () => {
  expect(rows[0]).toBe("| `redis-expiry` | kept | – | **twice** | **broken** | – |");
});

test("the page has the interval and the work of a first use, and the size of a record", () => {
  expect(rows[1]).toMatch(/^\| `redis-expiry` \| [+−][\d.]+ \[[+−][\d.]+, [+−][\d.]+\] \|/);
  expect(rows[3]).toMatch(/\| [\d.,]+ [KMG]?i?B \| [\d.,]+ [KMG]iB \| memory of Redis \|$/);
});
