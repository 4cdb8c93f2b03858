// @module-tag toxiproxy
/** What a client and a server see of each fault on the link between them. */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { during } from "../../dev/testing/fault-tests.ts";
import { NETWORK_FAULTS, type NetworkFault } from "../../model/run/fault.ts";
import { Links } from "../../service/network/links.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { startToxiproxy } from "../../service/toxiproxy/toxiproxy.ts";

/** The size of the request, and of the response. */
const BYTES = 1_000;
/** How long a test waits for bytes that must not come. */
const SILENCE_MS = 700;

interface Seen {
  /** The bytes that reached the server, and those that reached the client. */
  readonly arrived: number;
  readonly returned: number;
  readonly end: "whole" | "cut" | "silence";
  /**
   * `requestMs` is the time until the server had the request, and `responseMs` from then until the client had the
   * response. `closeMs` is the time until the server saw the connection close.
   */
  readonly requestMs: number;
  readonly responseMs: number;
  readonly closeMs: number;
}

const atLeast = (least: number) => expect.toSatisfy((ms: number) => ms >= least);
const WHOLE = { arrived: BYTES, returned: BYTES, end: "whole" } as const;

const SEEN: Record<NetworkFault, Partial<Seen>> = {
  undisturbed: WHOLE,
  latency: { ...WHOLE, responseMs: atLeast(55) },
  bandwidth: { ...WHOLE, requestMs: atLeast(200) },
  slicer: { ...WHOLE, requestMs: atLeast(50) },
  "slow-close": { ...WHOLE, closeMs: atLeast(290) },
  "reset-before-arrival": { arrived: 0, returned: 0, end: "cut" },
  "reset-after-execution": { arrived: BYTES, returned: 0, end: "cut" },
  "truncated-answer": { arrived: BYTES, returned: 60, end: "cut" },
  "black-hole-request": { arrived: 0, returned: 0, end: "silence" },
  "black-hole-answer": { arrived: BYTES, returned: 0, end: "silence" },
  "link-down": { arrived: 0, returned: 0, end: "cut" },
};

let folder = "";
let reaper: Reaper;
let links: Links;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-network-faults-"));
  reaper = new Reaper();
  const options = { secrets: [], signal: new AbortController().signal, choice: "embedded", onStep: () => undefined };
  links = new Links(await startToxiproxy(reaper, folder, options));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

test.each(NETWORK_FAULTS)("%s does what its name says, until it is healed", async (fault) => {
  const number = NETWORK_FAULTS.indexOf(fault);
  const now = { arrived: 0, at: 0, closed: Promise.resolve(0) };
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    now.closed = new Promise((resolve) => socket.once("close", () => resolve(performance.now())));
    socket.on("data", ({ length }) => {
      now.arrived += length;
      now.at = performance.now();
      if (now.arrived === BYTES) socket.write(Buffer.alloc(BYTES));
    });
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const { host, port } = await links.toReplica(number, {
    host: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
  });

  async function exchange(expected: Partial<Seen>): Promise<void> {
    now.arrived = 0;
    let returned = 0;
    const sentAt = performance.now();
    const socket = connect({ host, port }).on("error", () => undefined);
    socket.write(Buffer.alloc(BYTES));
    const end = await new Promise<Seen["end"]>((resolve) => {
      socket.once("close", () => resolve("cut"));
      socket.on("data", ({ length }) => {
        returned += length;
        if (returned === BYTES) resolve("whole");
      });
      if (expected.end === "silence") void sleep(SILENCE_MS).then(() => resolve("silence"));
    });
    const endedAt = performance.now();
    await expect.poll(() => now.arrived).toBe(expected.arrived);
    socket.destroy();
    const closeMs = end === "whole" ? (await now.closed) - endedAt : 0;
    expect({
      returned,
      end,
      closeMs,
      arrived: now.arrived,
      requestMs: now.at - sentAt,
      responseMs: endedAt - now.at,
    }).toMatchObject(expected);
  }

  const controls = { link: () => links.get("client", number) };
  expect(await during({ fault, link: "client" }, { controls }, () => exchange(SEEN[fault]))).toEqual({
    hasFired: true,
  });
  await exchange(WHOLE);
  server.close();
});
