import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { processesByPs, processesOf } from "./process-facts.ts";

test("ps and /proc both show the program of a group, without its waiting shell", { tags: "ps" }, async () => {
  const shell = spawn("sh", ["-c", "sleep 999; true"], { detached: true, stdio: "ignore" });
  await once(shell, "spawn");
  const group = Number(shell.pid);
  onTestFinished(() => void process.kill(-group, "SIGKILL"));
  const sleep = { program: expect.stringMatching(/^\/.*\/sleep$/), args: ["999"], hasChildren: false };
  for (const list of [processesOf, processesByPs]) await expect.poll(() => list(group, "/")).toMatchObject([sleep]);
});
