import { expect, test } from "vitest";
import { keepAliveServer, requestsOn, untilClosed } from "../../dev/testing/keep-alive-server.ts";
import { CREATED, created, indeterminate, REQUEST } from "../../dev/testing/raw-responses.ts";
import { RawServer, until } from "../../dev/testing/raw-server.ts";
import { Sender } from "./sender.ts";

const LONG_MS = 60_000;
const SHORT_MS = 300;

test("an answer that no request asked for closes the connection, and the next request gets its own answer", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
  using sender = new Sender(LONG_MS);
  await sender.send(server.url, REQUEST);
  server.connections[0]?.socket.write("HTTP/1.1 500 Oops\r\ncontent-length: 0\r\n\r\n");
  await untilClosed(server);
  expect(await sender.send(server.url, REQUEST)).toMatchObject(created);
  expect(server.connections.map(requestsOn)).toEqual([1, 1]);
});

test("a response that repeats or extends the last head has its own headers and its own body", async () => {
  const head = "HTTP/1.1 201 Created\r\ncontent-length: 1\r\n";
  const responses = [`${head}\r\na`, `${head}\r\nb`, `${head}idempotent-replayed: true\r\n\r\nc`, `${head}\r\nd`];
  await using server = await keepAliveServer(({ socket }) => socket.write(responses.shift() ?? ""));
  using sender = new Sender(LONG_MS);
  for (const text of "abcd") {
    const headers = { "content-length": "1", ...(text === "c" && { "idempotent-replayed": "true" }) };
    const body = { text, bytes: 1 };
    expect(await sender.send(server.url, REQUEST)).toEqual({ kind: "responded", status: 201, headers, body });
  }
});

test("an answer that arrived in time is read even if the process was busy until the time limit", async () => {
  await using server = await keepAliveServer(({ socket }) => {
    socket.write(CREATED);
    const until = performance.now() + SHORT_MS + 100;
    while (performance.now() < until);
  });
  using sender = new Sender(SHORT_MS);
  expect(await sender.send(server.url, REQUEST)).toMatchObject(created);
});

test("an oversized answer is read up to the size limit, and closes the connection", async () => {
  const mebibyte = Buffer.alloc(1024 * 1024, "y");
  let taken = 0;
  await using server = await keepAliveServer(({ socket }) => {
    socket.write(`HTTP/1.1 200 OK\r\ncontent-length: ${100 * mebibyte.length}\r\n\r\n`);
    const more = (error?: Error | null): void => {
      if (taken >= 100 || error) return;
      taken += 1;
      socket.write(mebibyte, more);
    };
    more();
  });
  using sender = new Sender(LONG_MS);
  expect(await sender.send(server.url, REQUEST)).toEqual(indeterminate("oversized"));
  await untilClosed(server);
  // The sender reads four chunks. Kernel buffers on both sides hold a few more.
  expect(taken).toBeLessThan(30);
});

test("the request has its headers, the host, the length of its body, and the path below that of the service's URL", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
  using sender = new Sender(LONG_MS);
  await sender.send(new URL("/base/", server.url), REQUEST);
  expect(server.received).toMatch(/^POST \/base\/orders HTTP\/1\.1\r\n/);
  expect(server.received).toContain(`\r\nhost: 127.0.0.1:${server.port}\r\n`);
  expect(server.received).toContain("\r\nidempotency-key: k\r\n");
  expect(server.received).toMatch(/\r\ncontent-length: 2\r\n\r\n\{\}$/);
});

test("a body with characters beyond ASCII is sent in UTF-8, and its length counts bytes", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
  using sender = new Sender(LONG_MS);
  await sender.send(server.url, { ...REQUEST, body: '{"item":"Bücher"}' });
  const received = server.connections[0]?.received().toString("utf8");
  expect(received).toMatch(/\r\ncontent-length: 18\r\n\r\n\{"item":"Bücher"\}$/);
});

test("the answer to a HEAD has no body, whatever its headers say", async () => {
  await using server = await keepAliveServer(({ socket }) =>
    socket.write("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n"),
  );
  using sender = new Sender(LONG_MS);
  const request = { ...REQUEST, method: "HEAD", body: "" };
  for (let count = 0; count < 2; count += 1) {
    expect(await sender.send(server.url, request)).toMatchObject({ status: 200, body: { text: "", bytes: 0 } });
  }
  expect(server.connections).toHaveLength(1);
});

test("a request to a port on which nothing listens is refused, which proves that it was not executed", async () => {
  const server = await RawServer.start();
  const { url } = server;
  await server[Symbol.asyncDispose]();
  using sender = new Sender(LONG_MS);
  expect(await sender.send(url, REQUEST)).toEqual({ kind: "refused", reason: "ECONNREFUSED" });
});

test.each([
  ["idempotency-key", "a\r\nb"],
  ["idempotency key", "k"],
])("a request that cannot be written is refused before anything is sent: %j", async (name, value) => {
  await using server = await RawServer.start();
  using sender = new Sender(LONG_MS);
  const outcome = await sender.send(server.url, { ...REQUEST, headers: { [name]: value } });
  expect(outcome).toMatchObject({ kind: "refused", reason: expect.stringMatching(/header/i) });
  expect(server.received).toBe("");
});

test("closing the sender makes requests in flight indeterminate, and closes their connections", async () => {
  await using server = await RawServer.start();
  const sender = new Sender(LONG_MS);
  const outcome = sender.send(server.url, REQUEST);
  await until("the request came", () => server.received.endsWith("{}"));
  sender[Symbol.dispose]();
  expect(await outcome).toEqual(indeterminate("closed"));
  await untilClosed(server);
});
