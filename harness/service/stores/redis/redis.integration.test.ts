import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createConnection, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { idemproof, type Ran } from "../../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import { accepts, freePort } from "../../network/port.ts";
import { Reaper } from "../../process/reaper.ts";
import { startRedis } from "./redis.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-redis-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const OPTIONS = { secrets: [], signal: new AbortController().signal };

function ask(url: string, command: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = createConnection(Number(new URL(url).port), "127.0.0.1", () => socket.write(`${command}\r\n`));
    socket.setEncoding("utf8").once("data", (text: string) => {
      socket.destroy();
      resolve(text.trim());
    });
    socket.once("error", reject);
  });
}

/** Runs a target that names Redis and prints the URL that it gets. */
async function runWithRedis(name: string, env: Readonly<Record<string, string>>): Promise<Ran & { log: string }> {
  const place = await writeTargetFolder(join(folder, name), {
    start: { command: `echo "redis at $REDIS"; ${misbehaving("none")}`, env: { PORT: "${port}", REDIS: "${redis}" } },
  });
  const ran = await idemproof(
    ["run", place, "--quick", "--only", "missing-key", "--report-dir", join(place, "report")],
    { env },
  );
  const log = await readFile(join(place, "report", "logs", "replica-0.log"), "utf8").catch(() => "");
  return { ...ran, log };
}

test("a Redis on PATH is started for the run, saves nothing, and ends with the run", { tags: "redis" }, async () => {
  const reaper = new Reaper();
  const { url, ended } = await startRedis(reaper, folder, OPTIONS);
  expect(ended()).toBe(null);
  expect(await ask(url, "PING")).toBe("+PONG");
  expect(await ask(url, "CONFIG GET save")).toContain("save");
  await reaper[Symbol.asyncDispose]();
  expect(await accepts(Number(new URL(url).port))).toBe(false);
});

test("a Redis that ends says so", { tags: "redis" }, async () => {
  const reaper = new Reaper();
  const { url, ended } = await startRedis(reaper, folder, OPTIONS);
  // Redis does not respond to this command.
  void ask(url, "SHUTDOWN NOSAVE");
  await expect.poll(ended).toMatch(/^Redis ended with exit code 0 \(its output is in .*\)$/);
  await reaper[Symbol.asyncDispose]();
});

describe.concurrent("a target that names Redis", () => {
  test("gets the URL from the environment", async () => {
    const server = createServer((socket) => socket.on("error", () => undefined).resume());
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    const url = `redis://:pass-word@127.0.0.1:${typeof address === "object" ? address?.port : 0}/2`;
    const { code, log } = await runWithRedis("given", { IDEMPROOF_REDIS_URL: url });
    server.close();
    expect(log).toContain("redis at redis://:[redacted]@127.0.0.1:");
    expect(code).toBe(0);
  });

  test("does not run when no server listens at the URL, and the error has no password", async () => {
    const url = `redis://:pass-word@127.0.0.1:${await freePort()}`;
    const { code, stderr } = await runWithRedis("unreachable", { IDEMPROOF_REDIS_URL: url });
    expect(stderr).toMatch(/idemproof: IDEMPROOF_REDIS_URL: nothing accepts connections at 127\.0\.0\.1:\d+/);
    expect(stderr).not.toContain("pass-word");
    expect(code).toBe(2);
  });

  test("does not run when the URL is invalid", async () => {
    const { code, stderr } = await runWithRedis("nonsense", { IDEMPROOF_REDIS_URL: "localhost" });
    expect(stderr).toContain(
      "idemproof: IDEMPROOF_REDIS_URL: found no Redis URL, expected one such as redis://127.0.0.1:6379",
    );
    expect(code).toBe(2);
  });

  test("is skipped with a clear reason if no Redis is installed", async () => {
    const { code, stderr } = await runWithRedis("absent", { PATH: "" });
    expect(stderr).toContain(
      "idemproof: skipped: the service needs Redis, and none was found: give its URL in IDEMPROOF_REDIS_URL, put redis-server or valkey-server on PATH (Debian: apt-get install redis-server), or pull the image redis:7-alpine for a running Docker engine",
    );
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(code).toBe(3);
  });
});
