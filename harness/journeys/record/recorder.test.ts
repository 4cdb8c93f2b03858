import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { openExchange } from "../../http/burst/exchange.ts";
import { sendOnce } from "../../http/burst/send-once.ts";
import { REQUESTS_MAX } from "../../model/target/journeys.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { Recorder } from "./recorder.ts";
import { ALL_BODIES_BYTES_MAX, BODY_BYTES_MAX, RecordingLimits } from "./recording-limits.ts";

const EXPORT = Buffer.alloc(9_000_000, "a row\n");

async function recording() {
  const seen: { headers: string[]; body: Buffer; beside: number }[] = [];
  const requests: HttpRequest[] = [];
  const outcomes: (Outcome | null)[] = [];
  let open = 0;
  const server = createServer(async (request, response) => {
    const beside = open++;
    seen.push({ headers: request.rawHeaders.slice(0, -2), body: await buffer(request), beside });
    await sleep(10);
    open -= 1;
    response.end(request.url === "/export" ? EXPORT : "ok");
  }).on("upgrade", (_, socket) => socket.pipe(socket).write("HTTP/1.1 101 Switching Protocols\r\n\r\n"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const service = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const recorder = await Recorder.open(service, 0, async (request, send) => {
    requests.push(request);
    outcomes.push(await send());
  });
  onTestFinished(async () => {
    await recorder[Symbol.asyncDispose]();
    server.close().closeAllConnections();
  });
  return { seen, requests, outcomes, service, recorder };
}

test("a recorded upload is sent again with the same headers and bytes", async () => {
  const { seen, requests, service, recorder } = await recording();
  const body = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 256));
  await fetch(recorder.url, { method: "PUT", body, headers: { "If-Match": '"7"', Origin: "http://shop.test" } });
  for (const request of requests)
    await sendOnce(service, request, { timeoutMs: 60_000, signal: new AbortController().signal });
  expect(seen[0]?.headers).toEqual(expect.arrayContaining(["If-Match", '"7"', recorder.url.host]));
  expect(seen[0]?.body.equals(body)).toBe(true);
  expect(seen[1]).toEqual(seen[0]);
});

test.each([true, false])("a service gets its own address as Host only if it refuses others: %s", async (isStrict) => {
  const open = async () => {
    const server = createServer(({ headers, socket }, response) => {
      const isOwn = headers.host === `127.0.0.1:${socket.localPort}`;
      const isForged = headers.origin !== undefined && headers.origin !== `http://${headers.host}`;
      response.writeHead(isForged || (isStrict && !isOwn) ? 404 : 200).end(String(isOwn));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  };
  const requests: HttpRequest[] = [];
  await using recorder = await Recorder.open(await open(), 0, async (request, send) => {
    requests.push(request);
    await send();
  });
  await recorder.checkHost("GET /health");
  const response = await fetch(recorder.url, { method: "PUT", headers: { origin: recorder.url.origin } });
  expect([response.status, await response.text()]).toEqual([200, String(isStrict)]);
  const options = { timeoutMs: 60_000, signal: new AbortController().signal };
  expect(await sendOnce(await open(), requests[0] ?? expect.unreachable(), options)).toMatchObject({ status: 200 });
});

test("a request whose Host is refused is recorded once, with the service's own, although the health check takes any", async () => {
  const server = createServer(({ url, headers, socket }, response) => {
    const isRefused = url !== "/health" && headers.host !== `127.0.0.1:${socket.localPort}`;
    response.writeHead(isRefused ? 403 : 200).end(isRefused ? "Invalid Host header" : "ok");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const service = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const requests: HttpRequest[] = [];
  await using recorder = await Recorder.open(service, 0, async (request, send) => {
    await send();
    requests.push(request);
  });
  await recorder.checkHost("GET /health");
  const response = await fetch(recorder.url, { method: "POST", body: "an order" });
  expect([response.status, requests.length]).toEqual([200, 1]);
  const options = { timeoutMs: 60_000, signal: new AbortController().signal };
  expect(await sendOnce(service, requests[0] ?? expect.unreachable(), options)).toMatchObject({ status: 200 });
});

test("parallel requests pass one at a time", async () => {
  const { seen, recorder } = await recording();
  await Promise.all([1, 2, 3].map((number) => fetch(recorder.url, { method: "POST", body: `${number}` })));
  expect(seen.map(({ beside }) => beside)).toEqual([0, 0, 0]);
});

test("a WebSocket passes through in both directions, and is not recorded", async () => {
  const { requests, recorder } = await recording();
  const socket = connect(Number(recorder.url.port), "127.0.0.1").on("error", () => undefined);
  socket.write("GET /live HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  expect(String(await once(socket, "data"))).toContain("101");
  socket.write("ping");
  expect(String(await once(socket, "data"))).toBe("ping");
  expect([requests, recorder.hasUpgrades]).toEqual([[], true]);
});

test.each(["none", "last-header-byte", "last-body-byte"] as const)(
  "a large upload and its large response are the same in a play with the barrier %s",
  async (barrier) => {
    const { seen, requests, outcomes, service, recorder } = await recording();
    const body = randomBytes(500_000);
    const response = await fetch(new URL("/export", recorder.url), { method: "PUT", body });
    expect(EXPORT.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
    const exchange = openExchange(service, requests[0] ?? expect.unreachable(), { barrier, timeoutMs: 20_000 });
    await exchange.atBarrier;
    exchange.wake();
    exchange.release();
    const bodies = [outcomes[0], await exchange.outcome].map((one) => one?.kind === "responded" && one.body);
    expect(bodies).toEqual([expect.objectContaining({ bytes: EXPORT.length, digest: expect.any(String) }), bodies[0]]);
    expect(seen.map((one) => one.body.equals(body))).toEqual([true, true]);
  },
);

test("a body above the limit is refused by its header, and so is each later request", async () => {
  const { seen, recorder } = await recording();
  const socket = connect(Number(recorder.url.port), "127.0.0.1");
  socket.write(`PUT /files/7?token=abc HTTP/1.1\r\nHost: a\r\nContent-Length: ${BODY_BYTES_MAX + 1}\r\n\r\n`);
  expect(String(await once(socket, "data"))).toMatch(/^HTTP\/1.1 413/);
  socket.destroy();
  expect(recorder.limits.refusal).toMatch(/more than 128 MiB to PUT \/files\/#, .*: let it upload a smaller file$/);
  expect([(await fetch(recorder.url)).status, seen.length]).toEqual([413, 0]);
});

test("the number of requests and the sum of their bodies have limits", () => {
  const [many, large] = [new RecordingLimits(), new RecordingLimits()];
  expect(Array.from({ length: REQUESTS_MAX + 1 }, () => many.admitsRequest()).indexOf(false)).toBe(REQUESTS_MAX);
  expect(many.refusal).toContain("more than 10,000 requests");
  expect([ALL_BODIES_BYTES_MAX, 1].map((more) => large.admitsBody("PUT", "/", 1, more))).toEqual([true, false]);
});
