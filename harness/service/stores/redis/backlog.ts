/**
 * The transactions of the replication stream that are not yet converted to commits. If `writes.ts` cannot apply a
 * command, its keys are read when it arrives.
 */
import type { RedisConnection } from "./connection.ts";
import type { KeyValues } from "./key-values.ts";
import type { Replication, Transaction, Words } from "./replication.ts";
import { canApply } from "./writes.ts";
import { readWritten } from "./written-keys.ts";

export interface Command {
  readonly words: Words;
  readonly database: number;
  /** The values of the written keys, only for a command that cannot be applied. Null if they were not read. */
  read?: KeyValues | null;
  isReading?: boolean;
}

export interface Pending extends Omit<Transaction, "commands"> {
  readonly commands: readonly Command[];
}

export class Backlog {
  readonly #stream: Replication;
  readonly #pending: Pending[] = [];

  /** Ignores all commands up to the offset `first`. If `watched` is null, all databases are included. */
  constructor(stream: Replication, connection: RedisConnection, first: number, watched: number | null) {
    this.#stream = stream;
    let database = 0;
    stream.onArrival = () => {
      for (const transaction of stream.take()) {
        const commands: Command[] = [];
        for (const words of transaction.commands) {
          // Track the current database, because the replication stream sends `SELECT` only when it changes.
          if (words[0]?.toLowerCase() === "select") database = Number(words[1]);
          else if (transaction.offset > first && (watched ?? database) === database)
            commands.push(commandOf(connection, database, words));
        }
        this.#pending.push({ ...transaction, commands });
      }
    };
    stream.onArrival();
  }

  /** Whether `take` has returned all transactions up to this offset. */
  hasPassed(offset: number): boolean {
    return this.#stream.reached >= offset && (this.#pending[0]?.offset ?? Infinity) > offset;
  }

  /**
   * Takes the transactions whose keys have been read, or all of them if `isLast` is set. Each comes with the later
   * transactions up to its last read.
   */
  take(isLast: boolean): readonly (readonly [Pending, readonly Pending[]])[] {
    const taken: (readonly [Pending, readonly Pending[]])[] = [];
    for (const [index, one] of this.#pending.entries()) {
      const until = one.commands.reduce((most, { read }) => Math.max(most, read?.offset ?? 0), 0);
      if (!isLast && (until > this.#stream.reached || one.commands.some(({ isReading }) => isReading))) break;
      let end = index + 1;
      while ((this.#pending[end]?.offset ?? Infinity) <= until) end += 1;
      taken.push([one, this.#pending.slice(index + 1, end)]);
    }
    this.#pending.splice(0, taken.length);
    return taken;
  }
}

function commandOf(connection: RedisConnection, database: number, words: Words): Command {
  if (canApply(words)) return { words, database };
  const command: Command = { words, database, read: null, isReading: true };
  void readWritten(connection, database, words).then((read) => Object.assign(command, { read, isReading: false }));
  return command;
}
