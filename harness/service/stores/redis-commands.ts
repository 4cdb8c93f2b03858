/**
 * Turns the commands of a Redis client that does not use the store proxy into the same steps that the proxy would
 * produce.
 */
import type { Statement } from "../store-proxy/statement.ts";
import { readCommand, transaction } from "./redis/command.ts";

/**
 * Call the returned function with the words of each command, in order. A transaction becomes one statement at its
 * `exec`.
 */
export function redisCommandReader(): (words: readonly string[]) => readonly Statement[] {
  let queued: Statement[] | null = null;
  return (words) => {
    const [name, before] = [words[0]?.toLowerCase(), queued];
    if (name === "multi") queued = [];
    else if (name === "exec" || name === "discard") queued = null;
    else if (queued === null) return [readCommand(words)];
    else queued.push(readCommand(words));
    return name === "exec" && before !== null ? [transaction(before)] : [];
  };
}
