import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Axes } from "./axes.ts";
import { runTrial } from "./trial.ts";

// Idemproof cannot see SQLite's transactions, so it cannot link a change of the balance to its operation.
const axes = {
  ...{ STORE: "sqlite", MECHANISM: "unique", SHAPE: "balance", SIDE: "none", MONEY: "integer", IDS: "serial" },
  ...{ LINKS: "none", FAILURES: "none", NAMES: "english", NOISE: "none", RESPONSE: "echo", WORKER: "none" },
  SECOND: "none",
  CLUTTER: "none",
  DEFECT: "none",
} as Axes;

test("the requests from which a run learns the writes to refuse count for no other operation", async () => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-sqlite-balance-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const main = join(import.meta.dirname, "..", "..", "cli", "main.js");
  const { first } = await runTrial({ axes, folder, main, options: [] });
  expect(first.verdict).toBe("pass");
});
