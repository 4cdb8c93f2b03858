/** What a service did during one small scenario, as a history keeps it: bounded in size, and without secrets. */

import type { Source } from "../../core/source-line.ts";
import type { Micros } from "../target/operation.ts";
import type { OutboundResult, Route } from "./outbound.ts";

export interface Trace {
  /** In the order in which they left the service. */
  readonly steps: readonly TracedStep[];
  /** There were more steps than a trace keeps. */
  readonly isCut: boolean;
  /** False: neither a store proxy nor the line hook heard the replicas, so the trace has none of their statements. */
  readonly hasStatements: boolean;
  /** No other scenario ran since the work of earlier ones had settled, so all steps of workers are for this one. */
  readonly isAlone?: true;
  /** The stores of the service whose statements were not heard, such as `MongoDB`. Left out: none. */
  readonly unseen?: readonly string[];
  /** Its statements are those of SQLite, which has no `for update`. */
  readonly isOfSqlite?: true;
  /** The service has more than one SQL database, so a transaction may be unable to hold two of its writes. */
  readonly hasSeveralDatabases?: true;
  readonly logs: readonly TracedLog[];
}

export type TracedStep = TracedStatement | TracedCall | TracedDisconnect;

/** Which process of the service made a step. With neither member, the process is not known. */
export interface StepSource {
  readonly replica?: number;
  /** Its name in `start.beside`. */
  readonly worker?: string;
}

interface Step extends StepSource {
  readonly at: Micros;
  /** When its result came. Null: never. */
  readonly endedAt: Micros | null;
  /** The ids of the requests whose key, marker, or resource is among its values. */
  readonly names: readonly string[];
  /** The lines of the project that sent it, the innermost first. Left out: not known. */
  readonly source?: Source;
  /** `source` comes from a search for the text of the step, and not from a stack. */
  readonly isSearched?: true;
}

export interface TracedStatement extends Step {
  readonly type: "statement";
  /** From 1, in the order of first use. */
  readonly connection: number;
  /** Equal for the statements of one transaction. A statement outside of any has a number of its own. */
  readonly transaction: number;
  /** Without values. */
  readonly text: string;
  /** Equal for the statements of one run that have the same text and values. Left out: not recorded. */
  readonly digest?: string;
  readonly kind: "read" | "write" | "begin" | "commit" | "rollback" | "none";
  /** Tables, or keys of Redis without their values. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Such as `INSERT 0 1`, or the error. */
  readonly result: string;
  readonly hasFailed?: true;
  /** The idempotency key of a request is among its values. */
  readonly hasKey?: true;
  /** The scheduler saw it wait for a lock. */
  readonly hasWaited?: true;
  /** Its transaction was still open after it. */
  readonly staysOpen?: true;
  /** The commit of a write outside of a transaction. The service did not send it as a statement. */
  readonly isAutocommit?: true;
  /** The process also sends it while it is idle. */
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
  /** What it makes, such as `charge`. Null: it is a read, or safe to repeat. */
  readonly noun: string | null;
  readonly key: string | null;
  /** The digest of its `Idempotency-Key`, if the target file does not say that the dependency has keys. */
  readonly undeclaredKey?: string;
  /** It has an `Idempotency-Key`, and the target file says that the dependency ignores it. */
  readonly hasIgnoredKey?: true;
  readonly result: OutboundResult;
  /** Of what it made or repeated. */
  readonly id?: string;
  /** Its path, query, and body by field. A secret or personal value is a hash. Left out: not recorded. */
  readonly payload?: Readonly<Record<string, string>>;
  /** Equal for calls of one run that differ only in their key. Left out: not recorded. */
  readonly digest?: string;
  /** What the service got, such as `200` or `connection closed`. Left out: not recorded. */
  readonly response?: string;
  /** The fields of the response that state an outcome, such as `status`. */
  readonly says?: Readonly<Record<string, string>>;
}

export interface TracedLog {
  /** Such as `replica 0`. */
  readonly process: string;
  readonly lines: readonly string[];
  /** Lines that are only in the log file. */
  readonly omitted: number;
  /** From the folder of the run. */
  readonly file: string;
}
