/** The excerpt of a history that shows one violation, in reading order. Headlines and the evidence of a page use it. */
import type { Headers, Micros, Outcome } from "../../model/target/operation.ts";

export interface Excerpt {
  /** The id of the violation that this excerpt shows. */
  readonly violation: string;
  /** The name of the resource that a request creates, such as `order` for `POST /orders`. */
  readonly thing: string;
  /**
   * The table that holds the effects, if it is not named after `thing`. For example, an order may write to `credits`.
   */
  readonly otherTable?: string;
  /** True if the service under test receives webhooks or queue messages. */
  readonly isMessage: boolean;
  /** The fewest requests that prove the violation, in order of invocation. */
  readonly requests: readonly ExcerptRequest[];
  /** True if the second request used a different credential of the same user. */
  readonly hasOtherCredential: boolean;
  /** The number of further requests with the same key. */
  readonly more: number;
  /** The operation's effects in the database, or null if they are unknown. */
  readonly effects: readonly ExcerptEffect[] | null;
  /** The total number of effects. The list `effects` may be truncated. */
  readonly effectCount: number;
  /** The operation's charges at the mock payment processor, or null if it has none. */
  readonly charges: readonly ExcerptEffect[] | null;
  /** The calls to the mock payment processor, in order of arrival. Null if there were none or they are unknown. */
  readonly calls: readonly ExcerptCall[] | null;
  /** The dependency route that the violation is about, if any. `charges` and `calls` then cover only this route. */
  readonly route?: ExcerptRoute;
  /** The states of the idempotency key's record at the end of the run, or null if they are unknown. */
  readonly records: readonly string[] | null;
}

export interface ExcerptRoute {
  readonly finding: string;
  readonly dependency: string;
  readonly route: string;
  /** The noun for the effect of one call, such as `charge` or `mail`. */
  readonly noun: string;
  readonly effects: number;
  readonly allowed: number;
}

export interface ExcerptCall {
  readonly kind: "charge" | "query";
  readonly key: string | null;
  /** The call's outcome, such as `charged` or `failed`. */
  readonly result: string;
}

export interface ExcerptRequest {
  readonly id: string;
  /** The request's name in the trace, such as `A2`. */
  readonly label: string;
  /** Null if the request had no key. */
  readonly key: string | null;
  readonly caller: string;
  readonly replica: number;
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  /** Identifies the payload. Equivalent requests have the same fingerprint. */
  readonly fingerprint: string;
  /** The target must refuse this request's payload. */
  readonly isInvalid: boolean;
  readonly invokedAt: Micros;
  /** Null if the request got no response, and the client did not give up either. */
  readonly completedAt: Micros | null;
  readonly answer: ExcerptResponse;
  /** The line numbers of this request in the history. Absent if they were not looked up. */
  readonly lines?: readonly number[];
}

export interface ExcerptResponse {
  /** The HTTP status, or null if there was no response. */
  readonly status: number | null;
  /** The outcome as text, such as `no response: aborted`. */
  readonly words: string;
  /** Set only if there was no response. */
  readonly failure?: Exclude<Outcome, { kind: "responded" }>;
  readonly headers: Headers;
  /** The body, which may be truncated. */
  readonly body: string;
  /** The length of the whole body. */
  readonly bytes: number;
}

export interface ExcerptEffect {
  /** The effect's display name, such as `order 418`. */
  readonly name: string;
  /** The id of the request whose response refers to this effect. Null if no request of the excerpt does. */
  readonly request: string | null;
  readonly columns: Readonly<Record<string, string>>;
}
