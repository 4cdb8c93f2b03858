import { once } from "node:events";
import { expect, test } from "vitest";
import { READY, ScriptedPostgres } from "../dev/testing/scripted-postgres.ts";
import type { Side } from "../model/run/order.ts";
import { message } from "../stores/postgres/messages.ts";
import { playOrder, type Request } from "./conductor.ts";

const start = () => ScriptedPostgres.start(() => [message("C", "SELECT 0"), READY]);

/** Two requests of the same statements, with a key of their own. */
async function requestsOf(replicas: readonly [ScriptedPostgres, ScriptedPostgres], key: string, statements = 3) {
  const clients = await Promise.all(replicas.map((postgres) => postgres.client()));
  return clients.map((client, side): Request => {
    const send = async (): Promise<void> => {
      for (let number = 0; number < statements; number += 1) {
        client.write(message("Q", `select ${"state, ".repeat(number)} key from keys where key = '${key}' for update`));
        await once(client, "data");
      }
    };
    const { gate } = replicas[side as Side];
    return { gate, keyNames: [key], send };
  }) as [Request, Request];
}

const options = (ms: number) => ({
  blockersOf: async () => [],
  now: () => 0,
  signal: new AbortController().signal,
  until: performance.now() + ms,
});

test("an order comes to the same points with another key, so that equal orders are played once", async () => {
  await using one = await start();
  await using other = await start();
  const statesOf = async (key: string) =>
    (await playOrder(await requestsOf([one, other], key), [], options(5_000))).choices.map(({ state }) => state);
  const first = await statesOf("a");
  expect(first.length).toBeGreaterThan(1);
  expect(await statesOf("b")).toEqual(first);
});

test("when the time is over, requests are no longer held", async () => {
  await using one = await start();
  await using other = await start();
  const played = await playOrder(await requestsOf([one, other], "a", 400), [], options(20));
  expect(played.isCutShort).toBe(true);
  expect(played.steps.length).toBeLessThan(800);
});
