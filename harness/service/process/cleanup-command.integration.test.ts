import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import type { CleanupCommand } from "./cleanup-command.ts";
import { ownEnvironment, Reaper } from "./reaper.ts";

let folder = "";
let place = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-cleanup-"));
});
beforeEach(async () => {
  place = await mkdtemp(join(folder, "test-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

function cleanup(script: string): CleanupCommand {
  const log = join(place, "left-behind.log");
  return { file: "/bin/sh", args: ["-c", script], env: ownEnvironment(), log, otherwise: "a thing; take it away" };
}

function written(name: string): Promise<string> {
  return readFile(join(place, name), "utf8").catch(() => "");
}

async function startSleeping(reaper: Reaper): Promise<number> {
  const { pid } = await reaper.start({
    file: "sleep",
    args: ["1000"],
    env: ownEnvironment(),
    directory: "/",
    log: join(place, "sleep.log"),
    secrets: [],
    stopSignal: "SIGTERM",
  });
  return pid;
}

test("a cleanup runs when the processes have ended and the directories still exist", async () => {
  const reaper = new Reaper();
  const directory = await reaper.makeDirectory("idemproof-tested-");
  const pid = await startSleeping(reaper);
  await reaper.runAtEnd(
    cleanup(`if kill -0 ${pid} 2>/dev/null; then echo early; else ls -d ${directory}; fi > ${place}/out`),
  );
  expect(await written("out")).toBe("");
  await reaper[Symbol.asyncDispose]();
  expect(await written("out")).toBe(`${directory}\n`);
  expect(await written("left-behind.log")).toBe("");
});

test("a cleanup that fails is in the log, with the last line that it wrote", async () => {
  const reaper = new Reaper();
  await reaper.runAtEnd(cleanup("echo first >&2; echo the server is gone >&2; exit 1"));
  await reaper.runAtEnd(cleanup("exit 0"));
  await reaper[Symbol.asyncDispose]();
  expect(await written("left-behind.log")).toBe("a thing; take it away (the server is gone)\n");
});

test("the harness cleans up for a keeper that was killed", { tags: "ps" }, async () => {
  const reaper = new Reaper();
  await reaper.runAtEnd(cleanup(`echo done > ${place}/out`));
  const pid = await startSleeping(reaper);
  process.kill(Number(execFileSync("ps", ["-o", "ppid=", "-p", String(pid)]).toString()), "SIGKILL");
  await expect.poll(() => written("out")).toBe("done\n");
  await reaper[Symbol.asyncDispose]();
});
