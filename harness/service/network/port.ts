/** Finds free loopback ports, and checks whether a server is listening. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createConnection, createServer, type Server } from "node:net";
import type { Address } from "./address.ts";

/**
 * Each process takes ports from its own range, below the ephemeral ports (32768 and up on Linux). A port chosen by the
 * system would be free until the server listens, so another run could take it and its replica would respond instead.
 */
const FIRST_PORT = 10_000;
const PORTS_EACH = 100;
const PROCESSES = 220;
const firstOwnPort = FIRST_PORT + (process.pid % PROCESSES) * PORTS_EACH;
let given = randomInt(PORTS_EACH);

/** Returns a port that is free now. Another process may take it before it is used, which `startOnFreePort` handles. */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < PORTS_EACH; tries += 1) {
    given += 1;
    const port = firstOwnPort + (given % PORTS_EACH);
    if (await isFree(port)) return port;
  }
  throw new Error(`no port from ${firstOwnPort} to ${firstOwnPort + PORTS_EACH - 1} is free`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/** Listens on a port that the system chooses. The server does not keep this process alive. */
export async function listenLocally(server: Server): Promise<void> {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
}

export function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}

/** Whether the last lines of a server say that its port was taken. */
export function isPortTaken(lines: string): boolean {
  return /EADDRINUSE|address already in use|could not bind|port .*in use/i.test(lines);
}

const CONNECT_MS = 1_000;

/** Whether a server listens on the port. */
export function accepts(port: number, host = "127.0.0.1"): Promise<boolean> {
  return isReached({ host, port });
}

/** Whether a server listens there. */
export function isReached(address: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ ...address, timeout: CONNECT_MS });
    const settle = (isOpen: boolean): void => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.once("connect", () => settle(true));
    socket.once("timeout", () => settle(false));
    socket.once("error", () => settle(false));
  });
}

/** Throws when no server listens on the port. */
export async function checkListening(port: number): Promise<void> {
  if (!(await accepts(port))) throw new Error(`nothing listens on port ${port}`);
}
