import { execFile } from "node:child_process";
import { createServer as createHttp1 } from "node:http";
import { createSecureServer, createServer, type Http2Server, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo, Server, Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { BurstTarget } from "../../dev/benchmarks/burst-target.ts";
import { selfSigned } from "../../dev/testing/certificate.ts";
import { frames, startRawHttp2 } from "../../dev/testing/raw-http2-server.ts";
import { RawServer, until, untilNothingIsOpen } from "../../dev/testing/raw-server.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { type BurstRequest, burst } from "./burst.ts";
import { Http2Connection } from "./http2-exchange.ts";

const REQUEST: HttpRequest = { method: "POST", path: "/orders", headers: { "idempotency-key": "k" }, body: "{}" };
const LONG_MS = 60_000;
const SHORT_MS = 300;

const certificate = selfSigned();
afterAll(() => certificate[Symbol.dispose]());

const indeterminate = (reason: string) => ({ kind: "indeterminate", reason });

/** Each case has the raw frames with which the server responds, and the expected outcome. */
const responses: readonly [name: string, reply: (socket: Socket, stream: number) => unknown, outcome: object][] = [
  [
    "a whole response",
    (socket, id) => send(socket, frames.answer(id), frames.body(id, "all", { isLast: true })),
    { kind: "responded", status: 200, body: { text: "all", bytes: 3 } },
  ],
  [
    "a whole response and a reset behind it",
    (socket, id) => send(socket, frames.answer(id), frames.body(id, "all", { isLast: true }), frames.reset(id, 0)),
    { kind: "responded", status: 200, body: { text: "all", bytes: 3 } },
  ],
  [
    "a refused stream",
    (socket, id) => send(socket, frames.reset(id, 7)),
    { kind: "refused", reason: "REFUSED_STREAM" },
  ],
  ["a reset with an error", (socket, id) => send(socket, frames.reset(id, 2)), indeterminate("reset")],
  ["a reset without an error", (socket, id) => send(socket, frames.reset(id, 0)), indeterminate("reset")],
  // A server has not processed the streams after the last stream id in its GOAWAY (RFC 9113 section 8.7).
  [
    "GOAWAY that leaves the stream out",
    (socket) => send(socket, frames.goAway(0, 0)),
    { kind: "refused", reason: "REFUSED_STREAM" },
  ],
  ["GOAWAY with an error", (socket, id) => send(socket, frames.goAway(id, 2)), { kind: "indeterminate" }],
  [
    "GOAWAY and a close",
    (socket, id) => {
      send(socket, frames.goAway(id, 0));
      socket.end();
    },
    indeterminate("closed"),
  ],
  ["a close", (socket) => socket.end(), indeterminate("closed")],
  ["a reset of the connection", (socket) => socket.resetAndDestroy(), indeterminate("reset")],
  [
    "a cancelled body",
    (socket, id) => half(socket, id, () => send(socket, frames.reset(id, 8))),
    indeterminate("truncated"),
  ],
  [
    "a body reset with an error",
    (socket, id) => half(socket, id, () => send(socket, frames.reset(id, 2))),
    indeterminate("truncated"),
  ],
  ["a body cut by a close", (socket, id) => half(socket, id, () => socket.end()), indeterminate("truncated")],
  [
    "a body cut by a reset of the connection",
    (socket, id) => half(socket, id, () => socket.resetAndDestroy()),
    indeterminate("truncated"),
  ],
  [
    "a body cut by GOAWAY",
    (socket, id) => half(socket, id, () => send(socket, frames.goAway(id, 2))),
    indeterminate("truncated"),
  ],
];

test.each(responses)("%s", async (_, reply, expected) => {
  await using server = await startRawHttp2(reply);
  expect(await fired(server.url, LONG_MS)).toMatchObject(expected);
  await untilNothingIsOpen(server);
});

test.each<[string, (socket: Socket, stream: number) => unknown]>([
  ["nothing", () => undefined],
  ["a body that stalls", (socket, id) => half(socket, id, () => undefined)],
])("%s until the limit is a timeout", async (_, reply) => {
  await using server = await startRawHttp2(reply);
  expect(await fired(server.url, SHORT_MS)).toEqual(indeterminate("timeout"));
  await untilNothingIsOpen(server);
});

test("GOAWAY in a burst: the streams before it get responses, the others are refused, and the burst ends", async () => {
  await using server = await startRawHttp2((socket, id) => {
    if (id === 5) send(socket, frames.goAway(3, 0));
    if (id <= 3) setTimeout(() => send(socket, frames.answer(id), frames.body(id, "all", { isLast: true })), 50);
  });
  const outcomes = await firedTogether(server.url, LONG_MS, 4);
  const refused = { kind: "refused", reason: "REFUSED_STREAM" };
  expect(outcomes).toMatchObject([{ status: 200 }, { status: 200 }, refused, refused]);
});

test("interim responses, trailers, and an error status do not change the outcome", async () => {
  await using server = await http2Server((stream) => {
    stream.additionalHeaders({ ":status": 103 });
    stream.respond({ ":status": 422, "x-a": "1" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "x-t": "1" }));
    stream.end("no");
  });
  expect(await fired(server.url, LONG_MS)).toMatchObject({
    status: 422,
    headers: { "x-a": "1" },
    body: { text: "no" },
  });
});

test("a response before the release is the outcome", async () => {
  await using server = await http2Server(
    () => undefined,
    (stream) => {
      stream.respond({ ":status": 401 });
      stream.end("no");
    },
  );
  expect(await fired(server.url, LONG_MS)).toMatchObject({ kind: "responded", status: 401 });
});

test("an oversized response is read up to the limit", async () => {
  const mebibyte = Buffer.alloc(1024 * 1024, "y");
  let taken = 0;
  await using server = await http2Server((stream) => {
    stream.respond({ ":status": 200 });
    const more = (error?: Error | null): void => {
      if (taken >= 100 || error) return;
      taken += 1;
      stream.write(mebibyte, more);
    };
    more();
  });
  expect(await fired(server.url, LONG_MS)).toEqual(indeterminate("oversized"));
  await sleep(50);
  expect(taken).toBeLessThan(30);
});

test.each(["before the release", "after the release"])("the client hangs up %s", async (when) => {
  let code = -1;
  await using server = await http2Server(
    () => undefined,
    (stream) =>
      stream.on("close", () => {
        code = stream.rstCode;
      }),
  );
  using connection = new Http2Connection(server.url);
  const exchange = connection.open(REQUEST, { barrier: "http2", timeoutMs: LONG_MS });
  await connection.settle();
  if (when === "after the release") {
    exchange.release();
    await connection.settle();
  }
  exchange.abort();
  expect(await exchange.outcome).toEqual(indeterminate("aborted"));
  exchange.release();
  exchange.abort();
  await until("the service hears that the stream was cancelled", () => code === 8);
});

test.each<[string, HttpRequest]>([
  ["a body", REQUEST],
  ["a body of one byte", { ...REQUEST, body: "1" }],
  ["an empty body", { ...REQUEST, body: "" }],
  ["DELETE without a body", { ...REQUEST, method: "DELETE", body: "" }],
  ["GET", { ...REQUEST, method: "GET", body: "" }],
  ["DELETE with a body", { ...REQUEST, method: "DELETE" }],
])("%s has reached the service before the release, except its last byte", async (_, request) => {
  let begun = 0;
  let body = "";
  let isWhole = false;
  await using server = await http2Server(
    (stream) => {
      isWhole = true;
      stream.respond({ ":status": 200 });
      stream.end();
    },
    (stream) => {
      begun += 1;
      stream.on("data", (piece: Buffer) => {
        body += piece.toString();
      });
    },
  );
  using connection = new Http2Connection(server.url);
  const exchange = connection.open(request, { barrier: "http2", timeoutMs: LONG_MS });
  expect(await connection.settle()).toBe(true);
  await expect
    .poll(() => ({ begun, body, isWhole }))
    .toEqual({ begun: 1, body: request.body.slice(0, -1), isWhole: false });
  exchange.release();
  expect(await exchange.outcome).toMatchObject({ kind: "responded", status: 200 });
  expect(body).toBe(request.body);
});

test("the requests of a burst end in one segment", async () => {
  await using target = await BurstTarget.start();
  for (let round = 0; round < 5; round += 1) {
    const outcomes = await firedTogether(target.url("relay"), LONG_MS, 50);
    expect(outcomes.filter(({ kind }) => kind === "responded")).toHaveLength(50);
    const { arrivals, release } = await target.takeArrivals();
    expect(arrivals).toHaveLength(50);
    expect(release).toEqual({ requests: 50, segments: 1 });
  }
});

test("a burst beyond the service's limit for one connection uses more connections, and all of it is in flight", async () => {
  const held: ServerHttp2Stream[] = [];
  const sessions = new Set<unknown>();
  const server = createServer({ settings: { maxConcurrentStreams: 10 } });
  await using target = await listening(
    reacting(server, (stream) => {
      sessions.add(stream.session);
      held.push(stream);
      if (held.length < 30) return;
      for (const one of held) {
        one.respond({ ":status": 201 });
        one.end("{}");
      }
    }),
  );
  const outcomes = await firedTogether(target.url, 10_000, 30);
  expect(outcomes.filter(({ kind }) => kind === "responded")).toHaveLength(30);
  expect(sessions.size).toBe(3);
});

test("the host that a request names is its authority", async () => {
  let authority: unknown;
  const server = createServer((request, response) => {
    authority = request.headers[":authority"];
    response.end("{}");
  });
  await using target = await listening(server);
  await firedShots(target.url, LONG_MS, [duplicateOf({ ...REQUEST, headers: { host: "shop.example" } })]);
  expect(authority).toBe("shop.example");
});

test("nothing listens: refused, which proves that nothing was executed", async () => {
  const server = await RawServer.start();
  const { url } = server;
  await server[Symbol.asyncDispose]();
  expect(await firedTogether(url, LONG_MS, 3)).toEqual(Array(3).fill({ kind: "refused", reason: "ECONNREFUSED" }));
});

test("a request that cannot be sent is refused, and the others go out", async () => {
  await using server = await http2Server((stream) => {
    stream.respond({ ":status": 200 });
    stream.end();
  });
  const bad = { ...REQUEST, headers: { "http2-settings": "AAMAAABk" } };
  const outcomes = await firedShots(server.url, LONG_MS, [REQUEST, bad].map(duplicateOf));
  expect(outcomes).toMatchObject([{ kind: "responded" }, { kind: "refused" }]);
});

test("a target that speaks only HTTP/1.1 gives no response, and does not block the burst", async () => {
  await using server = await listening(createHttp1((_, response) => response.end("{}")));
  expect(await fired(server.url, LONG_MS)).toMatchObject({ kind: "indeterminate" });
});

test("a TLS target whose certificate is not trusted is refused, with the reason", async () => {
  await using server = await tlsTarget();
  expect(await fired(server.url, LONG_MS)).toEqual({ kind: "refused", reason: "DEPTH_ZERO_SELF_SIGNED_CERT" });
});

test("a TLS target whose certificate is trusted", async () => {
  await using server = await tlsTarget();
  const created = { kind: "responded", status: 201, body: { text: "{}" } };
  expect(await firedByTrustingProcess(server.url)).toMatchObject([created, created]);
});

async function fired(url: URL, timeoutMs: number): Promise<Outcome | undefined> {
  const [outcome] = await firedTogether(url, timeoutMs, 1);
  return outcome;
}

function firedTogether(url: URL, timeoutMs: number, duplicates: number): Promise<readonly Outcome[]> {
  return firedShots(
    url,
    timeoutMs,
    Array.from({ length: duplicates }, () => duplicateOf(REQUEST)),
  );
}

function duplicateOf(request: HttpRequest): BurstRequest {
  return { replica: 0, request, abortAfterMs: null };
}

async function firedShots(url: URL, timeoutMs: number, requests: readonly BurstRequest[]): Promise<readonly Outcome[]> {
  const options = {
    barrier: "http2",
    timeoutMs,
    urls: [],
    http2Urls: [url],
    now: () => performance.now() * 1000,
  } as const;
  const completions = await burst(requests, options, () => undefined);
  return completions.map(({ outcome }) => outcome);
}

function send(socket: Socket, ...some: readonly Buffer[]): void {
  socket.write(Buffer.concat(some));
}

/** Sends the headers and a part of the body, and calls `then` a moment later. */
function half(socket: Socket, stream: number, then: () => unknown): void {
  send(socket, frames.answer(stream), frames.body(stream, "half"));
  setTimeout(then, 30);
}

interface Listening extends AsyncDisposable {
  readonly url: URL;
}

async function http2Server(
  onWhole: (stream: ServerHttp2Stream) => void,
  onHeaders: (stream: ServerHttp2Stream) => void = () => undefined,
): Promise<Listening> {
  return listening(reacting(createServer(), onWhole, onHeaders));
}

function reacting(
  server: Http2Server,
  onWhole: (stream: ServerHttp2Stream) => void,
  onHeaders: (stream: ServerHttp2Stream) => void = () => undefined,
): Http2Server {
  return server.on("stream", (stream) => {
    stream.on("error", () => undefined);
    stream.on("end", () => onWhole(stream));
    onHeaders(stream);
    stream.resume();
  });
}

async function tlsTarget(): Promise<Listening> {
  const { key, cert } = certificate;
  const server = createSecureServer({ key, cert });
  const { url, ...rest } = await listening(
    reacting(server, (stream) => {
      stream.respond({ ":status": 201 });
      stream.end("{}");
    }),
  );
  return { ...rest, url: new URL(`https://127.0.0.1:${url.port}`) };
}

async function listening(server: Server): Promise<Listening> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(() => resolve())),
  };
}

/** Sends from a new process, because Node reads the trusted certificates only at startup. */
async function firedByTrustingProcess(url: URL): Promise<unknown> {
  const program = `
    import { burst } from ${JSON.stringify(new URL("./burst.js", import.meta.url).href)};
    const duplicateOf = { replica: 0, request: ${JSON.stringify(REQUEST)}, abortAfterMs: null };
    const urls = [new URL(${JSON.stringify(url.href)})];
    const options = { barrier: "http2", timeoutMs: 5_000, urls, http2Urls: urls, now: () => 0 };
    const completions = await burst([duplicateOf, duplicateOf], options, () => undefined);
    console.log(JSON.stringify(completions.map(({ outcome }) => outcome)));
  `;
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], {
    env: { ...process.env, NODE_EXTRA_CA_CERTS: certificate.certPath },
  });
  expect(stderr).toBe("");
  return JSON.parse(stdout);
}

test("a connection that is closed while it connects has not settled, and causes no error", async () => {
  await using server = await listening(createServer());
  const connection = new Http2Connection(server.url);
  const isSettled = connection.settle();
  connection[Symbol.dispose]();
  expect(await isSettled).toBe(false);
  // Wait, because Node also emits "connect" for a destroyed session.
  await sleep(SHORT_MS);
});
