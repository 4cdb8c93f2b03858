/** One connection of a replica to a store, as the scheduler sees it: it holds a step, releases it, and delivers its response. */
import type { Refusal, StatementFault } from "../model/run/statement-fault.ts";
import type { Statement } from "./statement.ts";

/** The statement that a session holds. */
export interface Step {
  readonly session: HeldSession;
  readonly statement: Statement;
  /** Tables or keys whose changes this step publishes, or whose locks it releases. */
  readonly publishes: readonly string[];
  /** Equal for a statement that is sent again with equal values, as a poll is. */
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
  /** `INSERT 0 1`, `SELECT 3`, or the error's code and message. */
  readonly result: string;
  readonly hasFailed: boolean;
  /** A write found nothing to change or to lock, and its transaction has ended. */
  readonly hasChangedNothing?: true;
  /** A write has locked rows and changed none. Its commit is the next step of the session. */
  readonly hasOnlyLocked?: true;
}

export interface HeldSession {
  /** The name of its database in the target file, such as `postgres.eu`. */
  readonly database: string;
  /** The database that it has logged in to. One server may have several. */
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
  /** Does the next statement belong to the same transaction as the last one? */
  readonly isInTransaction: boolean;
  /** Sends the held step to the store. Resolves when the store has responded; the response is kept until `deliver`. */
  release(): Promise<StepResult>;
  /** The store refuses the held step, by default as if it had no space left. The error is kept until `deliver`. */
  refuse(refusal?: Refusal): Promise<StepResult>;
  /** Gives the client its response. */
  deliver(): void;
  /** Releases everything that is held, and delivers the kept responses. A running step is delivered when it ends. */
  open(): void;
  /** Closes the connection on both sides. Kept responses are lost, as in a network failure. */
  cut(): void;
}

export type SentStatement = Pick<Step, "statement" | "identity"> & Partial<Pick<Step, "isSplitCommit" | "heldAt">>;

/** Listens to statements. It holds nothing, so it works beside the scheduler and beside faults. */
export interface StatementTap {
  /**
   * Called when a statement goes to the store. Return a function to receive its result, or undefined to ignore the
   * result.
   */
  sent(session: HeldSession, sent: SentStatement): ((result: StepResult) => void) | undefined;
  /** `lacksResponse`: the client was still waiting for a response. */
  ended(session: HeldSession, lacksResponse: boolean): void;
}

export interface SessionEvents {
  /** Whether this is a background statement of the replica, which even a closed store proxy does not hold. */
  readonly isBackground: (statement: Statement, identity: string) => boolean;
  readonly isClosed: () => boolean;
  /** Is each statement of a batch a step of its own? */
  readonly splitsBatches: () => boolean;
  /** Whether the replies to pipelined commands are sent together, so that closing the connection loses all of them. */
  readonly joinsReplies: () => boolean;
  readonly tap: () => StatementTap | undefined;
  /** `store` is the store's name in the target file. */
  readonly onLogin?: (store: string, database: string) => void;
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

/** Is one of these names, each in lower case, among the values of a statement? */
export function mentions(identity: string, names: readonly string[]): boolean {
  const values = identity.toLowerCase();
  return names.some((name) => values.includes(name));
}
