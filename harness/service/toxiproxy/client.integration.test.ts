// @module-tag toxiproxy
import { mkdtemp, rm } from "node:fs/promises";
import { Agent, type ClientRequest, createServer, request, type Server } from "node:http";
import { type AddressInfo, createConnection, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RawServer } from "../../dev/testing/raw-server.ts";
import type { Toxic } from "../../model/run/toxic.ts";
import { accepts, freePort } from "../network/port.ts";
import { Reaper } from "../process/reaper.ts";
import { type Link, linksOf, type Toxiproxy, versionAt } from "./client.ts";
import { startToxiproxy } from "./toxiproxy.ts";

const RESPONSE = "x".repeat(5_000);
/** The timeout is long, because a machine without Toxiproxy must build it first. */
const BUILD_MS = 300_000;

let folder = "";
let reaper: Reaper;
let toxiproxy: Toxiproxy;
let target: Target;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-links-"));
  reaper = new Reaper();
  const options = { secrets: [], signal: new AbortController().signal, choice: "embedded", onStep: () => undefined };
  toxiproxy = await startToxiproxy(reaper, folder, options);
  target = await Target.start();
}, BUILD_MS);
afterAll(async () => {
  await target[Symbol.asyncDispose]();
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

/** A real server that notes which requests have arrived completely. */
class Target implements AsyncDisposable {
  readonly seen = new Set<string>();
  readonly #server: Server;

  private constructor() {
    this.#server = createServer((incoming, response) => {
      incoming.resume().once("end", () => {
        this.seen.add(incoming.url ?? "");
        response.end(RESPONSE);
      });
    });
  }

  static async start(): Promise<Target> {
    const started = new Target();
    await new Promise<void>((resolve) => started.#server.listen(0, "127.0.0.1", resolve));
    return started;
  }

  get upstream(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

interface Seen {
  /** A status and the bytes of the body, or the code of the error. */
  readonly client: string;
  readonly isAtTarget: boolean;
  readonly ms: number;
}

let asked = 0;

/**
 * Sends one request over a new connection, and gives up after `giveUpMs`. It uses keep-alive. Otherwise the target
 * would close the connection after its response, which would end a toxic that drops the response.
 */
async function ask(link: Link, giveUpMs = 60_000): Promise<Seen> {
  asked += 1;
  const path = `/${asked}`;
  const agent = new Agent({ keepAlive: true });
  const began = performance.now();
  const outgoing = request({ host: link.host, port: link.port, path, method: "POST", agent });
  const client = await Promise.race([outcomeOf(outgoing), sleep(giveUpMs, "nothing", { ref: false })]);
  outgoing.destroy();
  agent.destroy();
  return { client, isAtTarget: target.seen.has(path), ms: performance.now() - began };
}

function outcomeOf(outgoing: ClientRequest): Promise<string> {
  return new Promise((resolve) => {
    outgoing.on("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    outgoing.once("response", (response) => {
      let bytes = 0;
      response.on("data", (piece: Buffer) => {
        bytes += piece.length;
      });
      response.once("end", () => resolve(`${response.statusCode} with ${bytes} bytes`));
      response.once("error", () =>
        resolve(`truncated, less than ${RESPONSE.length} bytes: ${bytes < RESPONSE.length}`),
      );
    });
    outgoing.end("y".repeat(100));
  });
}

const PLAIN = `200 with ${RESPONSE.length} bytes`;
const TRUNCATED = `truncated, less than ${RESPONSE.length} bytes: true`;

/** What the client sees, whether the request arrives, and the minimum time in milliseconds. */
const EFFECTS: readonly (readonly [Toxic, string, boolean, number])[] = [
  [{ toxic: "latency", direction: "upstream", ms: 320, jitterMs: 10 }, PLAIN, true, 300],
  [{ toxic: "latency", direction: "downstream", ms: 320, jitterMs: 10 }, PLAIN, true, 300],
  [{ toxic: "bandwidth", direction: "downstream", kilobytesPerSecond: 10 }, PLAIN, true, 300],
  [
    { toxic: "slicer", direction: "downstream", averageBytes: 500, sizeVariation: 100, delayMicros: 50_000 },
    PLAIN,
    true,
    300,
  ],
  [{ toxic: "slow-close", direction: "downstream", ms: 100 }, PLAIN, true, 0],
  [{ toxic: "timeout", direction: "upstream", ms: 300 }, "ECONNRESET", false, 295],
  [{ toxic: "timeout", direction: "downstream", ms: 300 }, "ECONNRESET", true, 295],
  [{ toxic: "timeout", direction: "upstream", ms: 0 }, "nothing", false, 0],
  [{ toxic: "timeout", direction: "downstream", ms: 0 }, "nothing", true, 0],
  [{ toxic: "limit-data", direction: "downstream", bytes: 1_000 }, TRUNCATED, true, 0],
  [{ toxic: "limit-data", direction: "upstream", bytes: 20 }, "ECONNRESET", false, 0],
  [{ toxic: "reset-peer", direction: "downstream", ms: 0 }, "ECONNRESET", true, 0],
  [{ toxic: "reset-peer", direction: "upstream", ms: 0 }, "ECONNRESET", false, 0],
];

test.each(EFFECTS.map((effect, number) => [`${effect[0].toxic} ${effect[0].direction}`, number, ...effect] as const))(
  "%s (%i) has its effect, and none after it is healed",
  async (_, number, toxic, client, isAtTarget, ms) => {
    const link = await toxiproxy.openLink({ name: `effect-${number}`, upstream: target.upstream });
    expect(await ask(link)).toMatchObject({ client: PLAIN, isAtTarget: true });
    const heal = await link.add(toxic);
    const seen = await ask(link, client === "nothing" ? 1_000 : undefined);
    expect(seen).toMatchObject({ client, isAtTarget });
    expect(seen.ms).toBeGreaterThanOrEqual(ms);
    await heal();
    const healed = await ask(link);
    expect(healed).toMatchObject({ client: PLAIN, isAtTarget: true });
    // Poll, because a busy machine can delay one request. An active toxic would delay all of them.
    if (ms > 0) await expect.poll(async () => (await ask(link)).ms).toBeLessThan(ms);
    await link.close();
    expect(await accepts(link.port)).toBe(false);
  },
);

test("a link that is cut refuses connections and closes open ones, and is healed on the same port", async () => {
  const link = await toxiproxy.openLink({ name: "cut", upstream: target.upstream });
  const socket = createConnection(link.port, link.host);
  const closed = new Promise<boolean>((resolve) => {
    socket.on("error", () => undefined).once("close", () => resolve(true));
  });
  await new Promise((resolve) => socket.once("connect", resolve));
  const heal = await link.cut();
  expect(await closed).toBe(true);
  expect(await ask(link)).toMatchObject({ client: "ECONNREFUSED", isAtTarget: false });
  await heal();
  expect(await ask(link)).toMatchObject({ client: PLAIN, isAtTarget: true });
  await link.close();
});

test("two toxics of one kind add up, and each is healed alone", async () => {
  const link = await toxiproxy.openLink({ name: "two", upstream: target.upstream });
  const slow: Toxic = { toxic: "latency", direction: "downstream", ms: 250, jitterMs: 0 };
  const [first, second] = [await link.add(slow), await link.add(slow)];
  expect((await ask(link)).ms).toBeGreaterThanOrEqual(495);
  await first();
  expect((await ask(link)).ms).toBeGreaterThanOrEqual(245);
  await second();
  await expect.poll(async () => (await ask(link)).ms).toBeLessThan(245);
  await link.close();
});

test("a toxic is healed although its receiver takes nothing for a while", async () => {
  const endless = createTcpServer((socket) => {
    const send = (): void => {
      while (socket.write(Buffer.alloc(1_000_000)));
      socket.once("drain", send);
    };
    socket.on("error", () => undefined);
    send();
  });
  await new Promise<void>((resolve) => endless.listen(0, "127.0.0.1", resolve));
  const { port } = endless.address() as AddressInfo;
  const link = await toxiproxy.openLink({ name: "blocked", upstream: `127.0.0.1:${port}` });
  const receiver = createConnection(link.port, link.host).on("error", () => undefined);
  receiver.once("data", () => receiver.pause());
  const heal = await link.add({ toxic: "latency", direction: "downstream", ms: 10, jitterMs: 0 });
  await sleep(1_000);
  const healed = heal();
  await sleep(6_000);
  receiver.resume();
  await healed;
  receiver.destroy();
  await link.close();
  endless.close();
});

test("toxics on many links at once do not affect each other", async () => {
  const names = Array.from({ length: 20 }, (_, number) => `many-${number}`);
  const links = await Promise.all(names.map((name) => toxiproxy.openLink({ name, upstream: target.upstream })));
  const reset: Toxic = { toxic: "reset-peer", direction: "downstream", ms: 0 };
  const seenBy = async (): Promise<readonly string[]> =>
    Promise.all(links.map(async (link) => (await ask(link)).client));
  const cures = await Promise.all(links.filter((_, number) => number % 2 === 0).map((link) => link.add(reset)));
  expect(await seenBy()).toEqual(names.map((_, number) => (number % 2 === 0 ? "ECONNRESET" : PLAIN)));
  await Promise.all(cures.map((heal) => heal()));
  expect(await seenBy()).toEqual(names.map(() => PLAIN));
  await Promise.all(links.map((link) => link.close()));
});

test("a toxic or link that no longer exists can be healed", async () => {
  const link = await toxiproxy.openLink({ name: "gone", upstream: target.upstream });
  const heal = await link.add({ toxic: "timeout", direction: "upstream", ms: 0 });
  const restore = await link.cut();
  await heal();
  await heal();
  await link.close();
  await heal();
  await restore();
  await link.close();
});

test("the error has the reason of the server", async () => {
  const link = await toxiproxy.openLink({ name: "taken", upstream: target.upstream });
  await expect(toxiproxy.openLink({ name: "taken", upstream: target.upstream })).rejects.toThrow(
    "Toxiproxy refused POST /proxies: proxy already exists (409)",
  );
  await link.close();
  await expect(link.add({ toxic: "timeout", direction: "upstream", ms: 0 })).rejects.toThrow(
    /^Toxiproxy refused POST \/proxies\/idemproof-[0-9a-f]{8}-taken\/toxics: proxy not found \(404\)$/,
  );
});

test("two runs on one server may use the same names, and each closes only its own links", async () => {
  const other = linksOf({ ...toxiproxy, listenHost: "127.0.0.1", host: "127.0.0.1" });
  const link = await toxiproxy.openLink({ name: "alike", upstream: target.upstream });
  const alike = await other.openLink({ name: "alike", upstream: target.upstream });
  await other[Symbol.asyncDispose]();
  expect(await accepts(alike.port)).toBe(false);
  expect(await ask(link)).toMatchObject({ client: PLAIN });
  await link.close();
});

test("a server that hangs is an error after the time limit", async () => {
  await using silent = await RawServer.start();
  const url = `http://127.0.0.1:${silent.port}`;
  await expect(versionAt(url, 100)).rejects.toThrow(
    `Toxiproxy at 127.0.0.1:${silent.port} did not respond to GET /version within 100 ms`,
  );
});

test("a server that hangs while it heals is an error, because the disturbance may remain", async () => {
  const response = JSON.stringify({ name: "t", listen: "127.0.0.1:1", upstream: "127.0.0.1:2", enabled: true });
  const head = `HTTP/1.1 201 Created\r\ncontent-length: ${response.length}\r\n\r\n${response}`;
  await using server = await RawServer.start(({ socket }, piece) => {
    if (piece.toString("latin1").startsWith("POST")) socket.write(head);
  });
  const url = `http://127.0.0.1:${server.port}`;
  const there = { url, listenHost: "127.0.0.1", host: "127.0.0.1", origin: "test", ended: () => null };
  const link = await linksOf(there, 200).openLink({ name: "t", upstream: "127.0.0.1:2" });
  await expect(link.close()).rejects.toMatchObject({
    code: "target-lost",
    message: expect.stringContaining("did not respond to DELETE /proxies/t within 200 ms"),
  });
});

test("after the server has ended, healing succeeds and further disturbances are an error", async () => {
  const own = new Reaper();
  const options = { secrets: [], signal: new AbortController().signal, choice: "embedded", onStep: () => undefined };
  const ending = await startToxiproxy(own, folder, options);
  const link = await ending.openLink({ name: "lost", upstream: target.upstream });
  const heal = await link.add({ toxic: "timeout", direction: "upstream", ms: 0 });
  expect(ending.ended()).toBeNull();
  await own[Symbol.asyncDispose]();
  expect(ending.ended()).toMatch(/^Toxiproxy ended with .* \(its output is in .*\)$/);
  await heal();
  await ending[Symbol.asyncDispose]();
  await expect(link.cut()).rejects.toMatchObject({
    code: "target-lost",
    message: expect.stringMatching(/^Toxiproxy at 127\.0\.0\.1:\d+ does not respond to POST .* \(connect ECONNREFUSED/),
  });
});

test("an answer of another server is an error", async () => {
  const port = target.upstream.split(":").at(-1);
  await expect(versionAt(`http://127.0.0.1:${port}`)).rejects.toThrow(
    `the server at 127.0.0.1:${port} is not Toxiproxy`,
  );
  await expect(versionAt(`http://127.0.0.1:${await freePort()}`)).rejects.toThrow("ECONNREFUSED");
});

test.each(["2.1.4", "2.5.0", '{"version": "2.6.0"}\\n'])("the answer %s is that of an old server", async (response) => {
  const head = `HTTP/1.1 200 OK\r\ncontent-length: ${response.length}\r\n\r\n${response}`;
  await using server = await RawServer.start(({ socket }) => void socket.write(head));
  await expect(versionAt(`http://127.0.0.1:${server.port}`)).rejects.toThrow(
    /^the server at \S+ is Toxiproxy 2\.\d\.\d, which is too old: expected 2\.7 or newer$/,
  );
});
