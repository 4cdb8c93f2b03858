/** Known-failure files, journeys with contracts, and published schemas must stay compatible with earlier releases. */
import { existsSync, readdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { knownFiles } from "../api/failures/known-reports.ts";
import { readReport } from "../api/reports/report-file.ts";
import { lastRunIn } from "../api/resume/last-run.ts";
import { storedRun } from "../api/stored-run.ts";
import { PROJECT } from "../dev/testing/command.ts";
import { expectedReport, FIXTURES, unpacked } from "../dev/testing/released-files.ts";
import { differencesBetween } from "../dev/verdicts/differences.ts";
import { comparedWith } from "../report/known.ts";
import { runSummaryOf } from "../report/reporters/run-summary.ts";
import { type RunSummary, runSummarySchema } from "../report/run-summary-schema.ts";
import { readTarget } from "../target-file/target-file.ts";

const jsonAt = async (path: string) => JSON.parse(await readFile(path, "utf8"));

describe.each([
  ["e2d76d39", ["defects", "contract"], ["wallet"]],
  ["b8c462a7", ["defects", "contract"], ["wallet"]],
  ["e88784bf", ["defects", "contract", "rivals"], ["wallet"]],
  ["7ec009f5", ["defects", "contract", "rivals"], ["wallet", "states"]],
  ["e3d817d5", ["defects", "contract", "rivals"], ["wallet", "states", "changes", "unchanged", "stopped"]],
  ["914c096d", ["defects", "against", "no-contract"], ["guessed", "responses-only"]],
])("%s", (release, failing, others) => {
  const RUNS = [...others, ...failing];
  const KEPT = join(FIXTURES, release);
  const TARGETS = RUNS.filter((folder) => existsSync(join(KEPT, folder, "target.yaml")));

  test.each(RUNS)("the report in %s is read whole", async (folder) => {
    const path = await unpacked(join(KEPT, folder), "report.json");
    expect(await readReport(path)).toMatchObject(await expectedReport(path));
  });

  test.each(TARGETS)("the target file in %s is read with its snapshot", async (folder) => {
    const { file } = await readTarget(join(KEPT, folder, "target.yaml"));
    expect(file.journeys?.["smoke"]).toHaveProperty("saved");
  });

  test.each(RUNS)("the history in %s gets the results of its release", async (folder) => {
    const before = await readReport(await unpacked(join(KEPT, folder), "report.json"));
    const { report } = await storedRun(await unpacked(join(KEPT, folder), "history.ndjson"));
    expect(report.verdict === "fail").toBe(failing.includes(folder));
    expect(report.attempts).toBe(before.attempts);
    expect(differencesBetween(before, report)).toEqual([]);
  });

  test.each(failing.filter((folder) => TARGETS.includes(folder)))(
    "the known failures in %s are read whole, and still match their run",
    async (folder) => {
      const known = (await knownFiles([], await readTarget(join(KEPT, folder, "target.yaml")))) ?? [];
      expect(known).toMatchObject([{ ...(await jsonAt(join(KEPT, folder, "known.json"))), format: 2 }]);
      const { report } = await storedRun(await unpacked(join(KEPT, folder), "history.ndjson"));
      expect(comparedWith(report, known)).toMatchObject({ result: "pass", new: [], fixed: [] });
    },
  );

  test.each(readdirSync(join(KEPT, "schemas")).map((file) => file.split(".")[0]))(
    "the %s schema keeps each key, type, and value",
    async (kind) => {
      const name = `${kind}.schema.json`;
      const all = promisesOf(await jsonAt(await unpacked(join(KEPT, "schemas"), name)));
      // Format 2 has dropped this key, which had only one value.
      const released = all.filter((promise) => !promise.includes(".digestCovers:"));
      const today = new Set(promisesOf(await jsonAt(join(PROJECT, "harness", name))));
      expect(released.length).toBeGreaterThan(20);
      expect(released.map(inFormat2(kind)).filter((one) => !today.has(one))).toEqual([]);
    },
  );
});

test.each(
  ["7ec009f5", "e3d817d5", "914c096d"].flatMap((release) =>
    readdirSync(join(FIXTURES, release))
      .map((folder) => join(release, folder))
      .filter((folder) => existsSync(join(FIXTURES, folder, "summary.json.gz"))),
  ),
)("the summary in %s keeps its fields, ids, and answers", async (folder) => {
  const kept = join(FIXTURES, folder);
  const before: RunSummary = await jsonAt(await unpacked(kept, "summary.json"));
  expect(runSummarySchema.parse(before)).toEqual(before);
  const { report } = await storedRun(await unpacked(kept, "history.ndjson"));
  const findings = before.findings.map(({ id, state, routes }) => ({ id, state, routes }));
  const questions = before.questions.map(({ answers }) => ({ answers: answers.map(({ line }) => ({ line })) }));
  const { passed, result, since } = before;
  expect(runSummaryOf(report)).toMatchObject({
    format: 1,
    passed,
    result,
    findings,
    questions,
    ...(since && { since }),
  });
});

test("the snapshots of e3d817d5 keep their states and their unreached routes", async () => {
  const journeyIn = async (folder: string) =>
    (await readTarget(join(FIXTURES, "e3d817d5", folder, "target.yaml"))).file.journeys?.["smoke"];
  expect(await journeyIn("states")).toHaveProperty("states.orders.length", 4);
  expect(await journeyIn("changes")).toHaveProperty("unreached", { from: "router", routes: ["DELETE /accounts/:id"] });
});

test.each([
  ["e3d817d5/stopped", ["POST /orders/:id/refund", "POST /orders/:id/charge"]],
  ["914c096d/guessed", ["POST /fees", "POST /tips"]],
])("the progress in %s is read to its end, with the options that --resume takes over", async (folder, names) => {
  const path = await unpacked(join(FIXTURES, folder), "progress.ndjson");
  const last = lastRunIn(dirname(path));
  expect(last).toMatchObject({
    entry: { target: { path: "target.yaml" }, kept: { quick: true, seed: 7 } },
    bytes: (await readFile(path)).length,
  });
  const routes = "routes" in last ? last.routes.earlier.routes : [];
  expect(routes.map(({ name }) => name)).toEqual(names);
});

/** Format 2 has renamed two keys of a report. The summary is still in format 1. */
function inFormat2(kind = ""): (promise: string) => string {
  return (promise) =>
    promise === ".format: 1" && ["report", "load"].includes(kind)
      ? ".format: 2"
      : promise.replace(".formerName:", ".alias:").replace(".olderSnapshot:", ".snapshotWithoutLogs:");
}

interface Schema {
  readonly $ref?: string;
  readonly type?: string | string[];
  readonly const?: unknown;
  readonly enum?: unknown[];
  readonly properties?: Record<string, Schema>;
  readonly definitions?: Record<string, Schema>;
  readonly $defs?: Record<string, Schema>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema | Schema[];
  readonly anyOf?: Schema[];
  readonly oneOf?: Schema[];
  readonly allOf?: Schema[];
}

/** One line for each type and each listed value of each key, such as `.start.command: string`. */
function promisesOf(root: Schema): readonly string[] {
  const linesOf = (schema: Schema, path: string, parents: readonly Schema[]): readonly string[] => {
    if (parents.includes(schema)) return [];
    const { $ref = "", anyOf = [], oneOf = [], allOf = [], items = [], additionalProperties, properties = {} } = schema;
    const inside = (one: Schema, key = "") => linesOf(one, path + key, [...parents, schema]);
    const referred = (root.definitions ?? root.$defs)?.[$ref.split("/").at(-1) ?? ""] ?? [];
    return [
      ...[schema.type ?? [], schema.const ?? [], schema.enum ?? []].flat().map((one) => `${path}: ${one}`),
      ...[referred, anyOf, oneOf, allOf].flat().flatMap((one) => inside(one)),
      ...[items, additionalProperties || []].flat().flatMap((one) => inside(one, ".*")),
      ...Object.entries(properties).flatMap(([key, one]) => inside(one, `.${key}`)),
    ];
  };
  return linesOf(root, "", []);
}
