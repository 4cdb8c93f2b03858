/**
 * Forwards the statements of all replicas one by one, and identifies the request that sent each. A statement's name
 * marks the same point of an operation in every request.
 */

import type { Refusal } from "../../model/run/statement-fault.ts";
import { ROW_LOCK } from "../../model/text/sql.ts";
import type { HeldSession, Step, StepResult } from "./held-session.ts";
import { rowsIn } from "./held-session.ts";
import type { StoreProxy } from "./store-proxy.ts";

/** A statement on its way to the database. */
export interface Passing {
  readonly step: Step;
  readonly replica: number;
  /** The statement's text without values. A commit is named after the last write before it. */
  readonly name: string;
  /** The request that sent the statement, or null if nothing in it identifies a request. */
  readonly owner: string | null;
}

export type Position = "before" | "after";

/**
 * What the proxy does with a statement or its response: forward it (`go`), close the connection (`cut`), or inject an
 * error. `refuse` means `write-refused`.
 */
export type Decision = "go" | "cut" | "refuse" | Refusal;

export interface WatchHooks {
  /** Returns the request whose key or marker appears in a statement's values, or null. */
  readonly ownerOf: (values: string) => string | null;
  /** A less certain fallback for `ownerOf`, used while a transaction has not been matched to a request. */
  readonly likelyOwnerOf: (values: string) => string | null;
  /** If set, background statements such as polls are also watched. */
  readonly holdsBackground?: true;
  /** Resolves when the statement (`before`) or its response (`after`) may continue. Return null to continue at once. */
  readonly decide: (passing: Passing, position: Position, result?: StepResult) => Promise<Decision> | null;
  /** Called instead of `decide` if the response is an error. */
  readonly failed?: (passing: Passing) => void;
}

interface Transaction {
  owner: string | null;
  lastWrite: string | null;
}

export class StatementWatch {
  /** One function for each store proxy. It starts to watch the proxy, and returns a function that stops. */
  readonly #watch: readonly (() => () => void)[];
  readonly #hooks: WatchHooks;
  readonly #transactions = new WeakMap<HeldSession, Transaction>();
  #users = 0;
  #stop: readonly (() => void)[] = [];

  constructor(storeProxies: readonly StoreProxy[], hooks: WatchHooks) {
    this.#watch = storeProxies.map((proxy, replica) => {
      const watcher = (step: Step): void => void this.#accompany(step, replica);
      return () => proxy.watch(watcher, (values) => hooks.holdsBackground ?? hooks.ownerOf(values) !== null);
    });
    this.#hooks = hooks;
  }

  /** Watches every statement until the returned function is called. */
  begin(): () => void {
    this.#users += 1;
    // Always watch again, because the interleaving scheduler may have closed and reopened the proxies since the last
    // call.
    this.#stop = this.#watch.map((watch) => watch());
    let isOver = false;
    return () => {
      if (isOver) return;
      isOver = true;
      this.#users -= 1;
      if (this.#users === 0) for (const stop of this.#stop) stop();
    };
  }

  async #accompany(step: Step, replica: number): Promise<void> {
    const { session } = step;
    const passing = this.#passing(step, replica);
    const decision = (await this.#hooks.decide(passing, "before")) ?? "go";
    if (session.held !== step) return;
    if (decision === "cut") {
      session.cut();
      return;
    }
    const result = await (decision === "go"
      ? session.release()
      : session.refuse(decision === "refuse" ? undefined : decision));
    if (result.hasFailed) this.#hooks.failed?.(passing);
    else {
      // An executed statement cannot be refused, so any decision except `go` closes the connection.
      const after = (await this.#hooks.decide(passing, "after", result)) ?? "go";
      if (after !== "go") session.cut();
    }
    if (session.isEnded) return;
    if (!session.isInTransaction) this.#transactions.delete(session);
    session.deliver();
  }

  #passing(step: Step, replica: number): Passing {
    const { session, statement, identity } = step;
    const transaction = this.#transactions.get(session) ?? { owner: null, lastWrite: null };
    this.#transactions.set(session, transaction);
    transaction.owner = this.#hooks.ownerOf(identity) ?? transaction.owner ?? this.#hooks.likelyOwnerOf(identity);
    const { kind } = statement;
    const text = SQL.test(statement.text) ? statement.text : commandName(statement.text);
    const name = kind === "commit" ? `${COMMIT_OF}${transaction.lastWrite ?? ""}` : text;
    // Prefer a table write as the name, because it describes a transaction better than a function call such as a lock.
    if (kind === "write" && (statement.writes.length > 0 || transaction.lastWrite === null))
      transaction.lastWrite = text;
    return { step, replica, name, owner: transaction.owner };
  }
}

/**
 * Drops the values after a Redis command's key. `evalsha` counts as `eval`, because a client sends a whole script on a
 * new connection and only its hash later.
 */
function commandName(text: string): string {
  return text
    .replace(/^evalsha /, "eval ")
    .split(" ", 2)
    .join(" ");
}

const COMMIT_OF = "commit of ";
const SQL = /^(select|insert|update|delete|merge|replace|with|call)\b/;

/** Shortens a statement for messages, for example to "insert into ledger" or "the commit of update keys". */
export function shortName(name: string): string {
  if (name.startsWith(COMMIT_OF)) return `the commit of ${shortName(name.slice(COMMIT_OF.length))}`;
  const write = /^(with\b.*?\()?\s*((?:insert into|update|delete from|merge into)\s+(?:only\s+)?[\w.$]+)/.exec(name);
  if (write !== null) return `\`${write[1] === undefined ? "" : "with … "}${write[2]}\``;
  const from = /^(select|with)\b.*?\bfrom\s+([\w.$]+)/.exec(name);
  if (from !== null) return `\`${from[1]} … from ${from[2]}\``;
  return `\`${name.length > NAME_CHARACTERS ? `${name.slice(0, NAME_CHARACTERS)}…` : name}\``;
}

const NAME_CHARACTERS = 60;

/** The table or store that a statement wrote to. Undefined if it changed nothing, like a poll or a lock. */
export function placeWrittenBy({ step, name }: Passing, result: StepResult): string | undefined {
  const { kind, writes, calls = [], namesKeys, text } = step.statement;
  const isIdle = result.hasChangedNothing || result.hasOnlyLocked || rowsIn(result.result) === 0;
  if (kind !== "write" || step.isSplitCommit || isIdle) return undefined;
  if (namesKeys) return `${step.session.database} (${text.replace(/ .*/s, "")})`;
  // A locking `select` is classed as a write only because of its lock. Its function calls are assumed not to write.
  const callsWriter = calls.length > 0 && !ROW_LOCK.test(text);
  if (/^select\b/.test(text)) return callsWriter ? `${calls.join(", ")}()` : undefined;
  return writes[0] ?? shortName(name);
}
