/**
 * Controls a relay container, which forwards connections between the host and one service. The relay owns the service's
 * network namespace. So it can listen on the service's loopback addresses, and the IP address stays when the service is
 * killed.
 */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { type KeptProcess, lastLines } from "../process/reaper.ts";
import type { StackContainer } from "./stack-container.ts";
import { type Endpoint, type RelayRequest, SOCKET_IN_RELAY, Tunnel } from "./tunnel.ts";

const BETWEEN_PROBES_MS = 50;
/** The operating system truncates a longer socket path. */
const SOCKET_PATH_MAX = 100;

export class Relay {
  readonly process: KeptProcess;
  /** The IP address that the relay and its service share in the stack's network. */
  readonly address: string;
  readonly #tunnel: Tunnel;
  /** The host endpoints to which the relay may forward, by route name. The stack can reach no others. */
  readonly #routes: Map<string, Endpoint>;

  private constructor(process: KeptProcess, address: string, tunnel: Tunnel, routes: Map<string, Endpoint>) {
    this.process = process;
    this.address = address;
    this.#tunnel = tunnel;
    this.#routes = routes;
  }

  /**
   * Starts the relay. `folder` holds its Unix socket, and is mounted in the container if Docker can share the host's
   * files.
   */
  static async start(container: StackContainer, folder: string): Promise<Relay> {
    // Offer a Unix socket. The relay falls back to stdin and stdout if the path is too long or Docker runs in a virtual
    // machine.
    const server = createServer().on("error", () => undefined);
    const path = join(folder, basename(SOCKET_IN_RELAY));
    if (path.length < SOCKET_PATH_MAX) server.listen(path).unref();
    const connected = new Promise<Socket>((resolve) => server.once("connection", resolve));
    try {
      const { process, input, output } = await container.startPiped();
      const socket = await Promise.race([connected, once(output, "readable").then(() => null)]);
      socket?.on("error", () => undefined);
      const routes = new Map<string, Endpoint>();
      const tunnel = new Tunnel(socket ?? output, socket ?? input, false, (route) => routes.get(route));
      return new Relay(process, await container.address(), tunnel, routes);
    } finally {
      server.close();
    }
  }

  /** Forwards connections from `at` in the namespace to `to` on this machine. */
  async leadOut(at: Endpoint, to: Endpoint): Promise<void> {
    const route = `${at.host}:${at.port}`;
    const isNew = !this.#routes.has(route);
    this.#routes.set(route, to);
    if (isNew) await this.#demand({ do: "listen", at, route }, route);
  }

  /** Forwards connections from `at` in the namespace to another service. */
  forward(at: Endpoint, to: Endpoint): Promise<void> {
    return this.#demand({ do: "forward", at, to }, `${at.host}:${at.port}`);
  }

  /**
   * Forwards a loopback port of this machine to the first of `candidates` that accepts connections. The port is open
   * only while `process` listens, so clients are refused as they would be by a local process.
   */
  async leadIn(port: number, candidates: readonly Endpoint[], process: KeptProcess): Promise<void> {
    while (process.exit === null && this.process.exit === null) {
      for (const to of candidates) {
        if (!(await this.#tunnel.request({ do: "probe", to }))) continue;
        const server = await this.#tunnel.listen({ host: "127.0.0.1", port }, JSON.stringify(to));
        void process.exited.then(() => server.close());
        return;
      }
      await sleep(BETWEEN_PROBES_MS);
    }
  }

  async #demand(request: RelayRequest, place: string): Promise<void> {
    if (await this.#tunnel.request(request)) return;
    const lines = await lastLines(this.process.log);
    throw new Failure(
      "not-ready",
      `start.compose: a relay container cannot listen at ${place}; its last lines:\n${lines}`,
    );
  }
}
