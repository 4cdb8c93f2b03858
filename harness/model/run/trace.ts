/**
 * A trace records the statements, calls, and logs of a service during one small scenario. Its size is limited, and it
 * has no secrets.
 */

import type { Source } from "../../core/source-line.ts";
import type { Micros } from "../target/operation.ts";
import type { OutboundResult, Route } from "./outbound.ts";

export interface Trace {
  /** The statements and calls, in the order in which the service sent them. */
  readonly steps: readonly TracedStep[];
  /** The trace is truncated, because it reached the maximum number of steps. */
  readonly isCut: boolean;
  /**
   * False if neither a store proxy nor the source line hook observed the replicas, so the trace lacks their statements.
   */
  readonly hasStatements: boolean;
  /** All worker steps belong to this scenario, because earlier work had finished and no other scenario ran. */
  readonly isAlone?: true;
  /** The stores whose statements were not observed, such as `MongoDB`. Absent if there are none. */
  readonly unseen?: readonly string[];
  /** The statements went to SQLite, which has no `for update`. */
  readonly isOfSqlite?: true;
  /** The service has several SQL databases, so one transaction may not be able to cover two of its writes. */
  readonly hasSeveralDatabases?: true;
  /** The handler of the route, if the service runs on a JVM. */
  readonly handler?: Source;
  readonly logs: readonly TracedLog[];
}

export type TracedStep = TracedStatement | TracedCall | TracedDisconnect;

/** The process that executed a step. If both fields are absent, the process is unknown. */
export interface StepSource {
  readonly replica?: number;
  /** The worker's name in `start.beside`. */
  readonly worker?: string;
}

interface Step extends StepSource {
  readonly at: Micros;
  /** When the step's result arrived, or null if it never did. */
  readonly endedAt: Micros | null;
  /** The ids of the requests whose key, marker, or resource occurs in the step's values. */
  readonly names: readonly string[];
  /** The project's source lines that executed the step, innermost first. Absent if unknown. */
  readonly source?: Source;
  /** `source` comes from a search for the text of the step, and not from a stack. */
  readonly isSearched?: true;
}

export interface TracedStatement extends Step {
  readonly type: "statement";
  /** The connection's number. Connections are numbered from 1 in the order of their first use. */
  readonly connection: number;
  /** Equal for the statements of one transaction. A statement outside of any has a number of its own. */
  readonly transaction: number;
  /** The statement without its values. */
  readonly text: string;
  /** A hash that is equal for statements of one run with the same text and values. Absent if it was not recorded. */
  readonly digest?: string;
  readonly kind: "read" | "write" | "begin" | "commit" | "rollback" | "none";
  /** The tables or Redis key patterns that the statement reads. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The functions and procedures that it calls, whose reads and writes are unknown. Absent if there are none. */
  readonly calls?: readonly string[];
  /** The store's reply, such as `INSERT 0 1`, or its error. */
  readonly result: string;
  readonly hasFailed?: true;
  /** The statement's values include the idempotency key of a request. */
  readonly hasKey?: true;
  /** The read's `where` clause matches the values of a row that this trial inserts. */
  readonly seeksNewRow?: true;
  /** The scheduler saw the statement wait for a lock. */
  readonly hasWaited?: true;
  /** The transaction was still open after this statement. */
  readonly staysOpen?: true;
  /** The commit of a write outside of a transaction. The service did not send it as a statement. */
  readonly isAutocommit?: true;
  /** The process also sends this statement while it has no requests. */
  readonly isBackground?: true;
}

/** A connection to a store ended inside a transaction, or before the service had the result of its last statement. */
export interface TracedDisconnect extends Step {
  readonly type: "disconnect";
  readonly connection: number;
  readonly transaction: number;
  readonly wasInTransaction: boolean;
}

export interface TracedCall extends Step, Route {
  readonly type: "call";
  /** What the call creates, such as `charge`. Null if the call is a read, or is safe to repeat. */
  readonly noun: string | null;
  readonly key: string | null;
  /**
   * A digest of the call's `Idempotency-Key` header. Set if the target file does not say that the dependency honours
   * keys.
   */
  readonly undeclaredKey?: string;
  /** The call has an `Idempotency-Key`, but the target file says that the dependency ignores keys. */
  readonly hasIgnoredKey?: true;
  readonly result: OutboundResult;
  /** The id of the object that the call created or replayed. */
  readonly id?: string;
  /** The call's path, query, and body by field, if recorded. Secret and personal values are hashed. */
  readonly payload?: Readonly<Record<string, string>>;
  /**
   * A hash that is equal for calls of one run that differ only in their idempotency key. Absent if it was not recorded.
   */
  readonly digest?: string;
  /** The response that the service received, such as `200` or `connection closed`. Absent if it was not recorded. */
  readonly response?: string;
  /** The fields of the response that state an outcome, such as `status`. */
  readonly says?: Readonly<Record<string, string>>;
}

export interface TracedLog {
  /** The process that wrote the log, such as `replica 0`. */
  readonly process: string;
  readonly lines: readonly string[];
  /** The number of further lines that are only in the log file. */
  readonly omitted: number;
  /** The log file, relative to the folder of the run. */
  readonly file: string;
}
