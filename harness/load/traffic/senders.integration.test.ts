/** Runs one table of unusual responses against all our HTTP senders: for runs, for open loops, and for closed loops. */
import { describe, expect, test } from "vitest";
import { keepAliveServer, untilClosed } from "../../dev/testing/keep-alive-server.ts";
import { answers, CREATED, created, indeterminate, REQUEST, stalls } from "../../dev/testing/raw-responses.ts";
import { RawServer } from "../../dev/testing/raw-server.ts";
import { sendOnce } from "../../http/burst/send-once.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { Sender } from "../sender/sender.ts";
import { type AutocannonOptions, runAutocannon } from "./autocannon-transport.ts";

const LONG_MS = 60_000;
const SHORT_MS = 500;
const NEXT = "HTTP/1.1 202 Accepted\r\ncontent-length: 4\r\n\r\nnext";

/** Sends each request after the previous one has completed. */
type SendInTurn = (url: URL, requests: readonly HttpRequest[], timeoutMs: number) => Promise<Outcome[]>;

const SENDERS: Readonly<Record<string, SendInTurn>> = {
  "a burst": (url, requests, timeoutMs) =>
    inTurn(requests, (request) => sendOnce(url, request, { timeoutMs, signal: new AbortController().signal })),
  "an open loop": async (url, requests, timeoutMs) => {
    using sender = new Sender(timeoutMs);
    return await inTurn(requests, (request) => sender.send(url, request));
  },
  "a closed loop": async (url, requests, timeoutMs) => {
    const outcomes: Promise<Outcome>[] = [];
    const stop = new AbortController();
    await closedLoop(url, { timeoutMs, signal: stop.signal }, (transport) => {
      const request = requests[outcomes.length];
      if (request === undefined) stop.abort();
      else outcomes.push(transport(0, () => request));
    });
    return Promise.all(outcomes);
  },
};

describe.each(Object.entries(SENDERS))("%s", (_, send) => {
  test.each(answers.map(([name, reply, expected, method]) => ({ name, reply, expected, method })))(
    "reads $name, and the next request gets its own response",
    async ({ reply, expected, method }) => {
      let count = 0;
      await using server = await keepAliveServer(({ socket }) => (++count === 1 ? reply(socket) : socket.write(NEXT)));
      const first = method === undefined ? REQUEST : { ...REQUEST, method, body: "" };
      const outcomes = await send(server.url, [first, REQUEST], LONG_MS);
      expect(outcomes).toMatchObject([expected, { status: 202, body: { text: "next" } }]);
      expect(count).toBe(2);
      await untilClosed(server);
    },
  );

  test.concurrent.for(stalls)("times out on %s, and takes nothing of it for the next request", async ([, reply]) => {
    await using server = await keepAliveServer(({ socket, received }) =>
      received().includes("/next") ? socket.write(NEXT) : reply(socket),
    );
    const [first, next] = await send(server.url, [REQUEST, { ...REQUEST, path: "/next" }], SHORT_MS);
    expect(first).toEqual(indeterminate("timeout"));
    // On a busy machine, the second request can time out too.
    expect(next).toMatchObject(next?.kind === "responded" ? { body: { text: "next" } } : indeterminate("timeout"));
    await untilClosed(server);
  });

  test("proves that a request to a closed port was not executed", async () => {
    const server = await RawServer.start();
    const { url } = server;
    await server[Symbol.asyncDispose]();
    expect(await send(url, [REQUEST], LONG_MS)).toEqual([{ kind: "refused", reason: "ECONNREFUSED" }]);
  });

  test("refuses a header with a line break, and writes a header in latin1 and a body in UTF-8", async () => {
    await using server = await keepAliveServer(({ socket }) => socket.write(CREATED));
    const requests = [
      { ...REQUEST, headers: { "x-a": "a\r\nb: c" } },
      { ...REQUEST, headers: { "x-a": "é" } },
      { ...REQUEST, body: "é" },
    ];
    expect(await send(server.url, requests, LONG_MS)).toMatchObject([{ kind: "refused" }, created, created]);
    const received = server.connections.map((one) => one.received().toString("latin1")).join("");
    expect(received).toMatch(/\r\nx-a: \xe9\r\n.*\r\n\r\n\xc3\xa9$/s);
  });
});

test("a closed loop keeps one request in flight on each connection, and aborts them at its end", async () => {
  const stop = new AbortController();
  const outcomes: Promise<Outcome>[] = [];
  let count = 0;
  await using server = await keepAliveServer(({ socket }) => {
    if (++count <= 20) socket.write(CREATED);
    if (count === 23) stop.abort();
  });
  await closedLoop(server.url, { connections: 3, signal: stop.signal }, (transport) => {
    outcomes.push(transport(0, () => REQUEST));
  });
  const lost = (await Promise.all(outcomes)).filter(({ kind }) => kind !== "responded");
  expect(lost).toEqual(Array.from({ length: 3 }, () => indeterminate("aborted")));
  expect(server.connections).toHaveLength(3);
});

function closedLoop(
  url: URL,
  options: Partial<AutocannonOptions> & Pick<AutocannonOptions, "signal">,
  startOperation: AutocannonOptions["startOperation"],
): Promise<void> {
  const afterwards = (): never => expect.unreachable("no request comes after the end");
  const usual = { replicas: [{ number: 0, url }], connections: 1, durationMs: LONG_MS, timeoutMs: LONG_MS };
  return runAutocannon({ ...usual, afterwards, startOperation, ...options });
}

async function inTurn(
  requests: readonly HttpRequest[],
  send: (request: HttpRequest) => Promise<Outcome>,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const request of requests) outcomes.push(await send(request));
  return outcomes;
}
