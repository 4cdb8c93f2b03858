import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { reportSchema } from "../../report/report.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-stutter-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const SUITE = `
  const count = async () => Number(await (await fetch(process.env.API_URL + "/count")).text());
  const post = (key) => fetch(process.env.API_URL + "/orders", { method: "POST", headers: { "idempotency-key": key }, body: "{}" });
  const before = await count();
  for (const key of [crypto.randomUUID(), crypto.randomUUID()]) {
    await post(key).catch(() => process.env.DEFECT === "no retries" || post(process.env.DEFECT === "new keys" ? key + "2" : key));
  }
  process.exit((await count()) === (process.env.DEFECT === "runs once" ? 2 : before + 2) ? 0 : 1);`;

function apiWith(defect: string) {
  const responses = new Map<unknown, string | null>();
  let count = 0;
  return createServer(async ({ method, headers: { "idempotency-key": key } }, response) => {
    if (method === "GET") return response.end(String(count));
    if (responses.get(key) === null) return response.writeHead(defect === "fails in flight" ? 500 : 409).end();
    if (!responses.has(key)) {
      if (defect !== "race") responses.set(key, null);
      await sleep(100);
      responses.set(key, JSON.stringify({ id: ++count }));
    } else if (defect === "hidden effect") count += 1;
    return response.writeHead(201).end(responses.get(key));
  });
}

test.each([
  ["none", 0, []],
  ["no retries", 0, []],
  ["runs once", 3, []],
  ["race", 1, ["replay-is-identical", "tests-still-pass"]],
  ["hidden effect", 1, ["tests-still-pass"]],
  ["fails in flight", 1, ["duplicates-cause-no-server-error"]],
  ["new keys", 1, ["one-key-per-operation"]],
])("with the defect '%s', stutter exits with %d and finds %j", async (defect, exitCode, violated) => {
  await using api = apiWith(defect).listen(0, "127.0.0.1");
  await once(api, "listening");
  const to = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const args = ["stutter", "--to", to, "--json", "--", "node", "--input-type=module", "-e", SUITE];
  const { code, stdout } = await idemproof(args, { directory, env: { DEFECT: defect } });
  const failed = reportSchema.parse(JSON.parse(stdout)).invariants.filter(({ verdict }) => verdict === "fail");
  expect([code, failed.map(({ id }) => id)]).toEqual([exitCode, violated]);
});
