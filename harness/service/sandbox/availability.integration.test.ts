import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { asLogin } from "../../model/target/tokens.ts";
import { Reaper } from "../process/reaper.ts";
import { provedSandbox, sandboxProblem } from "./availability.ts";

test("the sandbox is found while a slow request holds back all logs", { tags: "linux" }, async () => {
  await using reaper = new Reaper();
  expect(await asLogin(() => provedSandbox(reaper, "/"))).toMatchObject({ gaps: [] });
});

test("an environment that lacks the sandbox of an earlier one does not start", { tags: "linux" }, async () => {
  expect(await sandboxProblem()).toBeNull();
  vi.stubEnv("NODE_OPTIONS", `--import ${join(import.meta.dirname, "../../dev/testing/without-sandbox.js")}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(sandboxProblem()).rejects.toThrow("the sandbox worked before, and failed its check now");
});
