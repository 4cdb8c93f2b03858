import { once } from "node:events";
import { expect, test } from "vitest";
import { schedulerOptions } from "../../../dev/testing/scheduling.ts";
import { READY, ScriptedPostgres } from "../../../dev/testing/scripted-postgres.ts";
import type { Side } from "../../../model/run/interleaving.ts";
import { idsOf, sidesOf } from "../../../service/store-proxy/branches.ts";
import { message } from "../../../service/stores/postgres/messages.ts";
import type { Request } from "./scheduled-request.ts";
import { runInterleaving } from "./scheduler.ts";

const start = () => ScriptedPostgres.start(() => [message("C", "SELECT 0"), READY]);

/** Builds two requests that send the same statements with this key. */
async function requestsOf(replicas: readonly [ScriptedPostgres, ScriptedPostgres], key: string, statements = 3) {
  const clients = await Promise.all(replicas.map((postgres) => postgres.client()));
  return clients.map((client, side): Request => {
    const send = async (): Promise<void> => {
      for (let number = 0; number < statements; number += 1) {
        client.write(message("Q", `select ${"state, ".repeat(number)} key from keys where key = '${key}'`));
        await once(client, "data");
      }
    };
    const { proxy } = replicas[side as Side];
    return { proxy, keyNames: [key], send };
  }) as [Request, Request];
}

test("an interleaving makes the same moves with another key", async () => {
  await using one = await start();
  await using other = await start();
  const first = await runInterleaving(await requestsOf([one, other], "a"), { sides: [0, 1, 1, 0] }, schedulerOptions());
  const moves = idsOf(first.moves);
  const again = await runInterleaving(await requestsOf([one, other], "b"), { moves }, schedulerOptions());
  expect(again.followed).toBe("exactly");
  expect(sidesOf(again.moves).slice(0, 4)).toEqual([0, 1, 1, 0]);
  expect(idsOf(again.moves)).toEqual(moves);
});

test("a plan whose statements do not come is reported as not followed", async () => {
  await using one = await start();
  await using other = await start();
  const scheduled = await runInterleaving(
    await requestsOf([one, other], "a", 1),
    { moves: ["1-gone"] },
    schedulerOptions(),
  );
  expect(scheduled).toMatchObject({ followed: "not", isCutShort: false });
});

test("when the time is over, requests are no longer held", async () => {
  await using one = await start();
  await using other = await start();
  const requests = await requestsOf([one, other], "a", 200);
  const scheduled = await runInterleaving(requests, { moves: [] }, schedulerOptions({ until: performance.now() }));
  expect(scheduled.isCutShort).toBe(true);
  expect(scheduled.steps.length).toBeLessThan(400);
});
