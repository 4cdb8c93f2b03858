/**
 * The scheduler's view of a connection from a replica to a store. The proxy holds a statement ("step"), releases it to
 * the store, and then delivers the response.
 */
import type { Refusal, StatementFault } from "../../model/run/statement-fault.ts";
import type { Statement } from "./statement.ts";

/** A statement that the proxy has paused on its way to the store. */
export interface Step {
  readonly session: HeldSession;
  readonly statement: Statement;
  /** The tables or keys whose changes this statement makes visible to other sessions, or whose locks it releases. */
  readonly publishes: readonly string[];
  /** The statement's text with its values. It is equal for exact repeats, such as polls. */
  readonly identity: string;
  /** Whether this step is the separate commit of a write that the client sent outside a transaction. */
  readonly isSplitCommit: boolean;
  /** Whether this step is a later statement of a batch that the proxy has split. */
  readonly isPart?: boolean;
  /** Describes what runs inside this step without any chance to switch requests, such as "a procedure". */
  readonly whole?: string | undefined;
  /**
   * Set if this step can take its transaction's snapshot. `by-default` means only if the database's default isolation
   * level uses snapshots.
   */
  readonly snapshot?: "taken" | "by-default" | undefined;
  /** The faults that a real store can cause for this step. */
  readonly faults?: readonly StatementFault[] | undefined;
  /** When the proxy began to hold the step, from `performance.now()`. */
  readonly heldAt: number;
}

export interface StepResult {
  /** A summary of the store's response, such as `INSERT 0 1` or `SELECT 3`, or an error's code and message. */
  readonly result: string;
  readonly hasFailed: boolean;
  /** True if a write matched no row to change or lock, and its transaction has ended. */
  readonly hasChangedNothing?: true;
  /** True if a write locked rows but changed none. The session's next step is its commit. */
  readonly hasOnlyLocked?: true;
}

export interface HeldSession {
  /** The store's name in the target file, such as `postgres.eu`. */
  readonly database: string;
  /** The database name that the client gave at login. One server may have several databases. */
  readonly login?: string | undefined;
  /** The session's id in the store's reports of lock waits, or null if the store reports none. */
  readonly pid: number | null;
  readonly held: Step | null;
  /**
   * Whether the session keeps its locks until the scheduler releases a step. A background job's session continues by
   * itself.
   */
  readonly isPaused: boolean;
  /**
   * Whether more commands, possibly of other requests, are queued behind the step. Most Redis clients share one
   * connection between requests.
   */
  readonly keepsOthersWaiting: boolean;
  /**
   * Whether the session is logging in, or is waiting for the response to a command such as `begin`. A step is then
   * likely to follow.
   */
  readonly isPreparing?: boolean;
  readonly isEnded: boolean;
  /** Whether a transaction is open, so that the next statement will belong to it. */
  readonly isInTransaction: boolean;
  /** Whether an error has aborted the open transaction, which then holds no locks. */
  readonly isAborted?: boolean;
  /** Sends the held step to the store. Resolves when the store has responded; the response is kept until `deliver`. */
  release(): Promise<StepResult>;
  /**
   * Fails the held statement with an injected error, by default "no space left". The client gets the error at
   * `deliver`.
   */
  refuse(refusal?: Refusal): Promise<StepResult>;
  /** Sends the buffered response to the client. */
  deliver(): void;
  /**
   * Releases all held statements and sends the buffered responses. The response to a running statement is sent when it
   * arrives.
   */
  open(): void;
  /** Closes the connections to the client and the store. Buffered responses are lost, as in a network failure. */
  cut(): void;
}

export type SentStatement = Pick<Step, "statement" | "identity"> & Partial<Pick<Step, "isSplitCommit" | "heldAt">>;

/** Observes statements without delaying them, so it can be used together with the scheduler and with faults. */
export interface StatementTap {
  /**
   * Called when a statement goes to the store. Return a function to receive its result, or undefined to ignore the
   * result.
   */
  sent(session: HeldSession, sent: SentStatement): ((result: StepResult) => void) | undefined;
  /** Called when a connection closes. `lacksResponse` is true if the client was still waiting for a response. */
  ended(session: HeldSession, lacksResponse: boolean): void;
}

export interface SessionEvents {
  /** Whether this is a background statement of the replica, which even a closed store proxy does not hold. */
  readonly isBackground: (statement: Statement, identity: string) => boolean;
  readonly isClosed: () => boolean;
  /** Whether to hold each statement of a batch separately. */
  readonly splitsBatches: () => boolean;
  /** Whether the replies to pipelined commands are sent together, so that closing the connection loses all of them. */
  readonly joinsReplies: () => boolean;
  readonly tap: () => StatementTap | undefined;
  /** `store` is the store's name in the target file. */
  readonly onLogin?: (store: string, database: string) => void;
  /** Called for each statement that runs with the rights of the user who logged in. */
  readonly onUse?: (store: string, user: string, statement: Statement) => void;
  /** Called when the session subscribes to messages from its store, which may then arrive at any time. */
  readonly onListen?: () => void;
  readonly onHeld: (step: Step) => void;
  /**
   * `isLost` is true if the store ended the session, as after an idle timeout, or if the client stopped waiting for a
   * step.
   */
  readonly onEnded: (session: HeldSession, isLost: boolean) => void;
}

/** Returns how many rows a statement found or changed, or null if its result has no count. */
export function rowsIn(result: string): number | null {
  const [, tagged, counted] = /^[A-Z]+(?: \d+)? (\d+)$|^(\d+) rows/.exec(result) ?? [];
  const rows = tagged ?? counted;
  return rows === undefined ? null : Number(rows);
}

/** Whether a statement's text and values (`identity`) contain one of `names`. The names must be in lower case. */
export function mentions(identity: string, names: readonly string[]): boolean {
  const values = identity.toLowerCase();
  return names.some((name) => values.includes(name));
}
