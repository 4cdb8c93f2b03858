import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { sendOnce } from "../../../burst/send-once.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { Recorder } from "./recorder.ts";

async function recording() {
  const seen: { headers: string[]; body: Buffer; beside: number }[] = [];
  const requests: HttpRequest[] = [];
  let open = 0;
  const server = createServer(async (request, response) => {
    const beside = open++;
    seen.push({ headers: request.rawHeaders.slice(0, -2), body: await buffer(request), beside });
    await sleep(10);
    open -= 1;
    response.end("ok");
  }).on("upgrade", (_, socket) => socket.pipe(socket).write("HTTP/1.1 101 Switching Protocols\r\n\r\n"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const service = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const recorder = await Recorder.open(service, 0, async (request, send) => {
    requests.push(request);
    await send();
  });
  onTestFinished(async () => {
    await recorder[Symbol.asyncDispose]();
    server.close().closeAllConnections();
  });
  return { seen, requests, service, recorder };
}

test("a recorded upload is sent again with the same headers and bytes", async () => {
  const { seen, requests, service, recorder } = await recording();
  const body = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 256));
  await fetch(recorder.url, { method: "PUT", body, headers: { "If-Match": '"7"', Origin: "http://shop.test" } });
  for (const request of requests)
    await sendOnce(service, request, { timeoutMs: 5_000, signal: new AbortController().signal });
  expect(seen[0]?.headers).toEqual(expect.arrayContaining(["If-Match", '"7"', recorder.url.host]));
  expect(seen[0]?.body.equals(body)).toBe(true);
  expect(seen[1]).toEqual(seen[0]);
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
}, 10_000);
