/** A story describes what happened around one violation, in reading order. Headlines and the evidence of a page are built from it. */
import type { Headers, Micros, Outcome } from "../../model/target/operation.ts";

export type { InvariantId } from "../../model/run/invariant.ts";

export interface Story {
  /** The id of the violation that this story shows. */
  readonly violation: string;
  /** What one request creates, in the words of its path: `order` for `POST /orders`. */
  readonly thing: string;
  /** The table of the effects, if its name is not that of `thing`: an order may write to `credits`. */
  readonly otherTable?: string;
  /** The target receives webhooks or messages. */
  readonly isMessage: boolean;
  /** The fewest requests that prove the violation, in order of invocation. */
  readonly requests: readonly StoryRequest[];
  /** The second request came with another credential of the same caller. */
  readonly hasOtherCredential: boolean;
  /** The number of further requests with the same key. */
  readonly more: number;
  /** The effects of this operation in the database. Null: they are not known. */
  readonly effects: readonly StoryEffect[] | null;
  /** The total number of effects. The list `effects` may be truncated. */
  readonly effectCount: number;
  /** The charges at the mock processor. Null: the operation has none there. */
  readonly charges: readonly StoryEffect[] | null;
  /** Calls of the mock processor, in the order of their arrival. Null: there were none, or they are not known. */
  readonly calls: readonly StoryCall[] | null;
  /** For a violation about a dependency. Then `charges` and `calls` are those of this route. */
  readonly route?: StoryRoute;
  /** States of the key's record at the end of the run. Null: not known. */
  readonly records: readonly string[] | null;
}

export interface StoryRoute {
  readonly finding: string;
  readonly dependency: string;
  readonly route: string;
  /** What a call makes, such as `charge` or `mail`. */
  readonly noun: string;
  readonly effects: number;
  readonly allowed: number;
}

export interface StoryCall {
  readonly kind: "charge" | "query";
  readonly key: string | null;
  /** Such as `charged` or `failed`. */
  readonly result: string;
}

export interface StoryRequest {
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
  /** Equal for requests that ask for the same thing. */
  readonly fingerprint: string;
  /** The target must refuse this request's payload. */
  readonly isInvalid: boolean;
  readonly invokedAt: Micros;
  /** Null if the request got no response, and the client did not give up either. */
  readonly completedAt: Micros | null;
  readonly answer: StoryResponse;
  /** The line numbers of this request in the history. Absent if they were not looked up. */
  readonly lines?: readonly number[];
}

export interface StoryResponse {
  /** Null: there was no response. */
  readonly status: number | null;
  /** Such as `no response: aborted`. */
  readonly words: string;
  /** Set only if there was no response. */
  readonly failure?: Exclude<Outcome, { kind: "responded" }>;
  readonly headers: Headers;
  /** The body, which may be truncated. */
  readonly body: string;
  /** The length of the whole body. */
  readonly bytes: number;
}

export interface StoryEffect {
  /** Such as `order 418`. */
  readonly name: string;
  /** The id of the request whose response refers to this effect. Null if no request of the story does. */
  readonly request: string | null;
  readonly columns: Readonly<Record<string, string>>;
}
