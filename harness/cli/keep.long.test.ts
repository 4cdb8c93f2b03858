import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { accepts } from "../service/network/port.ts";
import { PostgresSession } from "../service/stores/postgres/session.ts";

let directory = "";
const CHOSEN = ["--keep", "--quick", "--rounds", "1", "--seed", "7", "--only", "duplicates-at-once"];

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-keep-"));
});

afterAll(() => rm(directory, { recursive: true, force: true }));

test("--keep leaves the databases and replicas of a failed run running until Ctrl-C, and the verdict decides", async () => {
  const main = join(PROJECT, "dist", "harness", "cli", "main.js");
  const args = [main, "run", "check-then-act", ...CHOSEN, "--report-dir", join(directory, "failed")];
  const running = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
  let text = "";
  running.stderr.setEncoding("utf8").on("data", (piece: string) => {
    text += piece;
  });
  await vi.waitUntil(() => text.includes(`kill ${running.pid}`), { timeout: 100_000 });
  const replica = Number(/replica 0 +http:\/\/127\.0\.0\.1:(\d+)/.exec(text)?.[1]);
  const database = /psql (\S+)/.exec(text)?.[1] ?? "";
  expect(await accepts(replica)).toBe(true);
  {
    await using session = await PostgresSession.open(database);
    const twice = "select from ledger group by reference having count(*) > 1";
    expect((await session.query(twice)).rowCount).toBeGreaterThan(0);
  }
  running.kill("SIGINT");
  expect(await once(running, "exit")).toEqual([1, null]);
  expect(await accepts(replica)).toBe(false);
  expect(await accepts(Number(new URL(database).port))).toBe(false);
});

test("--keep ends everything after a run that passes", async () => {
  const { code, stderr } = await idemproof(["run", "reference", ...CHOSEN, "--report-dir", join(directory, "passed")]);
  expect(stderr).not.toContain("Still running");
  expect(code).toBe(0);
});
