import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import type { Report } from "../report/report.ts";

const SERVER = join(import.meta.dirname, "../dev/testing/sqlite-server.js");
const SCENARIOS = ["each-write-refused", "holder-killed", "rolling-restart-under-load"];

async function verdictsOf(
  name: string,
  env: object,
  only: readonly string[],
  more = {},
): Promise<Record<string, string>> {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-sqlite-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = {
    name,
    start: {
      command: `exec "${process.execPath}" "${SERVER}"`,
      env: { PORT: "${port}", FILE: "${scratch}/shop.db", ...env },
      replicas: 1,
      ready: "GET /",
      readyMs: 100_000,
    },
    operations: { order: { request: { method: "POST", path: "/orders", body: { reference: "${operation}" } } } },
    contract: { extends: "neutral" },
    effects: { sql: "select reference as operation from orders", on: "sqlite://${scratch}/shop.db" },
    ...more,
  };
  await writeFile(join(directory, "target.yaml"), JSON.stringify(file));
  const { stdout } = await idemproof(["run", ".", "--quick", "--json", "--only", only.join()], { directory });
  return Object.fromEntries((JSON.parse(stdout) as Report).scenarios.map(({ id, verdict }) => [id, verdict]));
}

test("one replica on SQLite gets refused writes, kills, and restarts", async () => {
  expect(await verdictsOf("shop", {}, SCENARIOS)).toEqual(Object.fromEntries(SCENARIOS.map((id) => [id, "pass"])));
});

test("a refused write and a kill each show that SQLite commits the effect before the key", async () => {
  expect(await verdictsOf("broken-shop", { BROKEN: 1 }, SCENARIOS.slice(0, 2))).toEqual({
    "each-write-refused": "fail",
    "holder-killed": "fail",
  });
});

test.each([
  ["pass", {}],
  ["fail", { SWALLOWS: 1 }],
])("the handler of a group gets refused writes in SQLite, and its verdict is %s", async (verdict, env) => {
  const event = { webhook: "POST /orders", id: { header: "idempotency-key" }, body: { reference: "${operation}" } };
  const page = { request: { method: "GET", path: "/?order=${operation}" } };
  const more = { operations: { page }, deliveries: { event }, related: { order: { same: ["page", "event"] } } };
  expect(await verdictsOf("hook", env, ["same-fact"], more)).toEqual({ "same-fact": verdict });
});
