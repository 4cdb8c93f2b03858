import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { leftAfter, livingOf, TEST_RUN } from "../../dev/testing/processes.ts";
import { noteTokenNews } from "../../model/target/tokens.ts";
import { LINE_CHARACTERS_MAX, LOG_BYTES_MAX } from "./process-log.ts";
import { type KeptProcess, lastLines, ownEnvironment, Reaper } from "./reaper.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-keeper-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Started {
  readonly process: KeptProcess;
  readonly log: string;
  readonly mark: string;
}

async function shell(reaper: Reaper, script: string, secrets: readonly string[] = []): Promise<Started> {
  const mark = randomUUID();
  const log = join(folder, `${mark}.log`);
  const env = { ...ownEnvironment(), [TEST_RUN]: mark };
  const stopSignal = "SIGTERM";
  const process = await reaper.start({
    file: "/bin/sh",
    args: ["-c", script],
    env,
    directory: "/",
    log,
    secrets,
    stopSignal,
  });
  return { process, log, mark };
}

async function until(isSo: () => Promise<boolean>): Promise<void> {
  for (let tries = 0; tries < 600 && !(await isSo()); tries += 1) await sleep(50);
}

/** An empty directory, for `leftAfter`. */
async function emptyFolder(): Promise<string> {
  return mkdtemp(join(folder, "empty-"));
}

test("a process has an exit code, and a log of both its output streams", async () => {
  await using reaper = new Reaper();
  const { process, log } = await shell(reaper, "echo out; echo err >&2; printf 'no line end'; exit 7");
  expect(await process.exited).toEqual({ code: 7, signal: null });
  expect(process.exit).toEqual({ code: 7, signal: null });
  const lines = (await readFile(log, "utf8")).trimEnd().split("\n");
  expect(lines.sort()).toEqual(["err", "no line end", "out"]);
  expect(await lastLines(log)).toContain("    out");
});

test("a process that cannot be started is an error in words", async () => {
  await using reaper = new Reaper();
  const start = { args: [], env: {}, log: join(folder, "x.log"), secrets: [], stopSignal: "SIGTERM" } as const;
  await expect(reaper.start({ ...start, file: "/no/such/file", directory: "/" })).rejects.toThrow("ENOENT");
  await expect(reaper.start({ ...start, file: "a\0b", directory: "/" })).rejects.toThrow("null bytes");
  // The reaper still works after these errors.
  expect(await (await shell(reaper, "exit 0")).process.exited).toMatchObject({ code: 0 });
});

test.each([
  ["a process that ignores SIGTERM", "trap '' TERM; sleep 1000 & wait; sleep 1000"],
  ["a shell with children", "sleep 1000 & (sleep 1000 & sleep 1000) & wait"],
  ["a daemon in a session of its own", "setsid sleep 1000 >/dev/null 2>&1 & sleep 1000"],
  ["a daemon whose starter has gone", "setsid sh -c 'sleep 1000 & sleep 1000' >/dev/null 2>&1 & exit 0"],
  ["a process that is stopped", "kill -STOP $$; sleep 1000"],
])("%s is gone when the keeper ends", { tags: "linux" }, async (_, script) => {
  const reaper = new Reaper();
  const { mark } = await shell(reaper, script);
  await until(async () => (await livingOf(mark, "/nowhere")).length > 0);
  await sleep(200);
  expect(await livingOf(mark, "/nowhere")).not.toEqual([]);
  await reaper[Symbol.asyncDispose]();
  expect(await leftAfter(0, { mark, directory: await emptyFolder() })).toEqual([]);
});

test("a process that works in the keeper's directory ends too, whatever its environment", {
  tags: "linux",
}, async () => {
  const reaper = new Reaper();
  const directory = await reaper.makeDirectory("idemproof-tested-");
  await shell(reaper, `cd ${directory} && setsid env -i sleep 1000 >/dev/null 2>&1 & sleep 1000`);
  await until(async () => (await livingOf("none", directory)).length > 0);
  await reaper[Symbol.asyncDispose]();
  expect(await livingOf("none", directory)).toEqual([]);
  await expect(stat(directory)).rejects.toThrow("ENOENT");
});

test("a process of another program with the number of one that ended is left alone", {
  tags: "pid-namespace",
}, async () => {
  const script = `
    const { fork, spawn } = require("node:child_process");
    const { writeFileSync } = require("node:fs");
    const keeper = fork(${JSON.stringify(fileURLToPath(new URL("reaper-process.js", import.meta.url)))}, ["marker"]);
    const command = { file: "/bin/true", args: [], env: {}, directory: "/", log: "/dev/null", secrets: [], stopSignal: "SIGTERM" };
    let number = 0;
    keeper.on("message", ({ pid, exited }) => {
      number = pid ?? number;
      if (exited === undefined) return;
      writeFileSync("/proc/sys/kernel/ns_last_pid", String(number - 1));
      const other = spawn("sleep", ["2"], { detached: true, env: {}, cwd: "/" });
      other.on("exit", (code, signal) => console.log(other.pid === number, code, signal));
      keeper.send({ do: "end" });
    });
    keeper.send({ do: "start", id: 1, command });`;
  const { stdout } = await promisify(execFile)("unshare", [
    "--pid",
    "--fork",
    "--mount-proc",
    process.execPath,
    "-e",
    script,
  ]);
  expect(stdout).toBe("true 0 null\n");
});

test("a daemon that keeps the output open does not hide the end of its starter", async () => {
  await using reaper = new Reaper();
  const { process } = await shell(reaper, "sleep 1000 & exit 4");
  expect(await process.exited).toEqual({ code: 4, signal: null });
});

test("the log has what a process writes when it is asked to end", async () => {
  const reaper = new Reaper();
  const { log } = await shell(reaper, "trap 'echo last words; exit 0' TERM; echo ready; while :; do sleep 0.05; done");
  await until(async () => (await readFile(log, "utf8").catch(() => "")).includes("ready"));
  await reaper[Symbol.asyncDispose]();
  expect(await readFile(log, "utf8")).toMatch(/^ready\n(.*\n)?last words\n$/);
});

test("no secret gets into a log, even at the cut of a long line", async () => {
  await using reaper = new Reaper();
  const secret = "alice-secret-token";
  const before = LINE_CHARACTERS_MAX - 3;
  const part = (count: number, letter: string): string => `head -c ${count} /dev/zero | tr '\\0' ${letter}`;
  // The first half of the secret makes the line so long that it is cut.
  const halves = `printf %s ${secret.slice(0, 9)}; sleep 0.3; printf %s ${secret.slice(9)}`;
  const script = `echo "token=${secret}"; ${part(before, "x")}; ${halves}; ${part(200_000, "y")}`;
  const { process, log } = await shell(reaper, script, [secret]);
  await process.exited;
  const text = await readFile(log, "utf8");
  expect(text.replaceAll("\n", "")).not.toContain(secret);
  expect(text.match(/\[redacted\]/g)).toHaveLength(2);
  expect(text.replaceAll(/[^xy]/g, "")).toBe("x".repeat(before) + "y".repeat(200_000));
});

test("a log has a maximum length", async () => {
  await using reaper = new Reaper();
  const { process, log } = await shell(
    reaper,
    `yes 'a line of a log' | head -c ${LOG_BYTES_MAX + 5_000_000}; echo done`,
  );
  await process.exited;
  expect((await stat(log)).size).toBeLessThan(LOG_BYTES_MAX + 100);
  const handle = await readFile(log, "utf8");
  expect(handle.slice(-40)).toContain("[the log was longer and is cut here]\n");
});

test("a keeper that is killed leaves its work to the harness", { tags: "linux" }, async () => {
  const reaper = new Reaper();
  const directory = await reaper.makeDirectory("idemproof-tested-");
  const { mark, process: kept } = await shell(reaper, "trap '' TERM; sleep 1000");
  const [starter] = await parentsOf(mark);
  process.kill(starter ?? 0, "SIGKILL");
  expect(await kept.exited).toEqual({ code: null, signal: "SIGKILL" });
  await expect(reaper.makeDirectory("x-")).rejects.toThrow("the reaper process has ended");
  await reaper[Symbol.asyncDispose]();
  expect(await leftAfter(0, { mark, directory: await emptyFolder() })).toEqual([]);
  await expect(stat(directory)).rejects.toThrow("ENOENT");
});

async function parentsOf(mark: string): Promise<readonly number[]> {
  const living = await livingOf(mark, "/nowhere");
  const all = await Promise.all(
    living.map(async ({ pid }) => /PPid:\t(\d+)/.exec(await readFile(`/proc/${pid}/status`, "utf8"))?.[1]),
  );
  const own = new Set(living.map(({ pid }) => pid));
  return all.map(Number).filter((pid) => !own.has(pid));
}

test("a keeper that is killed while it ends leaves its work to the harness", { tags: "linux" }, async () => {
  const reaper = new Reaper();
  const directory = await reaper.makeDirectory("idemproof-tested-");
  const { process: started, mark } = await shell(reaper, "trap '' TERM; echo ready; while :; do sleep 0.05; done");
  await until(async () => (await lastLines(started.log)).includes("ready"));
  const parent = /^PPid:\t(\d+)$/m.exec(await readFile(`/proc/${started.pid}/status`, "utf8"))?.[1];
  const ended = reaper[Symbol.asyncDispose]();
  await sleep(200);
  process.kill(Number(parent), "SIGKILL");
  await ended;
  expect(await leftAfter(0, { mark, directory: await emptyFolder() })).toEqual([]);
  await expect(stat(directory)).rejects.toThrow("ENOENT");
});

test("a token that a caller gets during the run stays out of the log", async () => {
  await using reaper = new Reaper();
  const token = randomUUID();
  noteTokenNews({ token });
  const { process, log } = await shell(reaper, `echo got ${token}`);
  await process.exited;
  expect(await readFile(log, "utf8")).toBe("got [redacted]\n");
});
