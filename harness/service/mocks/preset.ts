/**
 * A preset implements the routes of one kind of mock, such as Stripe. Shared code handles idempotency keys, faults, and
 * call logging.
 */

import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import type { KeyPlace } from "../../model/target/target-dependencies.ts";
import { type Incoming, jsonReply, type Reaction, type Reply } from "../processor/processor-server.ts";
import type { Saveable } from "../processor/saveable.ts";
import { idDigits } from "./id-source.ts";
import type { News } from "./news-feed.ts";

export interface Executed {
  readonly reply: Reply;
  readonly result: "executed" | "declined" | "refused" | "failed";
  readonly id?: string;
  readonly amount?: string;
  /** The id of an earlier effect that this one reverses. */
  readonly undoes?: string;
  /** The call was refused, but its key still counts as used. */
  readonly keepsKey?: boolean;
  /** The unknown parameters because of which a lookup has hidden an object. */
  readonly parameter?: string;
}

/** Returns the result of a key's first use, null if that call is in flight, or undefined if the key is unused. */
export type KeyLookup = (key: string) => Executed | null | undefined;

/** Describes and executes one call to a mock. */
export interface Handler {
  /** The method and path, without ids. */
  readonly route: string;
  /** What the call creates, such as "charge". Null for a read or a call that is safe to repeat. */
  readonly noun: string | null;
  /** The object's state lets the call take effect only once. */
  readonly isGuarded?: boolean;
  /** Another server executes the call and keeps the keys. */
  readonly isForwarded?: boolean;
  /**
   * The operation's marker, if the API has a field for it. A fault can then find the call without guessing its
   * operation.
   */
  readonly marker?: string;
  /** The name of a parameter in the call that the preset does not support. If set, the mock rejects the call. */
  readonly unmodelled?: string;
  /** Executes an injected decline, if that takes more than returning the preset's error. */
  decline?(): Executed;
  /** The events and payments that the call created, for a dependency that sends webhooks. */
  news?(): News;
  execute(lookup: KeyLookup): Executed | Promise<Executed>;
}

/** The kinds of error that a mock can return. `fatal` is a server error that SDKs do not retry automatically. */
export type Problem =
  | "declined"
  | "invalid"
  | "unavailable"
  | "fatal"
  | "throttled"
  | "busy"
  | "mismatch"
  | "in-flight"
  | "long-key"
  | "undeclared"
  | "unmodelled";

export interface Preset {
  readonly key: KeyPlace | null;
  readonly keyLengthMax?: number;
  /** If true, idempotency keys apply to every POST, even one that is safe to repeat, and to no other method. */
  readonly keysOnlyPosts?: boolean;
  /** How long it takes until a search finds a write. */
  readonly searchLagMs?: number;
  /** Returns the account of a request. Idempotency keys are scoped per account. Default: a single account. */
  readonly accountOf?: (request: Incoming) => string;
  /** The header that marks a replay. */
  readonly replayHeader?: string;
  /** The preset executes every call, and uses keys only for lookups. */
  readonly ignoresKeys?: boolean;
  /** Overrides how the mock responds for particular injected faults. */
  readonly reactions?: Partial<Record<ProcessorBehaviour["do"], Reaction>>;
  /** `text` is the body. Returns null if the preset has no such route. */
  handlerFor(request: Incoming, text: string): Handler | null;
  errorReply(problem: Problem, noun: string | null, message?: string): Reply;
  /** Deletes stored objects older than `time`. See `Mock.forgetBefore`. */
  forgetBefore?(time: number): void;
  /** The state of a preset that keeps objects. */
  readonly state?: Saveable;
}

export const PROBLEMS: Readonly<Record<Problem, readonly [status: number, message: string]>> = {
  declined: [402, "The call was declined."],
  invalid: [400, "The call was refused."],
  unavailable: [500, "An internal error occurred."],
  fatal: [500, "An internal error occurred."],
  // This message must not suggest a retry, because a service may copy it into a final error for its own client.
  throttled: [429, "Request rate limit exceeded."],
  busy: [503, "The service is unavailable."],
  mismatch: [422, "The idempotency key was used for another request."],
  "in-flight": [409, "A request with this idempotency key is still in progress."],
  "long-key": [400, "The idempotency key is too long."],
  unmodelled: [400, "Idemproof does not model a parameter of this call."],
  undeclared: [404, "Idemproof does not know this route. Add it to `dependencies` in the target file."],
};

/** The empty preset, for a mock that the target file defines only with `respond` or `forward`. */
export const NO_PRESET: Preset = {
  key: null,
  handlerFor: () => null,
  errorReply: (problem, _, error = PROBLEMS[problem][1]) => jsonReply(PROBLEMS[problem][0], { error }),
};

export function newId(prefix: string): string {
  return `${prefix}_${idDigits()}`;
}
