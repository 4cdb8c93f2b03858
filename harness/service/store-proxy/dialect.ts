/**
 * The interface between a proxied session and a store's wire protocol ("dialect"). The session decides which statements
 * to hold, and the dialect parses and writes the bytes.
 */
import type { Refusal, StatementFault } from "../../model/run/statement-fault.ts";
import type { StepResult } from "./held-session.ts";
import type { Statement } from "./statement.ts";
import type { Wire } from "./wire.ts";

/** A unit that the proxy can execute separately: one statement of a batch, or a whole command. */
export interface Part {
  readonly statement: Statement;
  /** The statement's text with its values. */
  readonly identity: string;
  /** The faults that a real store can cause for this statement. Default: none. */
  readonly faults?: readonly StatementFault[];
  /** The tables or keys whose changes other sessions would see at once, without a separate commit step. */
  publishes(): readonly string[];
  /**
   * Sends this part to the store and resolves to its result. A write outside a transaction stays uncommitted until
   * `splitCommit` runs.
   */
  execute(): Promise<StepResult>;
  /** Describes what runs inside this part without any chance to switch requests, such as "a procedure". */
  whole?(): string | undefined;
}

/** What a client sends before it waits for a response. */
export interface Command extends Part {
  /** The statements that run with the rights of the user who logged in. Absent if the store has no row security. */
  readonly ofLogin?: { readonly user: string; readonly statements: readonly Statement[] };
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
  readonly isAborted?: boolean;
  /** Whether the store has responded to every command sent so far. */
  readonly isQuiet: boolean;
  /** Whether the client has announced the end of the session. */
  readonly hasSaidGoodbye: boolean;
  /** The pending commit of a write that the client sent outside a transaction. */
  readonly splitCommit: Pick<Command, "execute" | "refuse"> | null;
  /** The next statement of a batch that the proxy has split. It runs after any pending `splitCommit`. */
  readonly nextPart?: Part | null;
  /** If false, the next statement begins a transaction that the client must end. */
  readonly isAutocommit?: boolean;
  /** Whether the client has asked for an isolation level with one snapshot per transaction. */
  readonly usesSnapshots?: boolean;
  /**
   * Parses bytes from the client and returns the complete commands. Other messages, such as those of a login, are
   * forwarded at once.
   */
  clientSent(bytes: Buffer): Iterable<Command>;
  storeSent(bytes: Buffer): void;
}

export type DialectClass = new (wire: Wire) => Dialect;
