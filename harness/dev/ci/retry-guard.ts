/**
 * Limits test retries, so that a retry cannot hide a false positive or a missed defect. Runs before every test file. A
 * failed test is retried only if Idemproof gave no verdict during it, or if the last verdict was inconclusive. Verdicts
 * of child processes count too. A safety test gets no retry, because a leak may be rare.
 * Vitest never retries `beforeAll`.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, beforeEach } from "vitest";
import type { AnnouncedVerdict } from "../../core/verdict-channel.ts";
import { PROJECT } from "../testing/command.ts";
import { isSafetyTest } from "./always.ts";
import { VERDICTS } from "./verdict-log.ts";

declare module "vitest" {
  interface TaskMeta {
    /** Why the test was not retried. */
    refusal?: string;
  }
}

// Fix the seed. With a new seed, the retry of a property test could hide its counterexample.
fc.configureGlobal({ seed: Number(process.env["IDEMPROOF_TEST_SEED"] || 1) });

const preload = `--import=${new URL("./verdict-log.js", import.meta.url).href}`;
const nodeOptions = process.env["NODE_OPTIONS"] ?? "";
if (!nodeOptions.includes(preload)) process.env["NODE_OPTIONS"] = `${nodeOptions} ${preload}`.trim();

let log = "";
beforeAll(() => {
  const directory = mkdtempSync(join(tmpdir(), "idemproof-verdicts-"));
  log = join(directory, "log.ndjson");
  writeFileSync(log, "");
  process.env[VERDICTS] = log;
  return () => rmSync(directory, { recursive: true, force: true });
});

beforeEach(({ task }) => {
  const offset = statSync(log).size;
  const condition = (): boolean => {
    const refusal = isSafetyTest(task.file.name, task.fullTestName)
      ? "it is a safety test"
      : refusalAfter(verdictsFrom(offset), task.concurrent === true);
    if (refusal !== null) task.meta.refusal = refusal;
    return refusal === null;
  };
  // Set the condition on each test, so that it also applies to a test with its own `retry` option.
  const count = typeof task.retry === "object" ? task.retry.count : task.retry;
  Object.assign(task, { retry: { count: Math.min(count ?? 0, 1), condition } });
});

function verdictsFrom(offset: number): readonly AnnouncedVerdict[] {
  const lines = readFileSync(log).subarray(offset).toString().split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as AnnouncedVerdict);
}

/**
 * Returns why the test must not be retried, or null. Concurrent tests share one log, in which the last verdict may
 * belong to another test. So all verdicts count for them.
 */
function refusalAfter(verdicts: readonly AnnouncedVerdict[], isConcurrent: boolean): string | null {
  const accused = verdicts.find(({ name, violated }) => violated.length > 0 && !isKnownBroken(name));
  if (accused) return `${accused.name} was accused by ${accused.violated.join(", ")}`;
  const decided = verdicts.slice(isConcurrent ? 0 : -1).find(({ isInconclusive }) => !isInconclusive);
  return decided ? `the verdict on ${decided.name} was not inconclusive` : null;
}

/** Whether the target is broken on purpose. Every other target counts as correct. */
function isKnownBroken(name: string): boolean {
  return name.startsWith("broken") || existsSync(join(PROJECT, "targets", "zoo", name, "violates.json"));
}
