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
  /** The second half of a write outside of a transaction. */
  readonly isSplitCommit: boolean;
  /** A further statement of a batch that the proxy has split. */
  readonly isPart?: boolean;
  /** What runs inside this step without a chance to switch, such as "a procedure call". */
  readonly whole?: string | undefined;
  /** It can fix what its transaction reads from then on. `by-default`: only if the database is set up that way. */
  readonly snapshot?: "taken" | "by-default" | undefined;
  /** What the real store can do to it. */
  readonly faults?: readonly StatementFault[] | undefined;
  /** Since when it is held, on the clock of `performance.now()`. */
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
  /** The number by which the store names this session when it reports lock waits. Null: the store reports none. */
  readonly pid: number | null;
  readonly held: Step | null;
  /** Does it keep its locks until the scheduler releases a step? A timer's session continues by itself. */
  readonly isPaused: boolean;
  /** Do commands wait behind its step that other requests may have sent? Most clients of Redis share one connection. */
  readonly keepsOthersWaiting: boolean;
  /** It logs in, or waits for the response to something like `begin`. A step is likely to follow. */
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
  /** A statement goes to the store. The returned function gets its result. Undefined: the result is of no interest. */
  sent(session: HeldSession, sent: SentStatement): ((result: StepResult) => void) | undefined;
  /** `lacksResponse`: the client was still waiting for a response. */
  ended(session: HeldSession, lacksResponse: boolean): void;
}

export interface SessionEvents {
  /** Does the replica send this by itself, so that it passes a closed store proxy? */
  readonly isBackground: (statement: Statement, identity: string) => boolean;
  readonly isClosed: () => boolean;
  /** Is each statement of a batch a step of its own? */
  readonly splitsBatches: () => boolean;
  /** Do the replies to commands that came together go back together, so that a cut loses all of them? */
  readonly joinsReplies: () => boolean;
  readonly tap: () => StatementTap | undefined;
  /** `store`: its name in the target file. */
  readonly onLogin?: (store: string, database: string) => void;
  readonly onHeld: (step: Step) => void;
  /** `isLost`: the store ended it by itself, as after a long idle time, or the client stopped waiting for a step. */
  readonly onEnded: (session: HeldSession, isLost: boolean) => void;
}

/** How many rows a statement has found or changed. Null: its result does not say that. */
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
