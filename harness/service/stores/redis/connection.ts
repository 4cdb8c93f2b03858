/** The connection for Idemproof's own commands. It never reconnects, so that its user notices a restart of Redis. */
import { isIP } from "node:net";
import { createClient, RESP_TYPES, TimeoutReadError } from "@redis/client";
import { hostOf } from "../../../core/host.ts";
import { loginOf } from "./resp.ts";

const PORT = 6379;
/** The timeout is long, because the machine can be busy and some scripts read all keys. */
const RESPONSE_MS = 30_000;

export class RedisConnection implements Disposable {
  readonly #client;

  private constructor(url: string) {
    this.#client = createClient({
      RESP: 2,
      disableClientInfo: true,
      socket: { ...socketOptionsOf(url), connectTimeout: RESPONSE_MS, reconnectStrategy: false },
      commandOptions: { timeout: RESPONSE_MS, rejectInFlight: true, typeMapping: { [RESP_TYPES.BLOB_STRING]: Buffer } },
    });
    // The waiting commands reject with the same error.
    this.#client.on("error", () => undefined);
  }

  static async open(url: string): Promise<RedisConnection> {
    const connection = new RedisConnection(url);
    try {
      await connection.#client.connect();
      // The client's own login has no timeout.
      for (const words of loginOf(url)) await connection.ask(...words);
      return connection;
    } catch (error) {
      connection[Symbol.dispose]();
      throw error;
    }
  }

  get isOpen(): boolean {
    return this.#client.isOpen;
  }

  /** Resolves to the reply, whose bulk strings are buffers. Rejects if Redis replies with an error. */
  async ask<Reply = Buffer>(...words: readonly string[]): Promise<Reply> {
    try {
      return await this.#client.sendCommand<Reply>(words);
    } catch (error) {
      if (error instanceof TimeoutReadError) this[Symbol.dispose]();
      throw error;
    }
  }

  [Symbol.dispose](): void {
    if (this.isOpen) this.#client.destroy();
  }
}

export function socketOptionsOf(url: string) {
  const server = new URL(url);
  const address = { host: hostOf(server), port: Number(server.port || PORT) };
  if (server.protocol !== "rediss:") return { ...address, tls: false } as const;
  return { ...address, tls: true, ...(isIP(address.host) === 0 && { servername: address.host }) } as const;
}
