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
  /** The statement's text with its values. */
  readonly identity: string;
  /** The faults that a real store can cause for this statement. Default: none. */
  readonly faults?: readonly StatementFault[];
  /** The tables or keys whose changes other sessions would see at once, without a separate commit step. */
  publishes(): readonly string[];
  /** Resolves when the store has responded. A write outside of a transaction stays uncommitted. */
  execute(): Promise<StepResult>;
  /** Describes what runs inside this part without any chance to switch requests, such as "a procedure". */
  whole?(): string | undefined;
}

/** What a client sends before it waits for a response. */
export interface Command extends Part {
  /** Sends the command unchanged. `onResult` gets the result when the store has responded. */
  pass(onResult?: (result: StepResult) => void): void;
  /**
   * Returns the part that the scheduler executes instead of the command, or null to execute the command itself. For
   * example, the first part of a batch, which sets `nextPart`.
   */
  split?(): Part | null;
  /**
   * Sends the client an error instead of executing the command. A refused commit ends its transaction. The default
   * error says that no space is left.
   */
  refuse(refusal?: Refusal): Promise<StepResult>;
}

export interface Dialect {
  /** The session's id in the store's reports of lock waits, or null if the store reports none. */
  readonly pid: number | null;
  readonly isInTransaction: boolean;
  /** Has the store responded to everything that was sent? */
  readonly isQuiet: boolean;
  /** Whether the client has announced the end of the session. */
  readonly hasSaidGoodbye: boolean;
  /** The pending commit of a write that the client sent outside a transaction. */
  readonly splitCommit: Pick<Command, "execute" | "refuse"> | null;
  /** The next part of a split batch. It follows `splitCommit`. */
  readonly nextPart?: Part | null;
  /** If false, the next statement begins a transaction that the client must end. */
  readonly isAutocommit?: boolean;
  /** Whether the client has asked for an isolation level with one snapshot per transaction. */
  readonly usesSnapshots?: boolean;
  /** The commands that these bytes complete. Other messages, such as those of a login, go to the store at once. */
  clientSent(bytes: Buffer): Iterable<Command>;
  storeSent(bytes: Buffer): void;
}

export type DialectClass = new (wire: Wire) => Dialect;
