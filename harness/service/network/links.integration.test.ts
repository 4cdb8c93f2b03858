// @module-tag toxiproxy
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { inject } from "../../operations/faults/list.ts";
import { Reaper } from "../process/reaper.ts";
import type { Toxiproxy } from "../toxiproxy/client.ts";
import { startToxiproxy } from "../toxiproxy/toxiproxy.ts";
import { LinkRelay } from "./link-relay.ts";
import { Links } from "./links.ts";

/** The timeout is long, because a machine without Toxiproxy must build it first. */
const BUILD_MS = 300_000;

let folder = "";
let reaper: Reaper;
let toxiproxy: Toxiproxy;
let links: Links;
/** Both servers send "hello" and close the connection. */
let onPort: Server;
let onSocket: Server;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-links-"));
  reaper = new Reaper();
  const options = { secrets: [], signal: new AbortController().signal, choice: "embedded", onStep: () => undefined };
  toxiproxy = await startToxiproxy(reaper, folder, options);
  links = new Links(toxiproxy);
  [onPort, onSocket] = [0, 1].map(() => createServer((socket) => socket.end("hello"))) as [Server, Server];
  onPort.listen(0, "127.0.0.1");
  onSocket.listen(join(folder, ".s.PGSQL.5432"));
  await Promise.all([onPort, onSocket].map((server) => once(server, "listening")));
}, BUILD_MS);
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await links[Symbol.asyncDispose]();
  onPort.close();
  onSocket.close();
  await rm(folder, { recursive: true, force: true });
});

const hear = ({ host, port }: { host: string; port: number }): Promise<string> => text(connect({ host, port }));

test("a fault strikes only a link that carried a connection of its replica", async () => {
  const { port } = onPort.address() as AddressInfo;
  const [used] = await Promise.all(
    [0, 1].map((replica) => links.fromReplica("database", replica, { host: "127.0.0.1", port })),
  );
  if (used === undefined) throw new Error("no link was opened");
  expect(await hear(used)).toBe("hello");
  for (const fault of ["latency", "link-down"] as const) {
    const fired = [0, 1].map(async (replica) => {
      const controls = { link: links.get.bind(links) };
      const { heal } = await inject({ fault, link: "database" }, { controls, replica, referenceOf: (name) => name });
      return (await heal()).hasFired;
    });
    expect(await Promise.all(fired)).toEqual([true, false]);
  }
});

test("a link leads to a server on a socket", async () => {
  const link = await links.fromReplica("database", 2, { path: join(folder, ".s.PGSQL.5432") });
  expect(await hear(link)).toBe("hello");
  await using relay = await LinkRelay.open({ path: join(folder, "keeping.sock") });
  const keeping = createServer((socket) => socket.resume()).listen(join(folder, "keeping.sock"));
  await once(keeping, "listening");
  const closed = once(keeping, "connection").then(([socket]) => once(socket as Socket, "close"));
  const client = connect(relay.port, "127.0.0.1");
  client.write("a question", () => client.resetAndDestroy());
  await closed;
  keeping.close();
});

test("the relay of a link passes on a reset as a reset, and answers after the client has closed its side", async () => {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.once("data", (bytes) => {
      if (bytes.toString() === "reset") socket.resetAndDestroy();
      else socket.once("end", () => socket.end("late answer"));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await using relay = await LinkRelay.open({ host: "127.0.0.1", port });
  const through = () => connect({ host: "127.0.0.1", port: relay.port, allowHalfOpen: true });
  const resetting = through();
  resetting.write("reset");
  await expect(text(resetting)).rejects.toMatchObject({ code: "ECONNRESET" });
  const closing = through();
  closing.end("question");
  expect(await text(closing)).toBe("late answer");
  expect(relay.connections).toBe(2);
  server.close();
});

test("connections that are older than Toxiproxy lose no byte when it comes, and then feel its faults", async () => {
  const echo = createServer((socket) => socket.on("error", () => undefined).pipe(socket)).listen(0, "127.0.0.1");
  await once(echo, "listening");
  await using late = new Links(null);
  const entrance = await late.fromReplica("database", 9, {
    host: "127.0.0.1",
    port: (echo.address() as AddressInfo).port,
  });
  let isAttached = false;
  const exchange = async (socket: Socket): Promise<void> => {
    const sent = randomBytes(300_000);
    socket.write(sent);
    let heard = Buffer.alloc(0);
    for await (const bytes of socket.iterator({ destroyOnReturn: false })) {
      heard = Buffer.concat([heard, bytes]);
      if (heard.length >= sent.length) break;
    }
    expect(heard.equals(sent)).toBe(true);
  };
  const pool = Array.from({ length: 5 }, () => connect(entrance));
  await Promise.all(pool.map(exchange));
  const talks = pool.map(async (socket) => {
    while (!isAttached) await exchange(socket);
    await exchange(socket);
  });
  const visits = async (): Promise<void> => {
    while (!isAttached) {
      const socket = connect(entrance);
      await exchange(socket);
      socket.destroy();
    }
  };
  const attach = async (): Promise<void> => {
    await late.attach(toxiproxy);
    isAttached = true;
  };
  await Promise.all([...talks, visits(), attach()]);
  const newer = connect(entrance);
  await exchange(newer);
  const ends = [...pool, newer].map((socket) => once(socket.resume(), "close"));
  await late.get("database", 9)?.cut();
  await Promise.allSettled(ends);
  echo.close();
});
