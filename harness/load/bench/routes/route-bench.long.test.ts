// @module-tag redis
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { benchSchema } from "../report/bench-report.ts";

const TIMEOUT_MS = 400_000;
const SERVER = join(import.meta.dirname, "../../../dev/testing/priced-server.js");
const SMOKE = `
  for (const route of ["orders", "notes", "tips", "gifts"]) {
    const headers = { "content-type": "application/json", "idempotency-key": crypto.randomUUID() };
    const { ok } = await fetch(process.env.IDEMPROOF_URL + "/" + route, { method: "POST", headers, body: '{"item":"book"}' });
    if (!ok) process.exit(1);
  }`;

/** The machine may be busy, so any lateness is allowed. */
async function benchWith(words: string, more: Record<string, string> = {}) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", REDIS_URL: "${redis}", ...more };
  const start = { command: `exec node ${SERVER}`, env, ready: "GET /health" };
  const target = { name: "priced", start, journeys: { smoke: { command: "node smoke.mjs" } } };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target), "smoke.mjs": SMOKE });
  const args = `bench target.yaml --lateness 60s --report-dir out ${words}`.split(" ");
  const { code, stdout, stderr } = await idemproof(args, { directory });
  const read = (name: string) => readFile(join(directory, "out", name), "utf8").catch(() => expect.fail(stderr));
  const report = benchSchema.parse(JSON.parse(await read("bench.json")));
  return { code, stdout, report, page: await read("bench.html") };
}

test("each keyed route gets the price of its key, wherever the key is kept", { timeout: TIMEOUT_MS }, async () => {
  const { stdout, report, page } = await benchWith("--rate 30 --duration 1s");
  const [orders, notes, tips, gifts] = report.targets;
  expect(
    report.targets.map(({ verdict }) => verdict),
    stdout,
  ).toEqual(["pass", "pass", "pass", "pass"]);
  expect(orders?.price).toMatchObject({
    places: ["marks"],
    key: { statements: 2, roundTrips: 2, commits: 2 },
    rest: { statements: 1, commits: 1 },
  });
  expect(orders?.price?.key.micros.low).toBeGreaterThan(30_000);
  expect(orders?.storage?.sizes[0]?.row).toSatisfy((bytes: number) => bytes > 64 && bytes < 150);
  expect(notes?.price).toMatchObject({ places: [], sharedPlaces: ["notes"], key: { statements: 1, commits: 0 } });
  expect(tips?.price).toMatchObject({ places: ["redis"], key: { statements: 2, commits: 0 }, rest: { statements: 1 } });
  expect(tips?.storage?.sizes[0]?.row).toBeGreaterThan(41);
  expect(gifts?.comparedWith).toBe("baseline");
  expect(gifts?.price).toMatchObject({ key: { statements: 4, commits: 0 }, rest: { statements: 3, commits: 1 } });
  expect(gifts?.classes.find((one) => one.class === "baseline")?.costs).toMatchObject({ statements: 3, commits: 1 });
  expect(stdout).toMatch(/^POST \/orders +[\d.]+ +≥ [\d.]+ +2 +2 +2 /m);
  expect(stdout).toContain("the key is in the row of the effect in notes");
  expect(page).toContain('<a href="#target-3">POST /gifts</a>');
});

test("without a rate, a bench stays below the capacity that it measures", { timeout: TIMEOUT_MS }, async () => {
  const { stdout, report } = await benchWith("--route /orders");
  const { withKeys = 0, withoutKeys } = report.targets[0]?.capacity ?? {};
  // Each of the two replicas has ten connections, and a claim holds one for 30 ms.
  expect(withKeys, stdout).toSatisfy((rate: number) => rate > 0 && rate < (2 * 10) / 0.03);
  expect(withoutKeys).toBeNull();
  expect(report.load.rate).toBe(Math.ceil(withKeys / 5));
  expect(stdout).toMatch(
    /^A new key adds at least [\d.]+ ms \([\d,]+ %; 95 % interval .*? ms\), 2 statements, and 2 commits\. .*A replay takes/,
  );
  expect(stdout).toContain("it leaves out the work inside the process");
  expect(report.command).not.toContain("--rate");
});

test("a bench without a rate fails a route that takes effect twice", { timeout: TIMEOUT_MS }, async () => {
  const { code, stdout } = await benchWith("--route /orders", { BROKEN: "1" });
  expect(stdout).toMatch(/^\d+ operations took effect more than once\.\n/);
  expect(code).toBe(1);
});
