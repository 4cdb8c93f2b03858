/**
 * Turns the transactions of the replication stream into commits. If `writes.ts` cannot apply a command, its effect is
 * found by reading its keys a moment later. If a key is written again before that read, its writes are merged.
 */
import type { Commit, RowChange } from "../changes/change-log.ts";
import type { Command, Pending } from "./backlog.ts";
import { TOO_LARGE } from "./key-values.ts";
import type { Keyspace } from "./keyspace.ts";
import { replaceValue } from "./replace-value.ts";
import type { Words } from "./replication.ts";
import { apply, hasFurtherKeys } from "./writes.ts";

/**
 * A key that an unsupported command has written. Its value was read from Redis, and is compared with the old value at
 * the stream offset `until`.
 */
interface Compared {
  readonly key: string;
  readonly database: number;
  readonly command: string;
  readonly value: readonly Words[];
  readonly until: number;
  readonly first: Omit<Commit, "changes">;
  readonly isWrittenAgain: boolean;
  /** The number of commands up to `until` that cannot be applied. */
  writes: number;
}

export class CommitBuilder {
  /** The tables in which a write was missed, each with the name of such a command. */
  readonly unread = new Map<string, string>();
  readonly #keys: Keyspace;
  readonly #compared = new Map<string, Compared>();

  constructor(keys: Keyspace) {
    this.#keys = keys;
  }

  /** `later` has the following transactions, up to the last read of this transaction's keys. */
  commitsOf({ commands, offset }: Pending, later: readonly Pending[], time: Omit<Commit, "changes">): Commit[] {
    for (const [index, command] of commands.entries()) {
      this.#keys.database = command.database;
      if (command.read === undefined) this.#apply(command, time.atMs);
      else this.#compare(command, [{ offset, commands: commands.slice(index + 1) }, ...later], offset, time);
    }
    const changes: RowChange[] = [...this.#keys.takeChanges()];
    const merged: Commit[] = [];
    for (const [name, one] of this.#compared) {
      if (one.until > offset) continue;
      this.#compared.delete(name);
      const found = this.#differences(one);
      if (one.first.position === time.position) changes.push(...found);
      else merged.push({ ...time, fromMs: one.first.fromMs, isMerged: true, changes: found });
    }
    return [{ ...time, changes }, ...merged].filter((commit) => commit.changes.length > 0);
  }

  /** Whether a write up to this position is not yet part of a commit. */
  isComparing(position: bigint): boolean {
    return [...this.#compared.values()].some(({ first }) => first.position <= position);
  }

  #apply({ words, database }: Command, atMs: number): void {
    const [, key = ""] = words;
    const compared = this.#compared.get(`${database} ${key}`);
    // Skip the write, because the value that was read already includes it.
    if (compared !== undefined && !hasFurtherKeys(words)) return;
    // Record a missed write, because the command may move a value that is not known yet.
    if (compared !== undefined) this.#miss(key, compared.command);
    apply(this.#keys, words, atMs);
  }

  #compare(
    { words: [command = "", firstWord = ""], database, read }: Command,
    later: readonly Pick<Pending, "offset" | "commands">[],
    offset: number,
    first: Compared["first"],
  ): void {
    if (!read) {
      this.#miss(firstWord, command);
      return;
    }
    for (const key of read.keys) {
      const known = this.#compared.get(`${database} ${key}`);
      if (known !== undefined) {
        known.writes += 1;
        continue;
      }
      const namesKey = (one: Command): boolean =>
        one.database === database && (one.read?.keys ?? one.words).includes(key);
      const last = later.findLast((one) => one.offset <= read.offset && one.commands.some(namesKey));
      const value = read.commands.filter((words) => words[1] === key);
      const [until, isWrittenAgain] = [last?.offset ?? offset, last !== undefined];
      this.#compared.set(`${database} ${key}`, {
        key,
        database,
        command,
        value,
        until,
        first,
        isWrittenAgain,
        writes: 1,
      });
    }
  }

  #differences({ key, database, command, value, first, isWrittenAgain, writes }: Compared): readonly RowChange[] {
    this.#keys.database = database;
    const entry = this.#keys.find(key);
    const isTooLarge = value[0]?.[0] === TOO_LARGE || entry?.isPartial;
    const hasVanished = value.length === 0 && (isWrittenAgain || entry === undefined);
    if (isTooLarge || hasVanished) this.#miss(key, command);
    if (!isTooLarge) replaceValue(this.#keys, key, value, first.atMs, writes);
    return this.#keys.takeChanges();
  }

  #miss(key: string, command: string): void {
    const table = this.#keys.tableNameOf(key);
    if (table !== null) this.unread.set(table, command.toUpperCase());
  }
}
