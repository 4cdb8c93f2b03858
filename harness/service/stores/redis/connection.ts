/** A minimal Redis client for Idemproof's own commands. */
import { once } from "node:events";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { hostOf } from "../../../core/host.ts";
import { RespReader } from "./resp.ts";

const PORT = 6379;
/** The timeout is long, because the machine can be busy and some scripts read all keys. */
const RESPONSE_MS = 30_000;

export class RedisConnection implements Disposable {
  readonly #socket: Socket;
  readonly #replies = new RespReader();
  readonly #waiting: ((reply: Buffer | Error) => void)[] = [];
  #failure: Error | null = null;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on("data", (bytes: Buffer) => {
      try {
        for (const reply of this.#replies.read(bytes)) this.#waiting.shift()?.(reply);
      } catch (error) {
        socket.destroy(new Error("the server does not speak the protocol of Redis", { cause: error }));
      }
    });
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error("Redis closed the connection")));
  }

  static async open(url: string): Promise<RedisConnection> {
    const server = new URL(url);
    const address = { host: hostOf(server), port: Number(server.port || PORT) };
    const isTls = server.protocol === "rediss:";
    const socket = isTls
      ? connectTls({ ...address, ...(isIP(address.host) === 0 && { servername: address.host }) })
      : connect(address);
    const connection = new RedisConnection(socket.setNoDelay(true));
    try {
      await once(socket, isTls ? "secureConnect" : "connect", { signal: AbortSignal.timeout(RESPONSE_MS) });
      const credentials = [server.username, server.password].filter(Boolean).map(decodeURIComponent);
      if (server.password !== "") await connection.ask("AUTH", ...credentials);
      return connection;
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  get isOpen(): boolean {
    return this.#failure === null;
  }

  /** Sends a command, and resolves to the raw reply. Rejects if Redis replies with an error. */
  async ask(...words: readonly string[]): Promise<Buffer> {
    if (this.#failure !== null) throw this.#failure;
    const timer = setTimeout(() => this.#socket.destroy(new Error("Redis did not respond in time")), RESPONSE_MS);
    this.#socket.write(encoded(words));
    const reply = await new Promise<Buffer | Error>((resolve) => this.#waiting.push(resolve));
    clearTimeout(timer);
    if (reply instanceof Error) throw reply;
    if (reply.toString("latin1", 0, 1) === "-") throw new Error(reply.toString("utf8", 1).trim());
    return reply;
  }

  /** Gives the socket to the caller, for a command after which the server no longer sends normal replies. */
  handOver(): Socket {
    return this.#socket.removeAllListeners("data");
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    for (const settle of this.#waiting.splice(0)) settle(this.#failure);
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}

export function encoded(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join("")}`;
}
