import { mkdtemp, readdir, readFile, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { writeTargetFolder } from "../dev/testing/target-folder.ts";
import { describe, type Outcome } from "../model/target/operation.ts";
import { readTarget } from "../target-file/target-file.ts";
import { Environment } from "./environment.ts";
import { STORES } from "./stores/list.ts";

const SECRET = "sk-of-the-billing-run";

let folder = "";
let environment: Environment;

beforeAll(async () => {
  folder = await writeTargetFolder(await realpath(await mkdtemp(join(tmpdir(), "idemproof-commands-"))), {
    start: {
      command: `exec ${process.execPath} ${join(import.meta.dirname, "../dev/testing/observed-server.js")}`,
      env: { PORT: "${port}", NUMBER: "${replica}", SECRET },
      replicas: 2,
    },
  });
  environment = await Environment.open(await readTarget(folder), {
    stores: STORES,
    stage: "calm",
    usesLinks: false,
    logs: join(folder, "logs"),
    secrets: [SECRET],
    signal: new AbortController().signal,
    onStep: () => undefined,
  });
});
afterAll(async () => {
  await environment[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

function start(command: string, replica = 0) {
  const exchange = environment.target.commands?.exchange(command, replica, 0);
  if (exchange === undefined) throw new Error("the environment runs no commands");
  exchange.release();
  return exchange;
}

async function wordsOf(command: string, replica = 0): Promise<string> {
  const outcome: Outcome = await start(command, replica).outcome;
  return outcome.kind === "responded" ? `${describe(outcome)}: ${outcome.body.text}` : describe(outcome);
}

test("two runs at once have the folder and the variables of their replicas, and each its own output", async () => {
  const both = await Promise.all([0, 1].map((replica) => wordsOf("echo $NUMBER $PWD", replica)));
  expect(both).toEqual([`exit 0: 0 ${folder}`, `exit 0: 1 ${folder}`]);
});

test("a run ends with its exit code, or with the signal that killed it", async () => {
  expect(await wordsOf("echo no table >&2; exit 3")).toBe("exit 3: no table");
  expect(await wordsOf("no-such-program")).toMatch(/^exit 127: .*no-such-program.*not found/);
  expect(await wordsOf("kill -TERM $$")).toBe("killed by SIGTERM");
});

test("one log has the output of all runs, without secrets", async () => {
  expect(await wordsOf("echo the key is $SECRET", 1)).not.toContain(SECRET);
  const log = await readFile(join(folder, "logs", "commands.log"), "utf8");
  expect(log).toMatch(/as replica 1, ended with exit code 0\]\nthe key is /);
  expect(log).not.toContain(SECRET);
  expect((await readdir(join(folder, "logs"))).filter((name) => name.startsWith("command"))).toEqual(["commands.log"]);
});

test("a run that is given up is killed", async () => {
  const running = () => environment.target.commands?.processes ?? [];
  const exchange = start("sleep 600");
  const process = await vi.waitUntil(() => running()[0], { timeout: 30_000 });
  exchange.abort();
  expect(await process.exited).toEqual({ code: null, signal: "SIGKILL" });
});
