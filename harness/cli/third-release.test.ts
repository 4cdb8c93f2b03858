/** Histories, reports, and shard folders from commit 2ce031bd must still work. */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { storedRun } from "../api/stored-run.ts";
import { idemproof } from "../dev/testing/command.ts";
import { expectedReport, FIXTURES, verdictsIn } from "../dev/testing/released-files.ts";
import { differencesBetween } from "../dev/verdicts/differences.ts";
import { format1Load } from "../load/report/upgrade.ts";
import type { Report } from "../report/report.ts";
import { readTarget } from "../target-file/target-file.ts";

const KEPT = join(FIXTURES, "2ce031bd");
const RUNS = ["tables-warning", "tables-failure", "calls-pass", "calls-failure", "processor", "fuzz"];
const LOAD_WINDOW = "load/windows/000001";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-third-release-"));
  for (const name of (await readdir(KEPT, { recursive: true })).filter((one) => one.endsWith(".gz"))) {
    await mkdir(join(directory, dirname(name)), { recursive: true });
    await writeFile(join(directory, name.slice(0, -".gz".length)), gunzipSync(await readFile(join(KEPT, name))));
  }
});
afterAll(() => rm(directory, { recursive: true, force: true }));

async function jsonIn(...path: readonly string[]): Promise<object> {
  return JSON.parse(await readFile(join(directory, ...path), "utf8"));
}

const VERSION_QUESTION = "open questions: (none) -> tables.count: [accounts.version]";
/**
 * The intended differences. A key with an open question no longer counts as exactly-once, and a column's name no longer
 * answers a question.
 */
const CHANGED: Readonly<Record<string, readonly string[]>> = {
  "tables-warning": ["keys: 6 exactly-once -> 2 exactly-once, 4 undecided"],
  "tables-failure": [VERSION_QUESTION],
  fuzz: [VERSION_QUESTION],
  "calls-failure": ['open questions: (none) -> dependencies: { mail: { required: ["POST /send"] } }'],
};

function expectSameVerdicts(before: Report, after: Report, changed: readonly string[] = []): void {
  const ids = new Set(before.invariants.map(({ id }) => id));
  expect({ ...verdictsIn(after, ids), counts: null }).toEqual({ ...verdictsIn(before, ids), counts: null });
  expect(differencesBetween(before, after)).toEqual(changed);
}

test.each([...RUNS, LOAD_WINDOW, "shards/1", "merged"])("the report in %s is read whole", async (folder) => {
  const path = join(directory, folder, "report.json");
  expect(await readReport(path)).toMatchObject(await expectedReport(path));
});

test.each([...RUNS, LOAD_WINDOW])("the history in %s gets the verdicts of 2ce031bd", async (folder) => {
  const before = await readReport(join(directory, folder, "report.json"));
  const { report } = await storedRun(join(directory, folder, "history.ndjson"));
  expectSameVerdicts(before, report, CHANGED[folder]);
  // An unreadable history line would add a note.
  expect(report.notes).toHaveLength(before.notes.length);
  expect(report.books).toMatchObject(before.books);
  expect(report.watched?.tables).toEqual(expect.arrayContaining(before.watched?.tables ?? []));
  expect(report.watched?.dependencies).toEqual(before.watched?.dependencies);
  expect(report.fuzz).toEqual(before.fuzz);
});

test.each(["load", "load-shards/1", "load-merged"])("the load.json in %s is read whole", async (folder) => {
  const written = await jsonIn(folder, "load.json");
  expect(format1Load.parse(written)).toMatchObject({ ...written, format: 2 });
});

test.each(["tables", "broken-tables", "running"])("the target file %s.yaml is read", async (name) => {
  await expect(readTarget(join(KEPT, "targets", `${name}.yaml`))).resolves.toHaveProperty("file.operations");
});

test("the shards of a run merge to the verdicts of 2ce031bd", async () => {
  const { code, stdout, stderr } = await idemproof(["merge", "shards", "--json"], { directory });
  expect(code, stderr).toBe(1);
  expectSameVerdicts(await readReport(join(directory, "merged", "report.json")), JSON.parse(stdout));
});

test("the shards of a load merge to the result and the figures of 2ce031bd", async () => {
  const { stdout, stderr } = await idemproof(["merge", "load-shards", "--json"], { directory });
  expect(stdout, stderr).not.toBe("");
  const { result, judged, total, violations } = format1Load.parse(await jsonIn("load-merged", "load.json"));
  expect(JSON.parse(stdout)).toMatchObject({ result, judged, total, violations });
});
