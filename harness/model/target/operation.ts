/**
 * An operation is an action that a client wants to happen once. An attempt is one HTTP request for it. Both are
 * modelled separately from the key, because Idemproof looks for defects in which one key no longer means one operation.
 */

import { innerErrorOf, type LearnedError } from "./inner-error.ts";
import type { VariationName } from "./payload-variation.ts";

/** Microseconds since the run began, on Idemproof's monotonic clock. */
export type Micros = number;

/** Names are in lower case. Repeated headers are joined with ", " (RFC 9110 section 5.3). */
export type Headers = Readonly<Record<string, string>>;

/**
 * Describes how a request body differs from its operation's default body. The judge never compares bodies. It uses
 * fingerprints of this description to decide which requests are equivalent.
 */
export type Payload =
  /**
   * The default body. `isFanOut` marks an event that several endpoints receive with the same id, and that each must
   * handle.
   */
  | { readonly kind: "original"; readonly isFanOut?: true; readonly row?: RowAmounts }
  /** The same request with different formatting. */
  | ({ readonly kind: "spelling" } & Spelling)
  /** Changes one of the fields that the operation lists in `outcome`. `field` is a JSON pointer. */
  | { readonly kind: "changed"; readonly field: string; readonly variation?: VariationName }
  /** Changes all fields that the operation lists in `outcome`. */
  | { readonly kind: "other" }
  /**
   * The payload that the target must refuse. The target may accept two variants: the event of another endpoint
   * (`eventOf`), and a list whose last item Idemproof made invalid (`item`).
   */
  | { readonly kind: "invalid"; readonly eventOf?: string; readonly item?: "last" }
  /** The request that fails by design after its charge. */
  | { readonly kind: "compensated" }
  /** One of two requests that the target file lists as different. */
  | { readonly kind: "pair"; readonly index: number; readonly side: "first" | "second" };

/** The amounts of an operation that uses a row of `data` in a load test. */
export interface RowAmounts {
  /** The numbers that the operation and its setup take from the row. */
  readonly amounts: readonly number[];
  /** The corresponding numbers of the first row, which the sample requests used. */
  readonly first: readonly number[];
}

/** A different formatting of the same request, such as another field order. */
export interface Spelling {
  /** The name in reports: `reordered`, `spaced`, or `equal-2` for the second one that the target file lists. */
  readonly name: string;
  /** The index in the operation's `equal` list in the target file. Absent if Idemproof generated this formatting. */
  readonly listed?: number;
}

/** A test behaviour that an attempt requests from the target. The target file says how to request it. */
export type Condition = "slow" | "fails";

export interface HttpRequest {
  readonly method: string;
  /** Path and query. */
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  /**
   * The raw data of a recorded request, which is sent instead of `headers` and `body`. Header names and values
   * alternate.
   */
  readonly exact?: { readonly headers: readonly string[]; readonly body: Uint8Array };
}

/** A special value of `query`: the request reuses a key on another resource. No real query contains `#`. */
export const OTHER_RESOURCE = "#other-resource";

/**
 * A payload that shares the value of `${operation}` with another operation, so that only the paths differ. That value
 * is not the marker of any operation.
 */
export const SHARED_TEXT = { kind: "changed", field: "${operation}" } as const satisfies Payload;

export function hasSharedText(payload: Payload | undefined): boolean {
  return payload?.kind === "changed" && payload.field === SHARED_TEXT.field;
}

export interface Attempt {
  readonly id: string;
  readonly scenario: string;
  /** The name of the operation. Attempts of one operation share their key, caller, endpoint, and query. */
  readonly operation: string;
  /** The marker: a unique text that identifies the operation's effects. Operations share one only on purpose. */
  readonly reference: string;
  readonly endpoint: string;
  /** The idempotency key, or null if the request had none. */
  readonly key: string | null;
  readonly caller: string;
  /** A query string that distinguishes this request from the default one. May also be `OTHER_RESOURCE` or empty. */
  readonly query: string;
  readonly replica: number;
  readonly payload: Payload;
  /** Attempts with equal fingerprints have equivalent payloads. */
  readonly fingerprint: string;
  readonly condition: Condition | null;
  /** What is wrong with the key that was sent, or null. */
  readonly malformed: "empty" | "too-long" | "charset" | null;
  /** The request has forged internal headers, which only the service's idempotency code should set. */
  readonly forged: boolean;
  /** The client repeats the request until it gets a final response. */
  readonly persistent: boolean;
  /** The index of the additional credential that the attempt used. Absent for the default credential. */
  readonly credential?: number | undefined;
  /** The age of the signature when the attempt was sent. Absent for a fresh signature. */
  readonly signedMsAgo?: number | undefined;
  readonly request: HttpRequest;
}

/**
 * Returns the request's path and body without its marker and key, so that requests of different operations can be
 * compared.
 */
export function requestWithoutNames({ request, reference, key }: Attempt): string {
  const text = `${request.path} ${request.body}`.replaceAll(reference, "");
  const spelling = key ? spellingsOf(key).find((one) => text.includes(one)) : undefined;
  return spelling === undefined ? text : text.replaceAll(spelling, "");
}

/** The key in three encodings: raw, form, and JSON. */
function spellingsOf(key: string): readonly string[] {
  return [key, new URLSearchParams({ key }).toString().slice("key=".length), JSON.stringify(key).slice(1, -1)];
}

/** The body of a response. If `text` is only its beginning, `digest` is the SHA-256 of the whole, in hex. */
export interface Body {
  readonly text: string;
  readonly bytes: number;
  readonly digest?: string;
  /** Of long JSON: the whole document, with a hash for each long part. */
  readonly outline?: string;
}

export type IndeterminateReason =
  | "timeout"
  | "reset"
  | "closed"
  | "truncated"
  /** The client closed the connection on purpose. */
  | "aborted"
  /** The received bytes are not an HTTP response. */
  | "malformed"
  /** The response exceeds Idemproof's size limit. */
  | "oversized"
  /** A signal ended the command. */
  | "killed"
  /** The history ends before the attempt does. */
  | "open";

export type Outcome =
  | {
      readonly kind: "responded";
      readonly status: number;
      readonly headers: Headers;
      readonly body: Body;
      /** Only for a command. `status` is then 200 or 500, and `body` is the end of its output. */
      readonly exitCode?: number;
      /** A rate limit has sent it, although its status is not 429. */
      readonly isThrottled?: true;
      /** What the response means at this service, if its status does not say so. */
      readonly learned?: LearnedError;
    }
  /** The connection failed, so the request was certainly not executed. */
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "indeterminate"; readonly reason: IndeterminateReason; readonly detail?: string };

export type Responded = Extract<Outcome, { kind: "responded" }>;

export function sameBody(one: Body, other: Body): boolean {
  return one.bytes === other.bytes && one.text === other.text && one.digest === other.digest;
}

/** Returns a text that is equal for equivalent payloads. */
export function fingerprintOf(payload: Payload, reference: string): string {
  switch (payload.kind) {
    case "original":
    case "spelling":
      return reference;
    case "changed":
      return `${reference} with another ${payload.field}${payload.variation ? ` (${payload.variation})` : ""}`;
    case "other":
      return `${reference} with every field changed`;
    case "invalid":
      return `${reference} made invalid`;
    case "compensated":
      return `${reference} made to fail`;
    case "pair":
      return `${reference} pair ${payload.index} ${payload.side}`;
  }
}

export function describe(outcome: Outcome): string {
  switch (outcome.kind) {
    case "responded":
      return outcome.exitCode === undefined ? statusWithCode(outcome) : `exit ${outcome.exitCode}`;
    case "refused":
      return `refused: ${outcome.reason}`;
    case "indeterminate":
      return outcome.reason === "killed" ? `killed by ${outcome.detail}` : `no response: ${outcome.reason}`;
  }
}

function statusWithCode(response: Responded): string {
  const code = innerErrorOf(response)?.code ?? (response.learned && response.status < 300 && "a refusal");
  return code ? `${response.status} with ${code}` : String(response.status);
}

export const EXCERPT_CHARACTERS = 160;

export function excerpt(text: string): string {
  return text.length <= EXCERPT_CHARACTERS ? text : `${text.slice(0, EXCERPT_CHARACTERS)}…`;
}

/** The number of characters that `excerptAround` shows before the word. */
const BEFORE_CHARACTERS = 40;

/** Shortens the text so that `word` stays visible, if the text contains it. */
export function excerptAround(text: string, word: string): string {
  const at = text.indexOf(word);
  if (at + word.length <= EXCERPT_CHARACTERS) return excerpt(text);
  return `…${excerpt(text.slice(at - BEFORE_CHARACTERS))}`;
}

/** Replaces each word that contains a digit with `#`, so that responses which differ only in their ids become equal. */
export function withoutIds(text: string): string {
  return text.replaceAll(/[\w-]+/g, (word) => (/\d/.test(word) ? "#" : word));
}
