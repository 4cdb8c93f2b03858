import { mkdtemp, rm } from "node:fs/promises";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { freePort } from "../../network/port.ts";
import { Reaper } from "../../process/reaper.ts";
import { requestCosts } from "../request-costs.ts";
import { RedisCounter } from "./costs.ts";
import { startRedis } from "./redis.ts";

test("a server that cannot be reached is named with its address", async () => {
  const port = await freePort();
  await expect(RedisCounter.open(`redis://127.0.0.1:${port}`)).rejects.toMatchObject({
    code: "not-ready",
    message: expect.stringContaining(`Redis at 127.0.0.1:${port} cannot be counted`),
  });
});

describe("the commands of a request", { tags: "redis" }, () => {
  let folder = "";
  let reaper: Reaper;
  let url = "";
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "idemproof-redis-commands-"));
    reaper = new Reaper();
    ({ url } = await startRedis(reaper, folder, { secrets: [], signal: new AbortController().signal }));
  });
  afterAll(async () => {
    await reaper[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });

  /** Sends lines, and waits for as many one-line responses. */
  function say(...commands: readonly string[]): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = connect(Number(new URL(url).port), "127.0.0.1", () =>
        socket.write(`${commands.join("\r\n")}\r\n`),
      );
      let responses = "";
      socket.setEncoding("utf8").on("data", (text: string) => {
        responses += text;
        if (responses.split("\r\n").length <= commands.length) return;
        socket.destroy();
        resolve();
      });
      socket.once("error", reject);
    });
  }

  test("are counted by the server, without ours, and without those that run beside only some of the requests", async () => {
    await using redis = await RedisCounter.open(url);
    let requests = 0;
    const costs = await requestCosts({ database: null, counters: [redis] }, 5, async () => {
      requests += 1;
      await say("SET key value", "INCR count", "INCR count");
      if (requests === 3) await say("PING");
    });
    expect(costs).toEqual({ "redis-commands": 3 });
  });

  test("are 0 if it sends none", async () => {
    await using redis = await RedisCounter.open(url);
    expect(await requestCosts({ database: null, counters: [redis] }, 3, async () => undefined)).toEqual({
      "redis-commands": 0,
    });
  });
});
