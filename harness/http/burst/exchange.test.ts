import { execFile } from "node:child_process";
import { createServer as createHttp } from "node:http";
import { createServer as createHttps } from "node:https";
import type { AddressInfo, Server } from "node:net";
import { promisify } from "node:util";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { selfSigned } from "../../dev/testing/certificate.ts";
import { CREATED, created, indeterminate, REQUEST } from "../../dev/testing/raw-responses.ts";
import { countOf, isWhole, RawServer, until, untilNothingIsOpen } from "../../dev/testing/raw-server.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { type Exchange, openExchange } from "./exchange.ts";

const LONG_MS = 60_000;
const SHORT_MS = 300;

const certificate = selfSigned();
afterAll(() => certificate[Symbol.dispose]());

test("the limit counts from the release", async () => {
  await using server = await RawServer.start(({ socket, received }) => isWhole(received()) && socket.write(CREATED));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: SHORT_MS });
  await exchange.atBarrier;
  await vi.advanceTimersByTimeAsync(2 * SHORT_MS);
  exchange.release();
  expect(await exchange.outcome).toMatchObject(created);
});

test("an oversized response is read up to the limit, and the connection closes", async () => {
  const mebibyte = Buffer.alloc(1024 * 1024, "y");
  let taken = 0;
  await using server = await RawServer.start(({ socket, received }) => {
    if (!isWhole(received())) return;
    socket.write(`HTTP/1.1 200 OK\r\ncontent-length: ${100 * mebibyte.length}\r\n\r\n`);
    const more = (error?: Error | null): void => {
      if (taken >= 100 || error) return;
      taken += 1;
      socket.write(mebibyte, more);
    };
    more();
  });
  expect(await fired(server.url, LONG_MS)).toEqual(indeterminate("oversized"));
  await untilNothingIsOpen(server);
  // The client reads four chunks. Kernel buffers on both sides hold a few more.
  expect(taken).toBeLessThan(30);
});

test("nothing listens: refused, which proves that nothing was executed", async () => {
  const server = await RawServer.start();
  const { url } = server;
  await server[Symbol.asyncDispose]();
  expect(await fired(url, LONG_MS)).toEqual({ kind: "refused", reason: "ECONNREFUSED" });
});

test("a request that cannot be written is refused before anything is sent", async () => {
  await using server = await RawServer.start();
  const request = { ...REQUEST, headers: { "idempotency-key": "a\r\nb" } };
  const exchange = openExchange(server.url, request, { barrier: "none", timeoutMs: LONG_MS });
  await exchange.atBarrier;
  exchange.release();
  expect(await exchange.outcome).toMatchObject({
    kind: "refused",
    reason: expect.stringContaining("Invalid character"),
  });
  await untilNothingIsOpen(server);
  expect(server.received).toBe("");
});

test("a response before the release is the outcome, and the release then starts nothing", async () => {
  await using server = await RawServer.start(({ socket, received }) => {
    if (received().includes("\r\n\r\n")) socket.write("HTTP/1.1 401 Unauthorized\r\ncontent-length: 0\r\n\r\n");
  });
  const timers = countOf("Timeout");
  const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: LONG_MS });
  expect(await exchange.outcome).toMatchObject({ kind: "responded", status: 401 });
  await exchange.atBarrier;
  exchange.release();
  await untilNothingIsOpen(server);
  expect(countOf("Timeout")).toBeLessThanOrEqual(timers);
});

test("a request does not ask for a close, which would reset the connection of a target that responds early", async () => {
  await using server = await RawServer.start(({ socket, received }) => {
    if (!received().includes("\r\n\r\n")) return;
    // Closing a connection with unread bytes resets it, and a response that the client has not read by then is lost.
    if (/^connection: close/im.test(received().toString())) socket.resetAndDestroy();
    else socket.write(CREATED);
  });
  const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: LONG_MS });
  await exchange.atBarrier;
  exchange.release();
  expect(await exchange.outcome).toMatchObject(created);
  await untilNothingIsOpen(server);
});

test.each<[string, (exchange: Exchange, server: RawServer) => unknown]>([
  ["before the release", (exchange) => exchange.abort()],
  [
    "in the tick of the release",
    (exchange) => {
      exchange.release();
      exchange.abort();
    },
  ],
  [
    "while the service works",
    async (exchange, server) => {
      exchange.release();
      await until("the whole request", () => server.received.endsWith(REQUEST.body));
      exchange.abort();
    },
  ],
])("the client hangs up %s", async (_, hangUp) => {
  await using server = await RawServer.start(() => undefined);
  const timers = countOf("Timeout");
  const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: LONG_MS });
  await exchange.atBarrier;
  await hangUp(exchange, server);
  expect(await exchange.outcome).toEqual(indeterminate("aborted"));
  exchange.abort();
  exchange.release();
  await untilNothingIsOpen(server);
  expect(countOf("Timeout")).toBeLessThanOrEqual(timers);
});

test("the client hangs up before there is a connection", async () => {
  await using server = await RawServer.start();
  const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: LONG_MS });
  exchange.abort();
  await exchange.atBarrier;
  expect(await exchange.outcome).toEqual(indeterminate("aborted"));
  await untilNothingIsOpen(server);
});

test("the service hangs up before the release", async () => {
  await using server = await RawServer.start(({ socket }) => socket.resetAndDestroy());
  const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: LONG_MS });
  expect(await exchange.outcome).toEqual(indeterminate("reset"));
  exchange.release();
  await untilNothingIsOpen(server);
});

test("an IPv6 loopback target", { tags: "ipv6" }, async () => {
  await using server = await RawServer.start(
    ({ socket, received }) => isWhole(received()) && socket.write(CREATED),
    "::1",
  );
  expect(await fired(new URL(`http://[::1]:${server.port}`), LONG_MS)).toMatchObject(created);
  expect(server.received).toContain(`\r\nHost: [::1]:${server.port}\r\n`);
});

test("the path of the service's URL comes before the path of the request", async () => {
  await using server = await listening(createHttp((request, response) => response.end(request.url)));
  expect(await fired(new URL("/base/", server.url), LONG_MS)).toMatchObject({ body: { text: "/base/orders" } });
});

test("a TLS target whose certificate is not trusted is refused, with the reason", async () => {
  await using server = await tlsTarget();
  expect(await fired(server.url, LONG_MS)).toEqual({ kind: "refused", reason: "DEPTH_ZERO_SELF_SIGNED_CERT" });
});

test.each(["localhost", "127.0.0.1"])(
  "a TLS target at %s whose certificate is trusted, through every barrier",
  async (host) => {
    await using server = await tlsTarget();
    const outcomes = await firedByTrustingProcess(new URL(`https://${host}:${server.url.port}`));
    expect(outcomes).toMatchObject([created, created, created]);
  },
);

async function fired(url: URL, timeoutMs: number): Promise<Outcome> {
  const exchange = openExchange(url, REQUEST, { barrier: "last-body-byte", timeoutMs });
  await exchange.atBarrier;
  exchange.release();
  return exchange.outcome;
}

async function listening(server: Server): Promise<{ url: URL } & AsyncDisposable> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: new URL(`http://127.0.0.1:${port}`),
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(() => resolve())),
  };
}

async function tlsTarget(): Promise<{ url: URL } & AsyncDisposable> {
  const { key, cert } = certificate;
  const server = await listening(
    createHttps({ key, cert }, (request, response) => {
      request.resume().on("end", () => response.writeHead(201).end("{}"));
    }) as unknown as Server,
  );
  return { ...server, url: new URL(`https://127.0.0.1:${server.url.port}`) };
}

/** Sends from a new process, because Node reads the trusted certificates only at startup. */
async function firedByTrustingProcess(url: URL): Promise<unknown> {
  const program = `
    import { openExchange } from ${JSON.stringify(new URL("./exchange.js", import.meta.url).href)};
    const outcomes = [];
    for (const barrier of ["last-body-byte", "last-header-byte", "none"]) {
      const exchange = openExchange(new URL(${JSON.stringify(url.href)}), ${JSON.stringify(REQUEST)}, { barrier, timeoutMs: 60_000 });
      await exchange.atBarrier;
      exchange.release();
      outcomes.push(await exchange.outcome);
    }
    console.log(JSON.stringify(outcomes));
  `;
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], {
    env: { ...process.env, NODE_EXTRA_CA_CERTS: certificate.certPath },
  });
  expect(stderr).toBe("");
  return JSON.parse(stdout);
}
