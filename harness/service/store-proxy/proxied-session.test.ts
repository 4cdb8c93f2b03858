import { once } from "node:events";
import type { Socket } from "node:net";
import { expect, test } from "vitest";
import { READY, ScriptedPostgres } from "../../dev/testing/scripted-postgres.ts";
import { message } from "../stores/postgres/messages.ts";
import type { StoreProxy } from "./store-proxy.ts";

const LIMITED_TO_ONE_ROW = Buffer.from([0, 0, 0, 0, 1]);

async function heldAfter(proxy: StoreProxy, client: Socket, sent: Buffer) {
  client.write(sent);
  await proxy.change(2_000);
  return proxy.held[0];
}

test("a result of which the client wants only some rows says how many came", async () => {
  const responses = { E: [message("D", Buffer.from([0, 0])), message("s")], S: [READY] } as Record<string, Buffer[]>;
  await using postgres = await ScriptedPostgres.start(({ type }) => responses[type] ?? []);
  const { proxy } = postgres;
  const client = await postgres.client();
  proxy.close();
  const select = Buffer.concat([
    message("P", Buffer.from("\0select key from keys\0\0\0")),
    message("B", Buffer.from("\0\0\0\0\0\0\0\0")),
    message("E", LIMITED_TO_ONE_ROW),
    message("S"),
  ]);
  const step = await heldAfter(proxy, client, select);
  expect(await step?.session.release()).toEqual({ result: "SELECT 1", hasFailed: false });
});

test("a pool that releases all locks after each use makes no step, unless there is a lock", async () => {
  await using postgres = await ScriptedPostgres.start(() => [message("C", "SELECT 1"), READY]);
  const { proxy } = postgres;
  const client = await postgres.client();
  proxy.close();
  const unlock = message("Q", "SELECT pg_advisory_unlock_all(); CLOSE ALL; RESET ALL;");
  client.write(unlock);
  await once(client, "data");
  expect(proxy.held).toEqual([]);
  const lock = await heldAfter(proxy, client, message("Q", "select pg_advisory_lock(1)"));
  // Release two steps: the statement and its commit.
  for (let steps = 2; steps > 0; steps -= 1) {
    await lock?.session.release();
    lock?.session.deliver();
  }
  const step = await heldAfter(proxy, client, unlock);
  expect(step?.statement.text).toBe("select pg_advisory_unlock_all()");
});

test("a session that the database ends is not taken for one that its client has closed", async () => {
  await using postgres = await ScriptedPostgres.start(({ type }) => {
    if (type === "X") postgres.endSessions();
    return [];
  });
  const { proxy } = postgres;
  const isEmpty = async (): Promise<void> => {
    while ([...proxy.sessions].length > 0) await proxy.change(50);
  };
  proxy.close();
  (await postgres.client()).write(message("X"));
  await isEmpty();
  expect(proxy.hasLostSession).toBe(false);
  await heldAfter(proxy, await postgres.client(), message("Q", "update keys set state = 'done'"));
  postgres.endSessions();
  await isEmpty();
  expect(proxy.hasLostSession).toBe(true);

  proxy.close();
  await heldAfter(proxy, await postgres.client(), message("Q", "update keys set state = 'done'"));
  postgres.resetSessions();
  await isEmpty();
  expect(proxy.hasLostSession).toBe(true);
});

test("a COPY that was released gets its data, which the client sends only when it is asked", async () => {
  const responses: Record<string, Buffer[]> = { Q: [message("G")], c: [message("C", "COPY 1"), READY] };
  await using postgres = await ScriptedPostgres.start(({ type }) => responses[type] ?? []);
  const client = await postgres.client();
  postgres.proxy.close();
  const step = await heldAfter(postgres.proxy, client, message("Q", "copy lines from stdin"));
  client.once("data", () => client.write(Buffer.concat([message("d", "1"), message("c")])));
  expect(await step?.session.release()).toEqual({ result: "COPY 1", hasFailed: false });
});
