/**
 * Test cases for Idemproof's HTTP clients. Each has a raw server behaviour, and the outcome that every client must
 * report.
 */
import { createHash } from "node:crypto";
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

/** `method` overrides the method of `REQUEST`. */
type Answer = readonly [name: string, reply: (socket: Socket) => unknown, outcome: object, method?: string];

const EURO = Buffer.from("HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\n€");
const ZIPPED = gzipSync("{}");
const LONG_TEXT = "€".repeat(100_000);

export const answers: readonly Answer[] = [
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
  [
    "a compressed response in chunks",
    (socket) =>
      socket.write(
        `HTTP/1.1 201 Created\r\ncontent-encoding: gzip\r\ntransfer-encoding: chunked\r\n\r\n${[...ZIPPED].map((byte) => `1\r\n${String.fromCharCode(byte)}\r\n`).join("")}0\r\n\r\n`,
        "latin1",
      ),
    created,
  ],
  [
    "a character that lies across two packets",
    (socket) => socket.write(EURO.subarray(0, -1), () => setTimeout(() => socket.write(EURO.subarray(-1)), 10)),
    { body: { text: "€", bytes: 3 } },
  ],
  [
    "a body that takes many reads",
    (socket) => socket.write(`HTTP/1.1 200 OK\r\ncontent-length: 300000\r\n\r\n${LONG_TEXT}`),
    { body: { bytes: 300_000, digest: createHash("sha256").update(LONG_TEXT).digest("hex") } },
  ],
  [
    "a body that is not text",
    (socket) => socket.write("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n\xff\xfe", "latin1"),
    { body: { text: "\ufffd\ufffd", digest: createHash("sha256").update("\xff\xfe", "latin1").digest("hex") } },
  ],
  [
    "a Connection: close, and an end that comes later",
    (socket) =>
      socket.write(CREATED.replace("\r\n", "\r\nconnection: close\r\n"), () => socket.removeAllListeners("data")),
    created,
  ],
  [
    "HTTP/1.0 with a length, and an end that comes later",
    (socket) => socket.write(CREATED.replace("1.1", "1.0"), () => socket.removeAllListeners("data")),
    created,
  ],
  [
    "interim responses before the final one",
    (socket) => socket.write(`HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n${CREATED}`),
    created,
  ],
  [
    "a length in the response to a HEAD",
    (socket) => socket.write("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n"),
    { status: 200, body: { text: "", bytes: 0 } },
    "HEAD",
  ],
  [
    "a length in a 304",
    (socket) => socket.write("HTTP/1.1 304 Not Modified\r\ncontent-length: 9\r\n\r\n"),
    { status: 304, body: { text: "", bytes: 0 } },
  ],
  [
    "headers without a value",
    (socket) => socket.write("HTTP/1.1 200 OK\r\nx-a:\r\nx-b: \r\nx-c: 1\r\ncontent-length: 0\r\n\r\n"),
    { headers: { "x-a": "", "x-b": "", "x-c": "1" } },
  ],
  ["a second response that no request asked for", (socket) => socket.write(`${CREATED}${CHUNKED}0\r\n\r\n`), created],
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
  [
    "an end before the promised length, after a Connection: close",
    (socket) => socket.end("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 9\r\n\r\nhalf"),
    indeterminate("truncated"),
  ],
  [
    "an end within a chunk, after a Connection: close",
    (socket) => socket.end("HTTP/1.1 200 OK\r\nconnection: close\r\ntransfer-encoding: chunked\r\n\r\n9\r\n{}"),
    indeterminate("truncated"),
  ],
  [
    "an endless body",
    (socket) => endless(socket, CHUNKED, `10000\r\n${"y".repeat(0x10000)}\r\n`),
    indeterminate("oversized"),
  ],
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

/** The server behaviours that must end in a client timeout. */
export const stalls: readonly (readonly [name: string, reply: (socket: Socket) => unknown])[] = [
  ["no response", () => undefined],
  ["headers that never end", (socket) => dribble(socket, "HTTP/1.1 200 OK\r\n", "x: y\r\n")],
  ["a body that stalls", (socket) => socket.write("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf")],
  ["interim responses only", (socket) => dribble(socket, "", "HTTP/1.1 102 Processing\r\n\r\n")],
];

function byteByByte(socket: Socket, text: string): void {
  const [first, rest] = [text.slice(0, 1), text.slice(1)];
  socket.write(first);
  if (rest !== "") setTimeout(() => byteByByte(socket, rest), 1);
}

/** Writes `more` again and again, as fast as the client reads. */
function endless(socket: Socket, start: string, more: string): void {
  socket.write(start);
  const repeat = (error?: Error | null): void => {
    if (!error) socket.write(more, repeat);
  };
  repeat();
}

/** Writes `more` again and again, slowly. */
function dribble(socket: Socket, start: string, more: string): void {
  socket.write(start);
  const timer = setInterval(() => socket.write(more), 20);
  socket.on("close", () => clearInterval(timer));
}
