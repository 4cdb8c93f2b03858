/** Target files, histories, reports, and scripts from the first release (format 1) must still work. */
import { readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { recordedViolation } from "../api/failures/recorded-violation.ts";
import { runProcess } from "../dev/testing/command.ts";
import { FIXTURES, verdictsIn } from "../dev/testing/released-files.ts";
import { benchSchema } from "../load/bench/report/bench-report.ts";
import type { Report } from "../report/report.ts";
import { format1Report } from "../report/upgrade/report.ts";
import { readTarget } from "../target-file/target-file.ts";

const KEPT = join(FIXTURES, "format-1");

function jsonIn(...path: readonly string[]): unknown {
  return JSON.parse(readFileSync(join(KEPT, ...path), "utf8"));
}

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-first-release-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test.each([
  ["a passing run", "pass", "history.ndjson"],
  ["a failing run", "fail", "history.ndjson"],
  ["a bench", "bench", "history.ndjson.gz"],
])("the history of %s gets the verdicts of the first release again", async (_, folder, name) => {
  const bytes = readFileSync(join(KEPT, folder, name));
  await writeFile(join(directory, "history"), name.endsWith(".gz") ? gunzipSync(bytes) : bytes);
  const main = join(import.meta.dirname, "main.js");
  const script = `cat history | '${process.execPath}' '${main}' check /dev/stdin --json`;
  const { stdout, stderr } = await runProcess("/bin/sh", ["-c", script], { directory });
  expect(stdout, stderr).not.toBe("");
  const before = format1Report.parse(jsonIn(folder, "report.json"));
  const ids = new Set(before.invariants.map(({ id }) => id));
  expect(verdictsIn(JSON.parse(stdout) as Report, ids)).toEqual(verdictsIn(before, ids));
});

test("the bench report of the first release is read", () => {
  expect(benchSchema.safeParse(jsonIn("bench", "bench.json")).error).toBeUndefined();
});

test("for a report of the first release, a target file with another hash needs a new run", async () => {
  const report = jsonIn("fail", "report.json") as Report;
  const source = { kind: "file", path: join(KEPT, "targets", "reference.yaml") };
  const path = join(directory, "changed.json");
  await writeFile(path, JSON.stringify({ ...report, recipe: { ...report.recipe, source } }));
  await expect(recordedViolation(path, "at-most-one-effect.1", {})).rejects.toThrow(
    "reference.yaml has changed since the run, or idemproof 0.1.0 read it differently. This failure needs a new run",
  );
});

describe("a target file of the first release means what it meant:", () => {
  const names = readdirSync(join(KEPT, "targets")).filter((name) => name.endsWith(".yaml"));
  test.each(names)("%s", async (name) => {
    const { file, contract } = await readTarget(join(KEPT, "targets", name));
    const before = jsonIn("targets", name.replace(".yaml", ".json")) as {
      file: object;
      contract: { levels: Record<string, string> };
    };
    // Keys that came later are allowed. The description of a contract is not a promise, so it may change.
    const description = { title: expect.any(String), source: expect.any(String), asOf: expect.any(String) };
    // `strict` no longer includes this rule, because it failed correct services. A file must ask for it explicitly.
    const { "no-blind-reexecution": _, ...inherited } = before.contract.levels;
    const levels = { ...inherited, ...file.contract.levels };
    expect({ file, contract }).toMatchObject({ ...before, contract: { ...before.contract, ...description, levels } });
  });
});
