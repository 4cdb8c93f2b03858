import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type KeptProcess, lastLines, ownEnvironment, Reaper } from "../process/reaper.ts";
import { poolerHint, startOnFreePort } from "./start-on-free-port.ts";

let logs = "";
let reaper: Reaper;
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), "idemproof-start-"));
  reaper = new Reaper();
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(logs, { recursive: true, force: true });
});

interface Started {
  readonly port: number;
  readonly process: KeptProcess;
}

async function run(name: string, port: number, script: string): Promise<Started> {
  const process = await reaper.start({
    file: globalThis.process.execPath,
    args: ["--eval", script],
    env: { ...ownEnvironment(), PORT: String(port) },
    directory: "/",
    log: join(logs, `${name}.log`),
    secrets: [],
    stopSignal: "SIGTERM",
  });
  return { port, process };
}

const OURS = `require("node:http").createServer((_, answer) => answer.end("ours")).listen(process.env.PORT, "127.0.0.1")`;

async function checkOurs({ port }: Started): Promise<void> {
  const text = await (await fetch(`http://127.0.0.1:${port}`)).text();
  if (text !== "ours") throw new Error(`found ${text}`);
}

const OPTIONS = { name: "the server", readyMs: 60_000, signal: new AbortController().signal };

test("a server whose port another one took first is started again on a port of its own", async () => {
  const others: Server[] = [];
  const server = await startOnFreePort({
    ...OPTIONS,
    start: async (free, tries) => {
      if (tries === 1) {
        const other = createServer((_, response) => response.end("another"));
        await new Promise<void>((resolve) => other.listen(free, "127.0.0.1", resolve));
        others.push(other);
      }
      return run("taken", free, OURS);
    },
    check: checkOurs,
  });
  expect(others).toHaveLength(1);
  await checkOurs(server);
  for (const other of others) other.close();
});

test("a server that finds every port taken is given up after three", async () => {
  const ports: number[] = [];
  const start = async (port: number): Promise<Started> => {
    ports.push(port);
    return run("never", port, "console.log('EADDRINUSE'); process.exit(1)");
  };
  await expect(startOnFreePort({ ...OPTIONS, start, check: checkOurs })).rejects.toMatchObject({
    code: "not-ready",
    message: expect.stringMatching(/^the server ended with exit code 1 before it was ready; its last lines:\n/),
  });
  expect(new Set(ports).size).toBe(3);
});

test("a server that is not ready in time is an error with the last reason and the limit's key", async () => {
  const start = async (port: number): Promise<Started> => {
    const started = await run("late", port, "console.log('busy'); setInterval(() => {}, 1000)");
    await expect.poll(() => lastLines(started.process.log)).toContain("busy");
    return started;
  };
  const check = (): Promise<void> => Promise.reject(new Error("nothing is there"));
  const late = startOnFreePort({ ...OPTIONS, readyMs: 500, readyMsKey: "start.readyMs", start, check });
  await expect(late).rejects.toThrow(
    "the server was not ready within 500 ms (start.readyMs): nothing is there; its last lines:\n    busy",
  );
});

test("a run that is to stop does not wait for a check that hangs", async () => {
  const stop = new AbortController();
  const start = (port: number): Promise<Started> => run("hangs", port, OURS);
  const check = (): Promise<void> => {
    setTimeout(() => stop.abort(new Error("stopped")), 20);
    return new Promise(() => undefined);
  };
  await expect(startOnFreePort({ ...OPTIONS, signal: stop.signal, start, check })).rejects.toThrow("stopped");
});

test("a target that a pooler turned away is told which setting the pooler refuses", () => {
  const log =
    "Error\n    at connect\nerror: unsupported startup parameter: idle_in_transaction_session_timeout\n    at parse";
  expect(poolerHint(log)).toContain("refuses the setting idle_in_transaction_session_timeout");
  expect(poolerHint("error: out of memory")).toBe("");
});

test("a program that prints its usage and ends is not told to stay in the foreground", async () => {
  const start = (port: number): Promise<Started> => run("usage", port, 'console.log("Usage: tool COMMAND")');
  await expect(startOnFreePort({ ...OPTIONS, start, check: checkOurs })).rejects.toThrow(
    "ended with exit code 0 (it printed its usage: check the program and its arguments)",
  );
});
