/**
 * How many commands a Redis server has executed, by its own count (Redis documentation, "INFO", section commandstats).
 * Commands inside a script count, too. The command that reads the counts does not.
 */
import { Failure, messageOf } from "../../../core/fail.ts";
import type { Calls } from "../calls.ts";
import type { CommandCounter } from "../request-costs.ts";
import { RedisConnection } from "./connection.ts";

const COUNTS_COMMAND = "info";

export class RedisCounter implements CommandCounter {
  readonly cost = "redis-commands";
  readonly #connection: RedisConnection;

  private constructor(connection: RedisConnection) {
    this.#connection = connection;
  }

  static async open(url: string): Promise<RedisCounter> {
    let connection: RedisConnection | undefined;
    try {
      connection = await RedisConnection.open(url);
      const counter = new RedisCounter(connection);
      await counter.calls();
      return counter;
    } catch (cause) {
      connection?.[Symbol.dispose]();
      const found = `the commands of Redis at ${new URL(url).host} cannot be counted (${messageOf(cause)})`;
      throw new Failure("not-ready", found, { cause });
    }
  }

  /** Returns the call count of each command. */
  async calls(): Promise<Calls> {
    const text = String(await this.#connection.ask(COUNTS_COMMAND, "commandstats"));
    const lines = [...text.matchAll(/^cmdstat_([^:]+):calls=(\d+)/gm)];
    return Object.fromEntries(
      lines.map(([, name = "", calls]) => [name, Number(calls)] as const).filter(([name]) => name !== COUNTS_COMMAND),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection[Symbol.dispose]();
  }
}
