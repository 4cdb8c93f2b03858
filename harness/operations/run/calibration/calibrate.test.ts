import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { serving, stageAt } from "../../../dev/testing/stage.ts";
import { ietf07 } from "../../../model/contracts/ietf-07.ts";
import { calibrate } from "./calibrate.ts";
import { measureSpeed } from "./measure-speed.ts";

async function stageWith(statusOf: (key: string) => string) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-calibrate-"));
  const keys: string[] = [];
  const server = await serving((key, respond) => {
    keys.push(key);
    respond({ status: statusOf(key) });
  });
  const stage = await stageAt(server.url, null, join(directory, "history.ndjson"));
  onTestFinished(async () => {
    await Promise.all([stage[Symbol.asyncDispose](), server[Symbol.asyncDispose]()]);
    await rm(directory, { recursive: true });
  });
  return { stage, keys };
}

test("every environment gets the form of the key that the first one has shown", async () => {
  const { stage } = await stageWith((key) => (key.startsWith('"') ? "400" : "201"));
  const quoting = { ...stage, target: { ...stage.target, contract: ietf07 } };
  await using found = await calibrate([quoting], {
    scenarios: [],
    size: { seed: 1, rounds: 1, samples: 1, concurrency: 2 },
    later: Promise.resolve([{ ...quoting, name: "faulty-1" }]),
  });
  const bare = { header: "Idempotency-Key" };
  expect(found.stages.map(({ target }) => target.contract.key.placement)).toEqual([bare, bare]);
  expect(found.notes).toEqual([expect.stringContaining("refuses a key in quotes")]);
  expect(found.bestMs["create"]).toBeLessThan(stage.timeoutMs);
});

test("a target that fails every plain request is not ready", async () => {
  const { stage } = await stageWith(() => "400");
  await expect(calibrate([stage])).rejects.toMatchObject({ code: "not-ready" });
});

test("the speed needs requests of its own only if no plain request was fast", async () => {
  const { stage, keys } = await stageWith(() => "201");
  expect(await measureSpeed(stage, { create: 5 })).toMatchObject({ latencyMs: 5 });
  expect(keys).toEqual([]);
  expect((await measureSpeed(stage, { create: 60_000 })).latencyMs).toBeLessThan(60_000);
  expect(keys).not.toEqual([]);
});
