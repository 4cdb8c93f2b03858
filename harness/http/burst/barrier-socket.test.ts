import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { isWhole, type RawConnection, RawServer, until } from "../../dev/testing/raw-server.ts";
import type { Barrier } from "../../model/run/event.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { WAKE_BYTES } from "./barrier-socket.ts";
import { openExchange } from "./exchange.ts";

const requests: Record<string, HttpRequest> = {
  "a body": post('{"amount":1999}'),
  "a body of one byte": post("1"),
  "a body that ends in the middle of a character": post('{"item":"café'),
  "a body beyond the kernel's buffers": post("x".repeat(1_000_000)),
  "an empty body": post(""),
  "no body": { method: "DELETE", path: "/orders/1?force=1", headers: { "idempotency-key": "k" }, body: "" },
};
const barriers: readonly Barrier[] = ["last-body-byte", "last-header-byte", "none"];

for (const barrier of barriers) {
  test.each(Object.entries(requests))(
    `${barrier}: of %s only the bytes behind the barrier are missing`,
    async (_, request) => {
      await using server = await RawServer.start(wholeResponse);
      const exchange = openExchange(server.url, request, { barrier, timeoutMs: 60_000 });
      await exchange.atBarrier;
      for (let times = 0; times < WAKE_BYTES; times += 1) exchange.wake();
      const expected = await settledReceipt(server);
      exchange.release();
      expect(await exchange.outcome).toMatchObject({ kind: "responded", status: 201 });
      const all = server.received;
      expect(expected.length).toBe(heldFrom(all, barrier));
      expect(all.startsWith(expected)).toBe(true);
      expect(all.endsWith(`\r\n\r\n${Buffer.from(request.body).toString("latin1")}`)).toBe(true);
    },
  );
}

test("each wake sends one more byte, and the release sends the rest", async () => {
  for (const [wakes, arrived] of [
    [0, '{"amount'],
    [1, '{"amount"'],
    [WAKE_BYTES, '{"amount":1999'],
    [WAKE_BYTES + 1, '{"amount":1999'],
  ] as const) {
    await using server = await RawServer.start(wholeResponse);
    const exchange = openExchange(server.url, post('{"amount":1999}'), {
      barrier: "last-body-byte",
      timeoutMs: 60_000,
    });
    await exchange.atBarrier;
    for (let times = 0; times < wakes; times += 1) exchange.wake();
    expect(await settledReceipt(server)).toSatisfy((all: string) => all.endsWith(`\r\n\r\n${arrived}`));
    exchange.release();
    exchange.wake();
    expect(await exchange.outcome).toMatchObject({ kind: "responded", status: 201 });
    expect(server.received).toMatch(/\r\n\r\n\{"amount":1999\}$/);
  }
});

test("a release before the request waits at its barrier sends the whole request", async () => {
  await using server = await RawServer.start(wholeResponse);
  const exchange = openExchange(server.url, post("{}"), { barrier: "last-body-byte", timeoutMs: 60_000 });
  exchange.release();
  expect(await exchange.outcome).toMatchObject({ kind: "responded", status: 201 });
});

test("a large response is complete although the connection closes after it", async () => {
  const body = "y".repeat(3_000_000);
  await using server = await RawServer.start((connection) => {
    if (!isWhole(connection.received())) return;
    connection.socket.end(`HTTP/1.1 200 OK\r\ncontent-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`);
  });
  const options = { barrier: "none", timeoutMs: 60_000, bytesMax: 4_000_000 } as const;
  const exchanges = Array.from({ length: 8 }, () => openExchange(server.url, post("{}"), options));
  for (const exchange of exchanges) {
    await exchange.atBarrier;
    exchange.release();
  }
  for (const { outcome } of exchanges) {
    expect(await outcome).toMatchObject({ kind: "responded", body: { bytes: body.length } });
  }
});

function post(body: string): HttpRequest {
  return { method: "POST", path: "/orders", headers: { "content-type": "application/json" }, body };
}

function wholeResponse({ socket, received }: RawConnection): void {
  if (isWhole(received())) socket.write("HTTP/1.1 201 Created\r\ncontent-length: 0\r\n\r\n");
}

/** What the server has received when no more bytes arrive. */
async function settledReceipt(server: RawServer): Promise<string> {
  await until("the connection", () => server.connections.length === 1);
  let before = "";
  do {
    before = server.received;
    await sleep(50);
    // Let the sockets be read. After a stall, the timer fires before that happens.
    await setImmediate();
  } while (server.received !== before);
  return before;
}

/** Returns the offset from which the barrier must hold the request back. */
function heldFrom(request: string, barrier: Barrier): number {
  if (barrier === "none") return 0;
  if (barrier === "last-header-byte") return request.indexOf("\r\n\r\n") + 3;
  return request.length - 1;
}
