/**
 * The last part of a link, between Toxiproxy and the server. It counts the connections that came through: Toxiproxy
 * counts a connection only when it ends, and a pool keeps its connections. Without this count, a fault on a link that
 * the target does not use would seem to have fired.
 *
 * While Toxiproxy is not there yet, another relay stands in for the link, and later leads its connections through it.
 */
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import type { Address } from "../../probes/address.ts";
import { unlessAborted } from "../abort.ts";
import { listenLocally, portOf } from "./port.ts";
import { isOpen, join, type SocketPair } from "./socket-pair.ts";

/** A connection passes Toxiproxy in a millisecond. */
const ARRIVAL_MS = 10_000;

export class LinkRelay implements AsyncDisposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #socketPairs = new Set<SocketPair>();
  #to: Address;
  #connections = 0;
  /** Takes the next connection, which then gets no connection of its own to the server. */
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

  /** All connections since the relay was opened. */
  get connections(): number {
    return this.#connections;
  }

  /**
   * Leads the open connections, and all later ones, through `link`, which ends at `exit`. Neither side notices it: to
   * cut the connections of a pool would be a fault that no plan has. Nothing else may use the link meanwhile.
   */
  async leadThrough(link: Address, exit: LinkRelay): Promise<void> {
    // One at a time, so that it is known which one arrives. The loop also meets those that are opened meanwhile.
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
    // A socket can fail before it is joined.
    return socket.on("error", () => undefined).once("close", () => this.#sockets.delete(socket));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}
