import { spawn } from "node:child_process";
import { once } from "node:events";
import { access, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { idemproof, PROJECT, runProcess } from "../dev/testing/command.ts";

test("a failure shows its trace, and `again --keep` prints lines that make it happen again", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-debug-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const refused = await idemproof(["again", "--keep"], { directory });
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("found no open failure") });

  const run = ["run", "provider-key-per-attempt", "--quick", "--seed", "7", "--only", "fault-after-call"];
  const found = await idemproof(run, { directory, env: { IDEMPROOF_NO_MINIMISE: "" } });
  expect(found.stdout).toMatch(/^ +\d+ +A1 +insert into /m);
  expect(found.stdout).toMatch(/^ +✗ +\d+ +A\d+ +call to .*\n +\^ a second (charge|refund)/m);
  expect(found.stdout).not.toContain("curl");

  const [, words = ""] = /^ +debug .* (again .*)$/m.exec(found.stdout) ?? [];
  const main = join(PROJECT, "dist", "harness", "cli", "main.js");
  const kept = spawn(process.execPath, [main, ...words.split(" ")], {
    cwd: directory,
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void kept.kill());
  let text = "";
  kept.stdout.setEncoding("utf8").on("data", (piece: string) => {
    text += piece;
  });
  await vi.waitUntil(() => text.includes(`kill ${kept.pid}`), { timeout: 100_000 });
  const script = text.match(/^(\. |curl |sleep |wait).*/gm)?.join("\n") ?? "";
  // Retry, because the key may stay claimed until its lease expires.
  const send = async () => (await runProcess("sh", ["-c", script], {})).stdout;
  await vi.waitUntil(async () => (await send()).includes(" 201 "), { timeout: 60_000, interval: 500 });
  await vi.waitFor(() => expect(text).toMatch(/^call to .*: executed$/m), 30_000);
  kept.kill("SIGUSR2");
  await vi.waitFor(() => expect(text).toMatch(/^playing\n.*^POST .*: 201 .*^played$/ms), { timeout: 60_000 });
  expect(text).not.toContain("Bearer");

  kept.kill("SIGINT");
  expect(await once(kept, "exit")).toEqual([0, null]);
  await expect(access(/^\. (.+)/m.exec(text)?.[1] ?? ".")).rejects.toThrow("ENOENT");
}, 240_000);
