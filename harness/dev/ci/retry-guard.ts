/**
 * Runs before every test file. It refuses to retry a failed test during which a judge accused a correct target, in
 * this process or in a child. Every target counts as correct, unless it is in the zoo or its name begins with `broken`.
 * Tests that run at the same time share their accusations. Vitest never retries what `beforeAll` did.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, beforeEach } from "vitest";
import type { AnnouncedVerdict } from "../../core/verdict-channel.ts";
import { PROJECT } from "../testing/command.ts";
import { ACCUSATIONS } from "./accusation-log.ts";

declare module "vitest" {
  interface TaskMeta {
    /** Why the test was not retried. */
    accusation?: string;
  }
}

// With a new seed, the retry of a property would hide its counterexample.
fc.configureGlobal({ seed: Number(process.env["IDEMPROOF_TEST_SEED"] || 1) });

const preload = `--import=${new URL("./accusation-log.js", import.meta.url).href}`;
const nodeOptions = process.env["NODE_OPTIONS"] ?? "";
if (!nodeOptions.includes(preload)) process.env["NODE_OPTIONS"] = `${nodeOptions} ${preload}`.trim();

let log = "";
beforeAll(() => {
  const directory = mkdtempSync(join(tmpdir(), "idemproof-accusations-"));
  log = join(directory, "log.ndjson");
  writeFileSync(log, "");
  process.env[ACCUSATIONS] = log;
  return () => rmSync(directory, { recursive: true, force: true });
});

beforeEach(({ task }) => {
  const offset = statSync(log).size;
  const condition = (): boolean => {
    const accused = accusationsFrom(offset).find(({ name }) => !isKnownBroken(name));
    if (accused) task.meta.accusation = `${accused.name} was accused by ${accused.violated.join(", ")}`;
    return accused === undefined;
  };
  // Set on each test, so that it also binds a test with its own `retry`.
  const count = typeof task.retry === "object" ? task.retry.count : task.retry;
  Object.assign(task, { retry: { count, condition } });
});

function accusationsFrom(offset: number): readonly AnnouncedVerdict[] {
  const lines = readFileSync(log).subarray(offset).toString().split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as AnnouncedVerdict);
}

function isKnownBroken(name: string): boolean {
  return name.startsWith("broken") || existsSync(join(PROJECT, "targets", "zoo", name, "violates.json"));
}
