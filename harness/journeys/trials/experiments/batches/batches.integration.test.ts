// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { studioTarget } from "../../../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import { BATCH_TRIALS } from "../../../../model/run/batch.ts";
import type { Report } from "../../../../report/report.ts";

const LIMIT = { timeout: 400_000 };
const BATCHES = ["nested", "keyed", "signed", "bills"];

async function run(names: readonly string[], env = {}) {
  const target = studioTarget(names.join(), { BATCH_PHRASE: "only-for-this-test", ...env }, "batch");
  // Each delivery to this route stores a row about itself.
  const journeys = { smoke: { ...target.journeys.smoke, environments: 1, routes: { "POST /nested": "allowed" } } };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify({ ...target, journeys }) });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", "--only", "equal-spellings"], {
    directory,
  });
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  return { code: ran.code, output: ran.stdout + ran.stderr, routes };
}

test("a batch that doubles or loses an item fails in each form", LIMIT, async () => {
  const { output } = await run(BATCHES, { BROKEN: "1" });
  expect(output).toMatch(/POST \/nested: .*an item that two batches share took effect again/);
  expect(output).toMatch(/POST \/keyed: .*an item that a batch lists twice took effect again/);
  expect(output).toMatch(/POST \/signed: .*a batch with a known item lost the work of its new item/);
  expect(output).toMatch(/POST \/bills: .*an item that a batch lists twice took effect again/);
  expect(output).toContain("decide for each item of a batch whether it is new");
});

test("correct batches pass, and the lines of an order, a cart, or a PUT may come twice", LIMIT, async () => {
  const { code, output, routes } = await run([...BATCHES, "orders", "hashed", "cart", "list"]);
  expect(code, output).toBe(0);
  const tried = routes.filter(({ trials }) => trials?.some(({ name }) => name === BATCH_TRIALS.twice));
  expect(tried.map(({ route }) => route)).toEqual(BATCHES.map((name) => `POST /${name}`));
});
