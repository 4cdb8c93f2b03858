import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { startRawHttp2 } from "../../dev/testing/raw-http2-server.ts";
import { countOf, isWhole, type RawConnection, RawServer, untilNothingIsOpen } from "../../dev/testing/raw-server.ts";
import type { Barrier } from "../../model/run/event.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { type BurstOptions, type BurstRequest, burst, type Completion } from "./burst.ts";

const CREATED = "HTTP/1.1 201 Created\r\ncontent-length: 2\r\n\r\n{}";
/** This timeout is long enough for a response on a busy machine. */
const TIMEOUT_MS = 1_500;
const BARRIERS: readonly Barrier[] = ["last-body-byte", "last-header-byte", "none"];

/** What the server does with a request to each path. */
const behaviours: Record<string, (connection: RawConnection) => unknown> = {
  "/answers": ({ socket }) => socket.write(CREATED),
  "/answers-later": ({ socket }) => setTimeout(() => socket.write(CREATED), 50),
  "/closes": ({ socket }) => socket.end(),
  "/resets": ({ socket }) => socket.resetAndDestroy(),
  "/cuts": ({ socket }) => socket.end("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf"),
  "/babbles": ({ socket }) => socket.write("no HTTP at all\r\n\r\n"),
  "/stalls": () => undefined,
};

test.each(BARRIERS)("%s: every request completes once, in its place, and no connection stays open", async (barrier) => {
  await using server = await RawServer.start(behave);
  const timers = countOf("Timeout");
  const paths = Array.from({ length: 56 }, (_, index) => Object.keys(behaviours)[index % 7] ?? "");
  const completed = new Map<number, number>();
  const completions = await fire(
    paths.map((path) => requestTo(path)),
    { barrier, urls: [server.url] },
    (index) => completed.set(index, (completed.get(index) ?? 0) + 1),
  );
  expect([...completed.values()]).toEqual(paths.map(() => 1));
  expect(completions.map(({ outcome }, index) => [paths[index], summary(outcome)])).toEqual(
    paths.map((path) => [path, expected[path]]),
  );
  for (const { releasedAt, completedAt } of completions) expect(completedAt).toBeGreaterThanOrEqual(releasedAt);
  await untilNothingIsOpen(server);
  expect(countOf("Timeout")).toBeLessThanOrEqual(timers);
});

const expected: Record<string, string> = {
  "/answers": "201",
  "/answers-later": "201",
  "/closes": "closed",
  "/resets": "reset",
  "/cuts": "truncated",
  "/babbles": "malformed",
  "/stalls": "timeout",
};

test("no request is released before the last one has a connection", async () => {
  let firstWholeAt = 0;
  let shakenAt = 0;
  await using quick = await RawServer.start((connection) => {
    if (!isWhole(connection.received())) return;
    firstWholeAt ||= performance.now();
    connection.socket.write(CREATED);
  });
  // A slow TLS handshake that fails.
  await using slow = await RawServer.start(({ socket }) =>
    setTimeout(() => {
      shakenAt = performance.now();
      socket.end();
    }, 200),
  );
  const urls = [quick.url, new URL(`https://127.0.0.1:${slow.port}`)];
  const requests = [0, 0, 1, 0].map((replica) => requestTo("/", { replica }));
  const completions = await fire(requests, { barrier: "last-body-byte", urls });
  expect(completions.map(({ outcome }) => outcome.kind)).toEqual(["responded", "responded", "refused", "responded"]);
  expect(firstWholeAt).toBeGreaterThan(shakenAt);
});

test("requests go to the replicas that they name", async () => {
  await using one = await RawServer.start(behave);
  await using other = await RawServer.start(behave);
  const requests = [0, 1, 2, 3, 1].map((replica) => requestTo("/answers", { replica }));
  await fire(requests, { barrier: "last-body-byte", urls: [one.url, other.url] });
  expect([one.connections.length, other.connections.length]).toEqual([2, 3]);
});

test("a request that takes another route still names its replica as the host", async () => {
  await using server = await RawServer.start(behave);
  await using way = await RawServer.start(behave);
  const named = new URL(`http://target.example:${server.url.port}`);
  await fire([{ ...requestTo("/answers"), url: way.url }], { barrier: "none", urls: [named] });
  expect(way.received).toContain(`\r\nhost: ${named.host}\r\n`);
  expect(server.received).toBe("");
});

test("a client closes its connection after its time, unless the response came first", async () => {
  await using server = await RawServer.start(behave);
  const timers = countOf("Timeout");
  const completions = await fire(
    [
      requestTo("/stalls", { abortAfterMs: 100 }),
      requestTo("/answers", { abortAfterMs: 60_000 }),
      requestTo("/stalls", { abortAfterMs: 0 }),
    ],
    { barrier: "last-body-byte", urls: [server.url] },
  );
  expect(completions.map(({ outcome }) => summary(outcome))).toEqual(["aborted", "201", "aborted"]);
  const [{ releasedAt, completedAt } = { releasedAt: 0, completedAt: 0 }] = completions;
  expect(completedAt - releasedAt).toBeGreaterThanOrEqual(99_000);
  await untilNothingIsOpen(server);
  expect(countOf("Timeout")).toBeLessThanOrEqual(timers);
});

test("the time until a client gives up can count from a later event", async () => {
  await using server = await RawServer.start(behave);
  const timers = countOf("Timeout");
  let happenedAt = Infinity;
  const later = sleep(150).then(() => {
    happenedAt = options.now();
  });
  const completions = await fire(
    [
      requestTo("/stalls", { abortAfterMs: 50, abortSince: later }),
      requestTo("/answers", { abortAfterMs: 0, abortSince: later }),
      requestTo("/stalls", { abortAfterMs: 0, abortSince: Promise.resolve() }),
    ],
    { barrier: "last-body-byte", urls: [server.url] },
  );
  expect(completions.map(({ outcome }) => summary(outcome))).toEqual(["aborted", "201", "aborted"]);
  // Allow 1 ms less, because timers have a resolution of whole milliseconds.
  expect(completions[0]?.completedAt).toBeGreaterThanOrEqual(happenedAt + 49_000);
  await untilNothingIsOpen(server);
  expect(countOf("Timeout")).toBeLessThanOrEqual(timers);
});

test("a replica that is down does not affect the others", async () => {
  await using up = await RawServer.start(behave);
  const down = await RawServer.start();
  const { url } = down;
  await down[Symbol.asyncDispose]();
  const requests = [0, 1, 0, 1].map((replica) => requestTo("/answers", { replica }));
  const completions = await fire(requests, { barrier: "last-header-byte", urls: [up.url, url] });
  expect(completions.map(({ outcome }) => outcome.kind)).toEqual(["responded", "refused", "responded", "refused"]);
});

test("an error while a completion is recorded ends the burst, and no connection stays open", async () => {
  await using server = await RawServer.start(behave);
  const timers = countOf("Timeout");
  const requests = ["/answers", "/stalls", "/stalls"].map((path) => requestTo(path, { abortAfterMs: 60_000 }));
  const full = () => {
    throw new Error("the disk is full");
  };
  const fired = burst(requests, { ...options, barrier: "last-body-byte", timeoutMs: 60_000, urls: [server.url] }, full);
  await expect(fired).rejects.toThrow("the disk is full");
  await untilNothingIsOpen(server);
  expect(countOf("Timeout")).toBeLessThanOrEqual(timers);
});

test("HTTP/2: each replica gets one connection, and none stays open", async () => {
  await using one = await startRawHttp2((socket) => socket.end());
  await using other = await startRawHttp2(() => undefined);
  const requests = [0, 1, 0, 1].map((replica) => requestTo("/", { replica }));
  const completions = await fire(requests, { barrier: "http2", http2Urls: [one.url, other.url] });
  expect(completions.map(({ outcome }) => summary(outcome))).toEqual(["closed", "timeout", "closed", "timeout"]);
  expect([one.connections.length, other.connections.length]).toEqual([1, 1]);
  await untilNothingIsOpen(one, other);
});

test("an empty burst is not an error, but a burst without a URL is", async () => {
  expect(await fire([], { barrier: "http2" })).toEqual([]);
  await expect(fire([requestTo("/")], { barrier: "none" })).rejects.toThrow("no URL");
});

const options: BurstOptions = {
  barrier: "none",
  timeoutMs: TIMEOUT_MS,
  urls: [],
  http2Urls: [],
  now: () => performance.now() * 1000,
};

function fire(
  requests: readonly BurstRequest[],
  changes: Partial<BurstOptions>,
  onCompleted: (index: number, completion: Completion) => unknown = () => undefined,
): Promise<readonly Completion[]> {
  return burst(requests, { ...options, ...changes }, onCompleted);
}

function requestTo(path: string, changes: Partial<BurstRequest> = {}): BurstRequest {
  const request: HttpRequest = { method: "POST", path, headers: {}, body: "{}" };
  return { replica: 0, request, abortAfterMs: null, ...changes };
}

function behave(connection: RawConnection): void {
  const request = connection.received();
  if (!isWhole(request)) return;
  const [, path = ""] = /^POST (\S+)/.exec(request.toString()) ?? [];
  behaviours[path]?.(connection);
}

function summary(outcome: Completion["outcome"]): string {
  return outcome.kind === "responded" ? String(outcome.status) : outcome.reason;
}
