import { once } from "node:events";
import { connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { listenLocally, portOf } from "../network/port.ts";
import { PostgresDialect } from "../stores/postgres/dialect.ts";
import { StoreProxy } from "./store-proxy.ts";

test("a connection of a migration may bring a notification only while it is open", async () => {
  const store = createServer((socket) => socket.pipe(socket));
  await listenLocally(store);
  onTestFinished(() => void store.close());
  await using proxy = new StoreProxy();
  const upstream = { host: "127.0.0.1", port: portOf(store) };
  const port = await proxy.addListener({ name: "postgres", dialect: PostgresDialect, upstream });
  await proxy.withoutReading(async () => {
    const client = connect(port, upstream.host);
    client.write("migrate");
    await once(client, "data");
    expect(proxy.mayNotify).toBe(true);
    client.end();
  });
  await expect.poll(() => proxy.mayNotify, { timeout: 5_000 }).toBe(false);
});
