/**
 * What a session needs to know of a store's protocol. The session decides what is held, and the dialect reads and
 * writes the bytes.
 */
import type { Refusal, StatementFault } from "../model/run/statement-fault.ts";
import type { StepResult } from "./held-session.ts";
import type { Statement } from "./statement.ts";
import type { Wire } from "./wire.ts";

/** A statement of a batch, or a whole command. */
export interface Part {
  readonly statement: Statement;
  /** Its text with its values. */
  readonly identity: string;
  /** What the real store can do to it. Default: nothing. */
  readonly faults?: readonly StatementFault[];
  /** Tables or keys that it would change for others at once, with no commit as a step of its own. */
  publishes(): readonly string[];
  /** Resolves when the store has responded. A write outside of a transaction stays uncommitted. */
  execute(): Promise<StepResult>;
  /** What runs inside it without a chance to switch. */
  whole?(): string | undefined;
}

/** What a client sends before it waits for a response. */
export interface Command extends Part {
  /** Sends it unchanged. `onResult` gets the result when the store has responded. */
  pass(onResult?: (result: StepResult) => void): void;
  /** What the scheduler executes instead, such as the first part of a batch, which sets `nextPart`. Null: the command itself. */
  split?(): Part | null;
  /** The client gets an error instead. A refused commit ends its transaction. Default: there is no space left. */
  refuse(refusal?: Refusal): Promise<StepResult>;
}

export interface Dialect {
  /** The number by which the store names this session when it reports lock waits. Null: the store reports none. */
  readonly pid: number | null;
  readonly isInTransaction: boolean;
  /** Has the store responded to everything that was sent? */
  readonly isQuiet: boolean;
  /** The client has announced that it ends the session. */
  readonly hasSaidGoodbye: boolean;
  /** The second half of a write that was executed outside of a transaction. */
  readonly splitCommit: Pick<Command, "execute" | "refuse"> | null;
  /** The next part of a split batch. It follows `splitCommit`. */
  readonly nextPart?: Part | null;
  /** False: the next statement begins a transaction that the client ends. */
  readonly isAutocommit?: boolean;
  /** The client has asked for an isolation level with one snapshot for a whole transaction. */
  readonly usesSnapshots?: boolean;
  /** The commands that these bytes complete. Other messages, such as those of a login, go to the store at once. */
  clientSent(bytes: Buffer): Iterable<Command>;
  storeSent(bytes: Buffer): void;
}

export type DialectClass = new (wire: Wire) => Dialect;
