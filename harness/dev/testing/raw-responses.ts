/** How servers may react to a whole request, and the outcome that every client of Idemproof must report. */
import type { Socket } from "node:net";
import { gzipSync } from "node:zlib";
import type { HttpRequest } from "../../model/target/operation.ts";

export const REQUEST: HttpRequest = {
  method: "POST",
  path: "/orders",
  headers: { "idempotency-key": "k" },
  body: "{}",
};
export const CREATED = "HTTP/1.1 201 Created\r\ncontent-length: 2\r\n\r\n{}";
export const CHUNKED = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";

export const created = { kind: "responded", status: 201, body: { text: "{}", bytes: 2 } };
export const indeterminate = (reason: string) => ({ kind: "indeterminate", reason });

export const answers: readonly [name: string, reply: (socket: Socket) => unknown, outcome: object][] = [
  ["a response on a connection that stays open", (socket) => socket.write(CREATED), created],
  ["a response and an end", (socket) => socket.end(CREATED), created],
  ["a response byte by byte", (socket) => byteByByte(socket, CREATED), created],
  [
    "a response that ends with its connection",
    (socket) => socket.end("HTTP/1.0 200 OK\r\n\r\nall"),
    { status: 200, body: { text: "all", bytes: 3 } },
  ],
  [
    "a response without a body",
    (socket) => socket.write("HTTP/1.1 204 No Content\r\n\r\n"),
    { status: 204, body: { text: "", bytes: 0 } },
  ],
  [
    "a chunked response",
    (socket) => socket.write(`${CHUNKED}2\r\n{}\r\n0\r\n\r\n`),
    { status: 200, body: { text: "{}", bytes: 2 } },
  ],
  [
    "a trailer, and a header that has the name of an object's property",
    (socket) =>
      socket.write(
        "HTTP/1.1 200 OK\r\nconstructor: 1\r\ntransfer-encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\nx-late: 1\r\n\r\n",
      ),
    { headers: { constructor: "1", "transfer-encoding": "chunked" } },
  ],
  [
    "a compressed response",
    (socket) =>
      socket.end(
        Buffer.concat([Buffer.from("HTTP/1.0 201 Created\r\ncontent-encoding: gzip\r\n\r\n"), gzipSync("{}")]),
      ),
    created,
  ],
  ["garbage after the response", (socket) => socket.write(`${CREATED}garbage`), created],
  [
    "repeated headers",
    (socket) => socket.write(`HTTP/1.1 200 OK\r\nX-A: 1\r\nx-a: 2\r\ncontent-length: 0\r\n\r\n`),
    { headers: { "x-a": "1, 2" } },
  ],
  [
    "a repeated header that may have only one value, and spaces around values",
    (socket) =>
      socket.write("HTTP/1.1 200 OK\r\nretry-after:  1 \t\r\nretry-after: 2\r\nx-b: a b \r\ncontent-length: 0\r\n\r\n"),
    { headers: { "retry-after": "1", "x-b": "a b" } },
  ],
  [
    "a switch of protocols",
    (socket) => socket.write("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n"),
    indeterminate("closed"),
  ],
  ["a reset", (socket) => socket.resetAndDestroy(), indeterminate("reset")],
  ["a close without a response", (socket) => socket.end(), indeterminate("closed")],
  ["a close within the headers", (socket) => socket.end("HTTP/1.1 200 OK\r\ncontent-"), indeterminate("closed")],
  [
    "an end before the promised length",
    (socket) => socket.end("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf"),
    indeterminate("truncated"),
  ],
  [
    "a reset before the promised length",
    (socket) =>
      socket.write("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf", () =>
        setTimeout(() => socket.resetAndDestroy(), 30),
      ),
    indeterminate("truncated"),
  ],
  ["an end before the last chunk", (socket) => socket.end(`${CHUNKED}2\r\n{}\r\n`), indeterminate("truncated")],
  ["an end within a chunk", (socket) => socket.end(`${CHUNKED}9\r\n{}`), indeterminate("truncated")],
  ["something that is not HTTP", (socket) => socket.write("SSH-2.0-OpenSSH_9.2\r\n"), indeterminate("malformed")],
  [
    "a chunk with an invalid length",
    (socket) => socket.write(`${CHUNKED}2\r\n{}\r\nzz\r\n`),
    indeterminate("malformed"),
  ],
  [
    "two different lengths",
    (socket) => socket.write("HTTP/1.1 200 OK\r\ncontent-length: 2\r\ncontent-length: 3\r\n\r\n{}"),
    indeterminate("malformed"),
  ],
  [
    "endless headers",
    (socket) => endless(socket, "HTTP/1.1 200 OK\r\n", `x-filler: ${"y".repeat(1_000)}\r\n`),
    indeterminate("malformed"),
  ],
];

export function byteByByte(socket: Socket, text: string): void {
  const [first, rest] = [text.slice(0, 1), text.slice(1)];
  socket.write(first);
  if (rest !== "") setTimeout(() => byteByByte(socket, rest), 1);
}

/** Writes `more` again and again, as fast as the client reads. */
export function endless(socket: Socket, start: string, more: string): void {
  socket.write(start);
  const repeat = (error?: Error | null): void => {
    if (!error) socket.write(more, repeat);
  };
  repeat();
}

/** Writes `more` again and again, slowly. */
export function dribble(socket: Socket, start: string, more: string): void {
  socket.write(start);
  const timer = setInterval(() => socket.write(more), 20);
  socket.on("close", () => clearInterval(timer));
}
