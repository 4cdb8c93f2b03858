/**
 * A TCP relay between Toxiproxy and the server. It counts connections, because Toxiproxy counts one only when it ends
 * and a pool keeps its connections open. Without this count, a fault on an unused link would seem to have fired.
 *
 * Until Toxiproxy is available, a second relay replaces the link. It later reroutes its connections through Toxiproxy.
 */
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { unlessAborted } from "../abort.ts";
import type { Address } from "./address.ts";
import { listenLocally, portOf } from "./port.ts";
import { isOpen, join, type SocketPair } from "./socket-pair.ts";

/** Timeout for a connection to pass through Toxiproxy, which normally takes a millisecond. */
const ARRIVAL_MS = 10_000;

export class LinkRelay implements AsyncDisposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #socketPairs = new Set<SocketPair>();
  #to: Address;
  #connections = 0;
  /** If set, receives the next incoming connection, which is then not forwarded to the server. */
  #onArrival: ((from: Socket) => void) | null = null;

  private constructor(to: Address) {
    this.#to = to;
    this.#server = createServer({ noDelay: true, allowHalfOpen: true }, (from) => this.#accept(this.#keep(from)));
  }

  static async open(to: Address): Promise<LinkRelay> {
    const relay = new LinkRelay(to);
    await listenLocally(relay.#server);
    return relay;
  }

  get port(): number {
    return portOf(this.#server);
  }

  /** The total number of connections that the relay has accepted. */
  get connections(): number {
    return this.#connections;
  }

  /**
   * Reroutes open and future connections through `link`, which ends at `exit`. Neither side notices, because cutting a
   * pool's connections would be an unplanned fault. Nothing else may use the link meanwhile.
   */
  async leadThrough(link: Address, exit: LinkRelay): Promise<void> {
    // Move one connection at a time, to know which one arrives. The loop also covers connections that open meanwhile.
    for (const socketPair of this.#socketPairs) {
      const arrival = new Promise<Socket>((resolve) => {
        exit.#onArrival = resolve;
      });
      const near = this.#connect(link);
      const [far] = await unlessAborted(AbortSignal.timeout(ARRIVAL_MS), Promise.all([arrival, once(near, "connect")]));
      if (isOpen(socketPair)) {
        socketPair.part();
        join(socketPair.from, near, false);
        join(far, socketPair.to, "path" in this.#to);
      } else for (const unused of [near, far]) unused.destroy();
    }
    this.#to = link;
  }

  #accept(from: Socket): void {
    this.#connections += 1;
    if (this.#onArrival !== null) {
      this.#onArrival(from);
      this.#onArrival = null;
      return;
    }
    const socketPair = join(from, this.#connect(this.#to), "path" in this.#to);
    this.#socketPairs.add(socketPair);
    from.once("close", () => this.#socketPairs.delete(socketPair));
  }

  #connect(to: Address): Socket {
    return this.#keep(connect({ ...to, noDelay: true, allowHalfOpen: true }));
  }

  #keep(socket: Socket): Socket {
    this.#sockets.add(socket.unref());
    // Ignore errors, because a socket can fail before `join` adds its error handler.
    return socket.on("error", () => undefined).once("close", () => this.#sockets.delete(socket));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}
