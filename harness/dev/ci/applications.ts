/**
 * `npm run test:applications`: runs the targets in `targets/applications/`, and compares each verdict and its causes
 * with `expected.json`. The arguments choose applications by their folders, or single target files such as `restate/naive.yaml`.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { exitCodeOf } from "../../core/exit.ts";
import type { Report } from "../../report/report.ts";
import { recordResult } from "./results.ts";

interface Result {
  readonly verdict: string;
  /** Each cause is written as its harm and its repair, separated by a space. */
  readonly causes: readonly string[];
  /**
   * Real causes that a run may or may not report, depending on the machine's speed. A quick run stops a failed group
   * early, and has limited time to minimise failures.
   */
  readonly sometimes?: readonly string[];
}

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
const FOLDER = join("targets", "applications");

const expected = JSON.parse(readFileSync(join(FOLDER, "expected.json"), "utf8")) as Record<string, Result>;
const known = [...new Set(Object.keys(expected).map(dirname))];
const chosen = process.argv.length > 2 ? process.argv.slice(2) : known;
const unknown = chosen.find((name) => !known.includes(name) && !Object.hasOwn(expected, name));
if (unknown !== undefined) {
  console.error(`found ${unknown}, expected applications out of: ${known.join(" ")}`);
  process.exit(2);
}

const files = Object.entries(expected).filter(([file]) => chosen.includes(file) || chosen.includes(dirname(file)));
const passed = files.filter(([file, result]) => isRight(file, result)).length;
process.stdout.write(`applications: ${passed} passed, ${files.length - passed} failed\n`);
if (passed < files.length) process.exitCode = 1;

function isRight(file: string, right: Result): boolean {
  const from = performance.now();
  let found = resultOf(file);
  // A stalled machine can make a run inconclusive, so try once more. No other wrong result is retried.
  if (found.verdict === "inconclusive") {
    recordResult("retried", `application ${file}: inconclusive`);
    found = resultOf(file);
  }
  const steady = found.causes.filter((cause) => !right.sometimes?.includes(cause));
  const isSame = inWords({ ...found, causes: steady }) === inWords(right);
  const line = `application ${file}: ${inWords(found)}${isSame ? "" : `, expected ${inWords(right)}`}`;
  process.stdout.write(`${isSame ? "✓" : "✗"} ${line} (${Math.round((performance.now() - from) / 1000)} s)\n`);
  recordResult(isSame ? "passed" : "failed", line);
  return isSame;
}

function resultOf(file: string): Result {
  const reports = join("reports", "latest", "applications", file.replace(/\.yaml$/, ""));
  const args = [MAIN, "run", join(FOLDER, file), "--quick", "--json", "--report-dir", reports];
  const { status, stdout } = spawnSync(process.execPath, args, {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const verdict = (["pass", "fail", "inconclusive"] as const).find((one) => exitCodeOf(one) === status);
  if (verdict === undefined) return { verdict: `exit code ${status}`, causes: [] };
  // A target file with several parts prints one JSON report per part, so split the output.
  const causes = stdout.split(/^(?=\{)/m).flatMap((text) => (JSON.parse(text) as Report).causes ?? []);
  return { verdict, causes: causes.map(({ harm = "promise", repair = "unknown" }) => `${harm} ${repair}`) };
}

function inWords({ verdict, causes }: Result): string {
  return causes.length === 0 ? verdict : `${verdict} (${causes.toSorted().join(", ")})`;
}
