/**
 * Counts the round trips between a target and its database. The server has no statistics of them, because a client may
 * send several statements in one. The counter is a relay. It counts the message ReadyForQuery, with which the server
 * ends each round trip (PostgreSQL documentation, "Frontend/Backend Protocol", message formats).
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { MessageReader } from "./messages.ts";

const READY_FOR_QUERY = "Z";
/** A client may first ask for TLS or for GSSAPI encryption. */
const ENCRYPTION_REQUESTS = [80_877_103, 80_877_104];
const ENCRYPTION_REQUEST_BYTES = 8;

export class RoundTripCounter implements AsyncDisposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #target: URL;
  #count = 0;

  private constructor(target: URL) {
    this.#target = target;
    this.#server = createServer({ noDelay: true }, (client) => this.#relay(client));
  }

  static async open(url: string): Promise<RoundTripCounter> {
    const counter = new RoundTripCounter(new URL(url));
    // An open counter does not keep the process alive.
    counter.#server.listen(0, "127.0.0.1").unref();
    await once(counter.#server, "listening");
    return counter;
  }

  /** The URL of the database by way of the relay. */
  get url(): string {
    const url = new URL(this.#target);
    url.hostname = "127.0.0.1";
    url.port = String((this.#server.address() as AddressInfo).port);
    return url.href;
  }

  /** The start of a connection counts as one. */
  get count(): number {
    return this.#count;
  }

  #relay(client: Socket): void {
    const database = connect({
      host: this.#target.hostname,
      port: Number(this.#target.port || 5432),
      noDelay: true,
    });
    const messages = new MessageReader(true);
    let isBegun = false;
    client.on("data", (bytes: Buffer) => {
      if (!isBegun && isEncryptionRequest(bytes)) return void client.write("N");
      isBegun = true;
      database.write(bytes);
    });
    database.on("data", (bytes: Buffer) => {
      for (const { type } of messages.read(bytes)) if (type === READY_FOR_QUERY) this.#count += 1;
      client.write(bytes);
    });
    for (const [one, other] of [
      [client, database],
      [database, client],
    ] as const) {
      this.#sockets.add(one);
      one.on("error", () => other.destroy());
      one.once("close", () => {
        this.#sockets.delete(one);
        other.destroy();
      });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}

function isEncryptionRequest(bytes: Buffer): boolean {
  return bytes.length === ENCRYPTION_REQUEST_BYTES && ENCRYPTION_REQUESTS.includes(bytes.readUInt32BE(4));
}
