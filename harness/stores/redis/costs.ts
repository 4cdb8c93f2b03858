/**
 * How many commands a Redis server has executed, by its own count (Redis documentation, "INFO", section commandstats).
 * Commands inside a script count, too. The command that reads the counts does not.
 */
import { once } from "node:events";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Failure, messageOf } from "../../core/fail.ts";
import { hostOf } from "../../core/host.ts";
import type { Calls } from "../calls.ts";
import type { CommandCounter } from "../request-costs.ts";

const RESPONSE_MS = 5_000;
const DEFAULT_PORT = 6379;
const COUNTS_COMMAND = "info";

export class RedisCounter implements CommandCounter {
  readonly cost = "redis-commands";
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  static async open(url: string): Promise<RedisCounter> {
    const server = new URL(url);
    const { protocol, port, username, password } = server;
    const address = { host: hostOf(server), port: Number(port || DEFAULT_PORT) };
    const isTls = protocol === "rediss:";
    const socket = isTls
      ? connectTls({ ...address, ...(isIP(address.host) === 0 ? { servername: address.host } : {}) })
      : connect(address);
    socket.setNoDelay(true);
    try {
      await once(socket, isTls ? "secureConnect" : "connect", { signal: AbortSignal.timeout(RESPONSE_MS) });
      // The next command reports a connection that breaks later.
      socket.on("error", () => undefined);
      const counter = new RedisCounter(socket);
      const credentials = [username, password].filter((text) => text !== "").map(decodeURIComponent);
      if (password !== "") await counter.#send("auth", ...credentials);
      await counter.calls();
      return counter;
    } catch (error) {
      socket.destroy();
      throw uncountable(`${address.host}:${address.port}`, error);
    }
  }

  /** By the name of the command. */
  async calls(): Promise<Calls> {
    const text = await this.#send(COUNTS_COMMAND, "commandstats");
    const lines = [...text.matchAll(/^cmdstat_([^:]+):calls=(\d+)/gm)];
    return Object.fromEntries(
      lines.map(([, name = "", calls]) => [name, Number(calls)] as const).filter(([name]) => name !== COUNTS_COMMAND),
    );
  }

  /**
   * Sends one command at a time. It reads simple and bulk strings only, because these commands have no other responses.
   */
  async #send(...words: readonly string[]): Promise<string> {
    const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    this.#socket.write(`*${words.length}\r\n${parts.join("")}`);
    const signal = AbortSignal.timeout(RESPONSE_MS);
    let response = "";
    for (;;) {
      const [bytes] = (await once(this.#socket, "data", { signal })) as [Buffer];
      // The responses are ASCII, so that each character is one byte.
      response += bytes.toString("latin1");
      const [head, length] = /^[$+-](\d*).*\r\n/.exec(response) ?? [];
      if (head === undefined) continue;
      if (response.startsWith("-")) throw new Error(response.slice(1).trim());
      if (response.startsWith("+")) return response.slice(1).trim();
      if (response.length >= head.length + Number(length) + 2) return response.slice(head.length);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#socket.destroy();
  }
}

function uncountable(address: string, cause: unknown): Failure {
  return new Failure("not-ready", `the commands of Redis at ${address} cannot be counted (${messageOf(cause)})`, {
    cause,
  });
}
