import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { keepAliveServer, requestsAt, requestsOn, untilClosed } from "../../dev/testing/keep-alive-server.ts";
import { CHUNKED, CREATED, created, indeterminate, REQUEST } from "../../dev/testing/raw-responses.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { Sender } from "./sender.ts";

const TIMEOUT_MS = 60_000;

test("requests in turn share one connection, and requests at the same time get one each", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
  using sender = new Sender(TIMEOUT_MS);
  for (let count = 0; count < 5; count += 1) await sender.send(server.url, REQUEST);
  expect(server.connections).toHaveLength(1);
  await Promise.all(Array.from({ length: 4 }, () => sender.send(server.url, REQUEST)));
  expect(server.connections).toHaveLength(4);
  expect(requestsAt(server)).toBe(9);
});

test("no request is lost at a target that closes after each answer without announcing it", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.end(CREATED));
  using sender = new Sender(TIMEOUT_MS);
  for (let count = 0; count < 20; count += 1) expect(await sender.send(server.url, REQUEST)).toMatchObject(created);
  expect(requestsAt(server)).toBe(20);
});

test("after a target has closed a connection behind its first answer, every request gets a connection of its own", async () => {
  await using server = await keepAliveServer(({ socket }) => {
    socket.write(CREATED);
    setTimeout(() => socket.end(), 20);
  });
  using sender = new Sender(TIMEOUT_MS);
  await sender.send(server.url, REQUEST);
  await untilClosed(server);
  for (let count = 0; count < 5; count += 1) expect(await sender.send(server.url, REQUEST)).toMatchObject(created);
  expect(server.connections).toHaveLength(6);
});

test("after a target has closed a connection that was idle for long, requests in turn still share one", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
  using sender = new Sender(TIMEOUT_MS);
  await sender.send(server.url, REQUEST);
  await sleep(1_100);
  server.connections[0]?.socket.end();
  await untilClosed(server);
  for (let count = 0; count < 3; count += 1) await sender.send(server.url, REQUEST);
  expect(server.connections).toHaveLength(2);
});

test("a trailer does not become a header of the next answer", async () => {
  let answered = 0;
  await using server = await keepAliveServer(({ socket }) => {
    answered += 1;
    socket.write(answered === 1 ? `${CHUNKED}2\r\n{}\r\n0\r\nx-late: 1\r\n\r\n` : CREATED);
  });
  using sender = new Sender(TIMEOUT_MS);
  await sender.send(server.url, REQUEST);
  const next = await sender.send(server.url, REQUEST);
  expect(next).toMatchObject({ headers: { "content-length": "2" } });
  expect(next).not.toMatchObject({ headers: { "x-late": "1" } });
  expect(server.connections).toHaveLength(1);
});

test("a connection is not reused once the service may be about to close it", async () => {
  const response = "HTTP/1.1 200 OK\r\nkeep-alive: timeout=2\r\ncontent-length: 0\r\n\r\n";
  await using server = await keepAliveServer(({ socket }) => socket.write(response));
  using sender = new Sender(TIMEOUT_MS);
  await sender.send(server.url, REQUEST);
  await sender.send(server.url, REQUEST);
  expect(server.connections).toHaveLength(1);
  await sleep(1_100);
  await sender.send(server.url, REQUEST);
  expect(server.connections).toHaveLength(2);
});

test("a request gets a new connection if the service has closed the free one", async () => {
  await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
  using sender = new Sender(TIMEOUT_MS);
  await sender.send(server.url, REQUEST);
  server.connections[0]?.socket.end();
  await untilClosed(server);
  expect(await sender.send(server.url, REQUEST)).toMatchObject(created);
  expect(server.connections.map(requestsOn)).toEqual([1, 1]);
});

test("a request on a reused connection that the service resets is indeterminate, and is not repeated", async () => {
  let answered = 0;
  await using server = await keepAliveServer(({ socket }) => {
    answered += 1;
    if (answered === 1) socket.write(CREATED);
    else socket.resetAndDestroy();
  });
  using sender = new Sender(TIMEOUT_MS);
  await sender.send(server.url, REQUEST);
  expect(await sender.send(server.url, REQUEST)).toEqual(indeterminate("reset"));
  await sleep(50);
  expect(server.connections).toHaveLength(1);
  expect(requestsAt(server)).toBe(2);
});

test("while the service closes connections at any moment, no request arrives twice, and no refused one arrives", async () => {
  let turn = 0;
  await using server = await keepAliveServer(({ socket }) => {
    turn += 1;
    socket.write(CREATED);
    // Close the connection at about the time when the client sends its next request.
    if (turn % 3 === 0) setTimeout(() => (turn % 2 ? socket.resetAndDestroy() : socket.end()), turn % 4);
  });
  using sender = new Sender(TIMEOUT_MS);
  const outcomes = new Map<string, Outcome>();
  await Promise.all(
    Array.from({ length: 8 }, async (_, client) => {
      for (let count = 0; count < 60; count += 1) {
        const key = `key-${client}-${count};`;
        outcomes.set(key, await sender.send(server.url, { ...REQUEST, headers: { "idempotency-key": key } }));
      }
    }),
  );
  const received = server.connections.map((one) => one.received().toString("latin1")).join("\n");
  const arrivals = (key: string): number => received.split(`idempotency-key: ${key}`).length - 1;
  expect(outcomes.size).toBe(480);
  for (const [key, { kind }] of outcomes) {
    if (kind === "responded") expect(arrivals(key), key).toBe(1);
    else expect(arrivals(key), key).toBeLessThanOrEqual(kind === "refused" ? 0 : 1);
  }
  expect([...outcomes.values()].filter(({ kind }) => kind === "responded").length).toBeGreaterThan(200);
});
