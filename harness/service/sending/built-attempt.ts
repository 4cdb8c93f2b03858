/** A request that is ready to be sent, with the attempt that the history records for it. */

import type { Exchange } from "../../http/burst/exchange.ts";
import type { Attempt, Headers, HttpRequest } from "../../model/target/operation.ts";

export interface BuiltAttempt {
  /** If set, this is called instead of sending the request to a replica, for example to start a timed job. */
  readonly open?: () => Exchange;
  /** The attempt as the history records it, without secrets. */
  readonly attempt: Attempt;
  /** The request as it is sent, with secrets. */
  readonly request: HttpRequest;
  /** When the client disconnects, or null if it waits for the response. */
  readonly abortAfterMs: number | null;
  /** If true, `abortAfterMs` counts from the moment when the operation's fault fires. */
  readonly waitsUntilFired: boolean;
  /** If set, `abortAfterMs` counts from the moment when this promise resolves. */
  readonly abortSince?: Promise<void>;
  /** The attempt is published to a queue. */
  readonly isMessage: boolean;
  /** The attempt is sent through the proxy that injects client-side network faults. */
  readonly isThroughLink: boolean;
  /** The login token that the attempt carries: the current one, a newly fetched one, or none. */
  readonly token: "present" | "new" | null;
  /** The attempt is sent after its operation's job has ended. */
  readonly isAfterJob: boolean;
  /**
   * Returns the signature headers for a message, using the current time. Absent if the operation has no `sign` setting.
   */
  readonly sign?: (id: string, body: string) => Headers;
}

/** The identifiers of a planned operation in this run. */
export interface OperationNames {
  /** The readable name, such as `retry-after-answer/r3`. Later tries add their number: `retry-after-answer/r3~2`. */
  readonly operation: string;
  /** The marker: the unique value of `${operation}`, which identifies the operation's rows in the effect queries. */
  readonly reference: string;
  /** The operation's key, unless the plan says otherwise. */
  readonly uuid: string;
}
