import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Reaper } from "../../environment/process/reaper.ts";
import { startPostgres } from "./postgres.ts";
import { RoundTripCounter } from "./round-trip-counter.ts";
import { PostgresSession } from "./session.ts";

let logs = "";
let reaper: Reaper;
let url = "";
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), "idemproof-round-trips-"));
  reaper = new Reaper();
  ({ url } = await startPostgres(reaper, logs));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(logs, { recursive: true, force: true });
});

test("one statement is one round trip, and several statements in one query are one too", async () => {
  await using counter = await RoundTripCounter.open(url);
  await using client = await PostgresSession.open(counter.url);
  const before = counter.count;
  await client.query("select repeat('Z', 200000)");
  await client.query("select $1::text", ["a"]);
  expect(counter.count - before).toBe(2);
  await client.query("begin; select 1; commit");
  expect(counter.count - before).toBe(3);
});
