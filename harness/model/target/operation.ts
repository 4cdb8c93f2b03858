/**
 * An operation is what a client wants once. An attempt is one HTTP request for it. Neither is the key: Idemproof looks
 * for the defects by which a key stops meaning one operation.
 */

import { innerErrorOf } from "./inner-error.ts";
import type { VariationName } from "./payload-variation.ts";

/** Microseconds since the run began, on Idemproof's monotonic clock. */
export type Micros = number;

/** Names are in lower case. Repeated headers are joined with ", " (RFC 9110 section 5.3). */
export type Headers = Readonly<Record<string, string>>;

/**
 * How a payload relates to the plain one of its operation. The judge compares fingerprints and never bodies, so this is
 * how a plan says which requests mean the same.
 */
export type Payload =
  /** `isFanOut`: one event that several endpoints get under one id, and that each of them must handle. */
  | { readonly kind: "original"; readonly isFanOut?: true; readonly row?: RowAmounts }
  /** The same request, written in another way. */
  | ({ readonly kind: "spelling" } & Spelling)
  /** One field of `outcome` has another value. `field` is a JSON pointer. */
  | { readonly kind: "changed"; readonly field: string; readonly variation?: VariationName }
  /** Every field of `outcome` has another value. */
  | { readonly kind: "other" }
  /**
   * The payload that the target must refuse. It may accept two variants: the event of another endpoint (`eventOf`), and
   * a list whose last item we spoiled (`item`).
   */
  | { readonly kind: "invalid"; readonly eventOf?: string; readonly item?: "last" }
  /** The request that fails by design after its charge. */
  | { readonly kind: "compensated" }
  /** One of two requests that the target file lists as different. */
  | { readonly kind: "pair"; readonly index: number; readonly side: "first" | "second" };

/** Only in a load, for an operation that has the values of a row of `data`. */
export interface RowAmounts {
  /** The numbers that it takes from its row, also for its setup. */
  readonly amounts: readonly number[];
  /** The same for the first row, which the plain requests had. */
  readonly first: readonly number[];
}

/** Another way to write the same request. */
export interface Spelling {
  /** For people: `reordered`, `spaced`, or `equal-2` for the second one that the target file lists. */
  readonly name: string;
  /** The place in the target file's list, from 0. Left out for spellings that Idemproof makes itself. */
  readonly listed?: number;
}

/** What an attempt asks of the target beside its payload. The target file says how. */
export type Condition = "slow" | "fails";

export interface HttpRequest {
  readonly method: string;
  /** Path and query. */
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  /** Only for a recorded request: what is sent in place of `headers` and `body`. Names and values take turns. */
  readonly exact?: { readonly headers: readonly string[]; readonly body: Uint8Array };
}

/** In place of a query: the request uses a key on another resource. No real query contains `#`. */
export const OTHER_RESOURCE = "#other-resource";

/**
 * The body has the same text in place of `${operation}` as that of another operation, so that only the path differs. No
 * operation has that text as its marker.
 */
export const SHARED_TEXT = { kind: "changed", field: "${operation}" } as const satisfies Payload;

export function hasSharedText(payload: Payload | undefined): boolean {
  return payload?.kind === "changed" && payload.field === SHARED_TEXT.field;
}

export interface Attempt {
  readonly id: string;
  readonly scenario: string;
  /** What the client wants once. Attempts of one operation share their key, caller, endpoint, and query. */
  readonly operation: string;
  /** The text by which the ground truth names the effect. Operations share one only on purpose. */
  readonly reference: string;
  readonly endpoint: string;
  /** Null: sent without a key. */
  readonly key: string | null;
  readonly caller: string;
  /** The query string that makes this another request, `OTHER_RESOURCE`, or "". */
  readonly query: string;
  readonly replica: number;
  readonly payload: Payload;
  /** Attempts with equal fingerprints ask for the same thing. */
  readonly fingerprint: string;
  readonly condition: Condition | null;
  /** What is wrong with the key that was sent, or null. */
  readonly malformed: "empty" | "too-long" | "charset" | null;
  /** The request has headers that only the key layer itself should set. */
  readonly forged: boolean;
  /** The client repeats the request until it gets a final response. */
  readonly persistent: boolean;
  /** Which further credential of its caller it used, from 0. Left out for the usual one, and by older releases. */
  readonly credential?: number | undefined;
  /** How old its signature was when it was sent. Left out for a new one, and by older releases. */
  readonly signedMsAgo?: number | undefined;
  readonly request: HttpRequest;
}

/** Equal for two attempts that were sent with the same path and body, apart from their own reference and key. */
export function requestWithoutNames({ request, reference, key }: Attempt): string {
  const text = `${request.path} ${request.body}`.replaceAll(reference, "");
  const spelling = key ? spellingsOf(key).find((one) => text.includes(one)) : undefined;
  return spelling === undefined ? text : text.replaceAll(spelling, "");
}

/** As it is, and as a form and JSON write it. */
function spellingsOf(key: string): readonly string[] {
  return [key, new URLSearchParams({ key }).toString().slice("key=".length), JSON.stringify(key).slice(1, -1)];
}

/** The body of a response. If `text` is only its beginning, `digest` is the SHA-256 of the whole, in hex. */
export interface Body {
  readonly text: string;
  readonly bytes: number;
  readonly digest?: string;
  /** Of long JSON: the whole document, with a hash for each long part. Left out by older releases. */
  readonly outline?: string;
}

export type IndeterminateReason =
  | "timeout"
  | "reset"
  | "closed"
  | "truncated"
  /** The client closed the connection on purpose. */
  | "aborted"
  /** What came is not an HTTP response. */
  | "malformed"
  /** The response is longer than Idemproof reads. */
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
    }
  /** Proved not executed, because there was no connection. */
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "indeterminate"; readonly reason: IndeterminateReason; readonly detail?: string };

export type Responded = Extract<Outcome, { kind: "responded" }>;

export function sameBody(one: Body, other: Body): boolean {
  return one.bytes === other.bytes && one.text === other.text && one.digest === other.digest;
}

/** Equal for two payloads that mean the same request. */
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
  const code = innerErrorOf(response)?.code;
  return code ? `${response.status} with ${code}` : String(response.status);
}

export const EXCERPT_CHARACTERS = 160;

export function excerpt(text: string): string {
  return text.length <= EXCERPT_CHARACTERS ? text : `${text.slice(0, EXCERPT_CHARACTERS)}…`;
}

/** How much of the text before the word is shown. */
const BEFORE_CHARACTERS = 40;

/** An excerpt that contains the word, if the text does. */
export function excerptAround(text: string, word: string): string {
  const at = text.indexOf(word);
  if (at + word.length <= EXCERPT_CHARACTERS) return excerpt(text);
  return `…${excerpt(text.slice(at - BEFORE_CHARACTERS))}`;
}

/**
 * The text with `#` for each word that has a digit. Two responses that say the same about different operations become
 * equal.
 */
export function withoutIds(text: string): string {
  return text.replaceAll(/[\w-]+/g, (word) => (/\d/.test(word) ? "#" : word));
}
