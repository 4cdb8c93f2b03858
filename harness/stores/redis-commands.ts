/** Reads the commands of one client of Redis that no store proxy has passed, and makes the steps that the proxy would. */
import type { Statement } from "../store-proxy/statement.ts";
import { readCommand, transaction } from "./redis/command.ts";

/** The result takes the words of each command in turn. A transaction is one statement, at its `exec`. */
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
