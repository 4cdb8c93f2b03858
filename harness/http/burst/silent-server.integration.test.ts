import { createServer, type Server } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Barrier } from "../../model/run/event.ts";
import { burst } from "./burst.ts";

let server: Server;
let base: URL;

/** Accepts connections and sends nothing, like a process that is stopped. */
beforeAll(async () => {
  server = createServer((socket) => socket.on("error", () => undefined));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  base = new URL(`http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`);
});
afterAll(() => void server.close());

const BARRIERS: readonly Barrier[] = ["none", "last-body-byte", "last-header-byte", "http2"];

function burstAt(barrier: Barrier, timeoutMs: number, signal: AbortSignal) {
  const request = { method: "POST", path: "/", headers: {}, body: "{}" };
  const requests = [1, 2].map(() => ({ replica: 0, request, abortAfterMs: null }));
  const options = { barrier, timeoutMs, urls: [base], http2Urls: [base], now: () => performance.now() * 1000, signal };
  return burst(requests, options, () => undefined);
}

test.concurrent.each(BARRIERS)("a burst at a server that sends nothing ends with timeouts: %s", async (barrier) => {
  const completions = await burstAt(barrier, 300, new AbortController().signal);
  expect(completions.map(({ outcome }) => outcome)).toEqual([
    { kind: "indeterminate", reason: "timeout" },
    { kind: "indeterminate", reason: "timeout" },
  ]);
});

test.concurrent.each(BARRIERS)("a burst ends when the run must stop: %s", async (barrier) => {
  const stop = new AbortController();
  setTimeout(() => stop.abort(), 200);
  const completions = await burstAt(barrier, 600_000, stop.signal);
  expect(completions.map(({ outcome }) => outcome)).toEqual([
    { kind: "indeterminate", reason: "aborted" },
    { kind: "indeterminate", reason: "aborted" },
  ]);
});
