import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { reportSchema } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/key-store-server.js");
const SLOW = { timeout: 200_000 };

async function run(routes: readonly string[], only: string, stores = {}, body: object = { name: "ann" }) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", ...stores };
  const target = {
    name: "key-stores",
    start: { command: `exec node ${SERVER}`, env, ready: "GET /health", replicas: 1 },
    journeys: { smoke: { file: "smoke.journey.yaml", environments: 1 } },
  };
  const steps = routes.map((route) => ({
    request: { method: "POST", path: `/${route}`, headers: { "idempotency-key": randomUUID() }, body },
  }));
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify(target),
    "smoke.journey.yaml": JSON.stringify({ steps }),
  });
  const { stdout } = await idemproof(["run", ".", "--quick", "--json", "--only", only], { directory });
  return { stdout, directory, rows: reportSchema.parse(JSON.parse(stdout)).routes ?? [] };
}

test("a store of only the newest keys fails, or gets no tick if no trial fills it", SLOW, async () => {
  const routes = ["shared", "right", "newest", "prepaid", "roomy", "counted", "once"];
  const { stdout, directory, rows } = await run(routes, "expired-retention");
  expect(rows.map(({ cells }) => cells?.find(({ situation }) => situation === "expiry"))).toMatchObject([
    { state: "pass" },
    { state: "pass" },
    { state: "fail" },
    { state: "fail" },
    { state: "limit", reason: expect.stringContaining("only the newest keys") },
    { state: "limit", reason: expect.stringContaining("only the newest keys") },
    { state: "limit", reason: expect.stringContaining("no trial filled its store") },
  ]);
  expect(stdout).toContain("delete keys by their age");
  expect((await idemproof(["again"], { directory })).stdout).toContain("0 fixed, 2 failed again");
});

test("an empty balance does not hide that a key expires early", SLOW, async () => {
  const { rows, stdout } = await run(["brief"], "expired-retention");
  expect(rows.map(({ cells }) => cells?.find(({ situation }) => situation === "expiry")?.state)).toEqual(["undecided"]);
  expect(stdout).toContain("keys last only 5 min");
});

test("keys that expire together raise a question", { ...SLOW, tags: "redis" }, async () => {
  const { rows, stdout } = await run(["pooled", "renews", "cached"], "expired-retention", { REDIS_URL: "${redis}" });
  const states = rows.map(({ cells }) => cells?.find(({ situation }) => situation === "expiry")?.state);
  expect(states).toEqual(["undecided", "pass", "pass"]);
  expect(stdout).toContain("POST /pooled forgets even a new key when the oldest one ends");
});

test("after an eviction, a retry must get its own payment", { ...SLOW, tags: "redis" }, async () => {
  const { rows } = await run(["reloads", "guesses"], "store-evicts", { REDIS_URL: "${redis}" });
  expect(rows.map(({ result }) => result)).toEqual(["pass", "fail"]);
});

test("after an eviction, another payload must still be refused", { ...SLOW, tags: "redis" }, async () => {
  const stores = { REDIS_URL: "${redis}" };
  const { rows, stdout, directory } = await run(["compares", "forgets"], "store-evicts", stores, { amount: 1999 });
  expect(rows.map(({ result }) => result)).toEqual(["pass", "fail"]);
  expect(stdout).toContain("another payload after an eviction");
  expect((await idemproof(["again"], { directory })).stdout).toContain("1 failed again");
});

test("a table of responses under a hash is a record of keys only if a retry needs its row", SLOW, async () => {
  const { rows, directory } = await run(["hashed", "receipts"], "retry-after-answer");
  expect(rows.map(({ result }) => result)).toEqual(["pass", "fail"]);
  const history = await readFile(join(directory, "reports/latest/history.ndjson"), "utf8");
  expect(history.match(/(?<="keyRecords":)\[.*?\]/g)?.toSorted()).toEqual([
    '["bravo","omega","receipts"]',
    '["bravo","omega"]',
  ]);
});

test("another payload may run only on a route that ignores its key, which then gets no tick", SLOW, async () => {
  const { rows } = await run(["signups", "members"], "each-field-changed");
  expect(
    rows.map(({ result, cells }) => [result, cells?.find(({ situation }) => situation === "payload")]),
  ).toMatchObject([
    ["pass", { state: "limit", reason: expect.stringContaining("ignores its key") }],
    ["fail", { state: "fail" }],
  ]);
});

test("a key that commits with its work must outlast a disconnect", SLOW, async () => {
  const { rows, stdout } = await run(["right", "leaves"], "disconnect-during-call");
  expect(rows.map(({ result }) => result)).toEqual(["pass", "fail"]);
  expect(stdout).toContain("keep the key when its client disconnects");
});

test("a list of responses is a record of keys only if retries read and trim it", {
  ...SLOW,
  tags: "redis",
}, async () => {
  const routes = ["cached", "announces", "objects", "packed", "payouts"];
  const { rows, directory } = await run(routes, "duplicates-at-once", { REDIS_URL: "${redis}" });
  expect(rows.map(({ result }) => result)).toEqual(["pass", "fail", "pass", "pass", "fail"]);
  const history = await readFile(join(directory, "reports/latest/history.ndjson"), "utf8");
  expect(history.match(/(?<="replayed":)\[.*?\]/g)?.toSorted()).toEqual(['["redis:cached"]', '["redis:packed"]']);
});
