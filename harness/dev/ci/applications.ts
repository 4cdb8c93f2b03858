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
  /** The tables that races damaged. */
  readonly damaged: readonly string[];
}

interface Expectation {
  /** Flags that narrow the run of a large application. */
  readonly flags?: readonly string[];
  readonly verdict: string;
  /** All causes. If it is absent, they are not compared. */
  readonly causes?: readonly string[];
  /** A table that a race must damage. */
  readonly raceDamages?: string;
  /**
   * Real causes that a run may or may not report, depending on the machine's speed. A quick run stops a failed group
   * early, and has limited time to minimise failures.
   */
  readonly sometimes?: readonly string[];
}

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
const FOLDER = join("targets", "applications");

const expected = JSON.parse(readFileSync(join(FOLDER, "expected.json"), "utf8")) as Record<string, Expectation>;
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

function isRight(file: string, right: Expectation): boolean {
  const from = performance.now();
  let found = resultOf(file, right);
  // A stalled machine can make a run inconclusive, so try once more. No other wrong result is retried.
  if (found.verdict === "inconclusive") {
    recordResult("retried", `application ${file}: inconclusive`);
    found = resultOf(file, right);
  }
  const wanted = inWords(right.verdict, right.causes, right.raceDamages);
  // A cause that is in both lists must show once, and may show more often.
  const isNeeded = (cause: string, at: number) => right.causes?.includes(cause) && found.causes.indexOf(cause) === at;
  const steady = found.causes.filter((cause, at) => !right.sometimes?.includes(cause) || isNeeded(cause, at));
  const damage = found.damaged.find((table) => table === right.raceDamages);
  const isSame = inWords(found.verdict, right.causes && steady, damage) === wanted;
  const line = `application ${file}: ${inWords(found.verdict, found.causes, found.damaged.join(", "))}${isSame ? "" : `, expected ${wanted}`}`;
  process.stdout.write(`${isSame ? "✓" : "✗"} ${line} (${Math.round((performance.now() - from) / 1000)} s)\n`);
  recordResult(isSame ? "passed" : "failed", line);
  return isSame;
}

function resultOf(file: string, { flags = [] }: Expectation): Result {
  const reports = join("reports", "latest", "applications", file.replace(/\.yaml$/, ""));
  const args = [MAIN, "run", join(FOLDER, file), "--quick", ...flags, "--json", "--report-dir", reports];
  const { status, stdout } = spawnSync(process.execPath, args, {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const verdict = (["pass", "fail", "inconclusive"] as const).find((one) => exitCodeOf(one) === status);
  if (verdict === undefined) return { verdict: `exit code ${status}`, causes: [], damaged: [] };
  // A target file with several parts prints one JSON report per part, so split the output.
  const parts = stdout.split(/^(?=\{)/m).map((text) => JSON.parse(text) as Report);
  const causes = parts
    .flatMap((part) => part.causes ?? [])
    .map(({ harm = "promise", repair = "unknown" }) => `${harm} ${repair}`);
  const violations = parts.flatMap((part) => part.invariants).flatMap((invariant) => invariant.violations);
  const damaged = violations.flatMap(({ route }) => (route?.disturbance === "race" ? route.places : []));
  return { verdict, causes, damaged: [...new Set(damaged)] };
}

function inWords(verdict: string, causes: readonly string[] = [], damaged = ""): string {
  const result = causes.length === 0 ? verdict : `${verdict} (${causes.toSorted().join(", ")})`;
  return damaged ? `${result} with a race that damages ${damaged}` : result;
}
