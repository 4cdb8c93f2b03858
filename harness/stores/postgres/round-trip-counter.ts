/**
 * Counts the round trips between a target and its database. The server has no statistics of them, because a client may
 * send several statements in one. The counter is a relay. It counts the message ReadyForQuery, with which the server
 * ends each round trip (PostgreSQL documentation, "Frontend/Backend Protocol", message formats).
 */
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { listenLocally, portOf } from "../../environment/network/port.ts";
import type { ServerTls } from "../../environment/server.ts";
import { type Upstream, Wire } from "../../store-proxy/wire.ts";
import { answerEncryption } from "./encryption.ts";
import { MessageReader } from "./messages.ts";

const READY_FOR_QUERY = "Z";

export class RoundTripCounter implements AsyncDisposable {
  readonly #server: Server;
  readonly #wires = new Set<Wire>();
  readonly #target: URL;
  #count = 0;

  private constructor(target: URL, tls: ServerTls | undefined) {
    this.#target = target;
    this.#server = createServer({ noDelay: true }, (client) => this.#relay(client, tls));
  }

  static async open(url: string, tls?: ServerTls): Promise<RoundTripCounter> {
    const counter = new RoundTripCounter(new URL(url), tls);
    await listenLocally(counter.#server);
    return counter;
  }

  /** The URL of the database by way of the relay. */
  get url(): string {
    const url = new URL(this.#target);
    url.hostname = "127.0.0.1";
    url.port = String(portOf(this.#server));
    return url.href;
  }

  /** The start of a connection counts as one. */
  get count(): number {
    return this.#count;
  }

  #relay(client: Socket, tls: ServerTls | undefined): void {
    const upstream: Upstream = { host: this.#target.hostname, port: Number(this.#target.port || 5432) };
    const messages = new MessageReader(true);
    let isBegun = false;
    const wire: Wire = new Wire(client, upstream, {
      tls: tls?.context,
      clientSent: (bytes) => {
        isBegun ||= !answerEncryption(bytes, wire);
        if (isBegun) wire.toStore(bytes);
      },
      storeSent: (bytes) => {
        for (const { type } of messages.read(bytes)) if (type === READY_FOR_QUERY) this.#count += 1;
        wire.toClient(bytes);
      },
      ended: () => {
        this.#wires.delete(wire);
        wire.cut();
      },
    });
    this.#wires.add(wire);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const wire of this.#wires) wire.cut();
    this.#server.close();
    await once(this.#server, "close");
  }
}
