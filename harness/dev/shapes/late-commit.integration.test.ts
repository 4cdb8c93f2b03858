import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Axes } from "./axes.ts";
import { runTrial } from "./trial.ts";

// A hard case: the response has no row id, the effect names no request, and the tally process looks like a worker.
const axes = {
  ...{ STORE: "postgres", MECHANISM: "lease", SHAPE: "voucher", SIDE: "none", MONEY: "integer", IDS: "serial" },
  ...{ LINKS: "none", FAILURES: "none", NAMES: "english", NOISE: "none", RESPONSE: "empty", WORKER: "none" },
  SECOND: "none",
  CLUTTER: "none",
  DEFECT: "respond-before-commit",
} as Axes;

test("a commit that follows the response is not taken for a job that may come back", async () => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-late-commit-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const main = join(import.meta.dirname, "..", "..", "cli", "main.js");
  const options = ["--only", "work-killed", "--no-minimise"];
  const { first } = await runTrial({ axes, folder, main, options });
  expect(first).toMatchObject({ verdict: "fail", causes: ["confirm-after-commit"] });
});
