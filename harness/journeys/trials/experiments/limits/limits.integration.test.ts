// @module-tag toxiproxy

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { studioTarget } from "../../../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../../dev/testing/limits-server.js");
const rules = {
  "each ticket takes a seat": "select id from shows where size - free <> (select count(*) from tickets)",
};
/** The amount that each route's requests send. These routes race against a second customer, or against each other. */
const OF_PAIRS = { licences: 0, calls: 0, loans: 0.35, debits: 3, sales: 2, trips: 70, meals: 9, seats: 0, exports: 0 };
const OF_SERIES = { projects: 0, payouts: 20 };

async function run(FIXED: string, amounts: Record<string, number>, only: string) {
  const smoke = `const post = (path, body, headers) =>
    fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } });
  const authorization = "Bearer " + (await (await post("/signup", { email: "ann@example.com" })).json()).token;
  for (const [name, amount] of ${JSON.stringify(Object.entries(amounts))})
    await post("/" + name, amount ? { amount } : name === "invites" ? { guest: "carol" } : {}, { authorization, "idempotency-key": crypto.randomUUID() });`;
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", FIXED };
  const start = { command: `exec node ${JSON.stringify(SERVER)}`, env, ready: "GET /" };
  const target = JSON.stringify({ name: "limits", start, rules, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "smoke.mjs": smoke, "target.yaml": target });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", "--no-minimise", "--only", only], {
    directory,
  });
  const report: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
  const candidates = (report.routes ?? [])
    .flatMap(({ cells = [] }) => cells.filter(({ situation }) => situation === "races"))
    .flatMap((cell) => cell.candidates ?? []);
  const idsOf = (wanted: string) => candidates.flatMap(({ id, state }) => (state === wanted ? id : [])).join("\n");
  return {
    code,
    output: stdout + stderr,
    directory,
    idsOf,
    violations: report.invariants.flatMap((one) => one.violations),
  };
}

const STATES_OF_PAIRS = [
  "teams.used set to 729",
  "meters.calls set to 999",
  "the amount 832.3",
  "added to the sum of entries.amount",
  "goods.stock set to 2",
  "added to the sum of trips.cost",
  "halls.size set to 1",
  "749 added to the sum of days.exports",
];
const STATES_OF_SERIES = ["99 more rows in projects", "364 more rows in payouts"];

test("two rivals get past a distant limit of each shape", async () => {
  const { output, idsOf } = await run("", OF_PAIRS, "distinct-keys-at-once");
  for (const state of STATES_OF_PAIRS) expect(idsOf("failed"), output).toContain(state);
});

test("those limits hold under a lock, and edits cause no false alarm", async () => {
  const { code, output, idsOf } = await run(
    "1",
    { ...OF_PAIRS, tickets: 0, units: 0, stages: 0 },
    "distinct-keys-at-once",
  );
  expect(code, output).toBe(0);
  for (const state of STATES_OF_PAIRS) expect(idsOf("passed"), output).toContain(state);
  expect(idsOf("open")).not.toContain("a limit");
});

test("one customer gets past a count of rows, and past a cap behind a balance, also in a replay", async () => {
  const { output, idsOf, directory, violations } = await run("", OF_SERIES, "race");
  for (const state of STATES_OF_SERIES) expect(idsOf("failed"), output).toContain(state);
  const { id = "" } = violations.find(({ message }) => message.includes("rows in projects")) ?? {};
  const replay = await idemproof(["again", "reports/latest/report.json", id, "--times", "1"], { directory });
  expect(replay.code, replay.stdout + replay.stderr).toBe(1);
});

test("that count and that cap hold under a lock", async () => {
  const { code, output, idsOf } = await run("1", OF_SERIES, "race");
  expect(code, output).toBe(0);
  for (const state of STATES_OF_SERIES) expect(idsOf("passed"), output).toContain(state);
  expect(idsOf("open")).not.toContain("a limit");
});

test.for([
  ["a sum that joins its owners", { uploads: 30 }, "distinct-keys-at-once", "the sum of uploads.bytes"],
  ["a count of unique names", { invites: 0 }, "race", "24 more rows in invites"],
] as const)("%s fails without its lock, and passes with it", async ([, amounts, only, state]) => {
  const [broken, fixed] = [await run("", amounts, only), await run("1", amounts, only)];
  expect(broken.idsOf("failed"), broken.output).toContain(state);
  expect([fixed.code, fixed.idsOf("passed")], fixed.output).toEqual([0, expect.stringContaining(state)]);
});

test.for([
  ["1", 1],
  ["", 0],
] as const)("two objects race for a sum after the steps that each needs (broken: %j)", async ([BROKEN, code]) => {
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify(studioTarget("crates", { BROKEN }, "harbour")),
  });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--only", "race", "--route", "/load"], { directory });
  expect(ran.code, ran.stdout + ran.stderr).toBe(code);
  expect(await readFile(join(directory, "reports/latest/report.json"), "utf8")).toMatch(
    /crates.kilos|rows in crates|the kilos/,
  );
});
