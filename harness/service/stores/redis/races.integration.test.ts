// @module-tag redis
/** Regression tests for behaviours of Redis clients that once hid a race from the interleaving search. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createClient } from "@redis/client";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { floorOf } from "../../../dev/testing/scheduling.ts";
import type { Request } from "../../../operations/run/interleavings/scheduled-request.ts";
import { Reaper } from "../../process/reaper.ts";
import { StoreProxy } from "../../store-proxy/store-proxy.ts";
import { RedisDialect } from "./dialect.ts";
import { startRedis } from "./redis.ts";

type Send = (...words: string[]) => Promise<unknown>;
type Handler = (send: Send, key: string) => Promise<boolean>;

const reaper = new Reaper();
const closers: (() => unknown)[] = [];
let folder = "";
let url = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-redis-races-"));
  const { signal } = new AbortController();
  const options = {
    stage: "calm",
    usesLinks: false,
    logs: folder,
    secrets: [],
    signal,
    onStep: () => undefined,
  } as const;
  ({ url } = await startRedis(reaper, folder, options));
});
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function replica(protocol: 2 | 3) {
  const [proxy, proxied] = [new StoreProxy(), new URL(url)];
  const upstream = { host: proxied.hostname, port: Number(proxied.port) };
  proxied.port = String(await proxy.addListener({ name: "redis", dialect: RedisDialect, upstream }));
  const client = createClient({ url: proxied.href, RESP: protocol }).on("error", () => undefined);
  const worker = client.duplicate().on("error", () => undefined);
  await Promise.all([client.connect(), worker.connect()]);
  closers.push(
    () => proxy[Symbol.asyncDispose](),
    () => [client, worker].map((one) => one.destroy()),
  );
  await client.subscribe("news", () => undefined);
  if (protocol === 2) await client.unsubscribe("news");
  // A worker that waits for jobs, again and again.
  void (async () => {
    for (;;) await worker.sendCommand(["brpop", "jobs", "0.05"]);
  })().catch(() => undefined);
  return { proxy, send: (...words: string[]) => client.sendCommand(words) };
}

async function floor(protocol: 2 | 3, handler: Handler) {
  const replicas = [await replica(protocol), await replica(protocol)] as const;
  const effects: string[] = [];
  const requestOf = ({ proxy, send }: (typeof replicas)[0], key: string): Request => ({
    proxy,
    keyNames: [key],
    send: async () => (await handler(send, key)) && effects.push(key),
  });
  return floorOf({
    requestsFor: (key) => [requestOf(replicas[0], key), requestOf(replicas[1], key)],
    effectsOf: async (key) => effects.filter((one) => one === key).length,
  });
}

function checkThen(claim: (send: Send, key: string) => Promise<unknown>): Handler {
  return async (send, key) => (await send("get", key)) === null && Boolean(await claim(send, key));
}

const renamed = async (send: Send, key: string) => {
  const draft = `draft-${Math.random()}`;
  await send("set", draft, "1");
  return send("rename", draft, key);
};

test.each<[string, 2 | 3, Handler]>([
  ["a connection with a subscription", 3, checkThen((send, key) => send("set", key, "1"))],
  ["a connection that had a subscription", 2, checkThen((send, key) => send("set", key, "1"))],
  ["the second key of RENAME", 3, checkThen(renamed)],
  [
    "a script that declares no key",
    3,
    checkThen((send, key) => send("eval", "return redis.call('set', ARGV[1], 1)", "0", key)),
  ],
])("the floor finds the race behind %s", async (_, protocol, handler) => {
  expect((await floor(protocol, handler)).effects).toBe(2);
});

test("the correct twin has one effect", async () => {
  const handler = checkThen((send, key) => send("set", key, "1", "nx"));
  expect(await floor(3, handler)).toEqual({ effects: 1, gaps: [] });
});
