import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

test.each([
  ["a takeover that gets the next free row passes", "coupons", "", "expired-lease", 0, "PASS"],
  ["a stalled request that takes a second row fails", "coupons", "1", "expired-lease", 1, "2 new rows in sales"],
  ["a job that leaves no trace gets a dash", "events", "", "retry-after-answer", 0, "job in outbox may pass"],
  ["a repeat that doubles such a job cannot pass", "events", "1", "retry-after-answer", 3, "a second job to outbox"],
])("%s", { timeout: 200_000 }, async (_, route, isBroken, only, expected, text) => {
  const { name, start } = studioTarget(route, {}, "coupon");
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", ROUTES: route, BROKEN: isBroken };
  const journeys = { smoke: { command: `${start.command} ${route}` } };
  const target = JSON.stringify({ name, start: { ...start, env }, journeys });
  const directory = await temporaryFiles({ "target.yaml": target });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", "--only", only], { directory });
  expect([code, stdout], stdout + stderr).toEqual([expected, expect.stringContaining(text)]);
});

async function runTraceless(store: Readonly<Record<string, string>>) {
  const command = `exec node ${join(import.meta.dirname, "../dev/testing/traceless-server.js")}`;
  const start = { command, env: { PORT: "${port}", ...store }, ready: "GET /health", sandbox: false };
  const target = JSON.stringify({ name: "traceless", start, journeys: { smoke: { command: `${command} test` } } });
  const directory = await temporaryFiles({ "target.yaml": target });
  return idemproof(["run", "target.yaml", "--quick", "--only", "retry-after-answer"], { directory });
}

test("a job in SQLite that leaves no trace gets a dash, and a lock gets none", { timeout: 200_000 }, async () => {
  const { code, stdout, stderr } = await runTraceless({ FILE: "${scratch}/shop.db" });
  expect([code, stdout], stdout + stderr).toEqual([0, expect.stringContaining("job in jobs may pass")]);
  expect(stdout).not.toMatch(/job (in|to) locks/);
});

test("a repeat whose script doubles a job in Redis cannot pass", { tags: "redis", timeout: 200_000 }, async () => {
  const { code, stdout, stderr } = await runTraceless({ REDIS_URL: "${redis}", BROKEN: "1" });
  expect([code, stdout], stdout + stderr).toEqual([3, expect.stringContaining("a second job to redis:jobs")]);
});
