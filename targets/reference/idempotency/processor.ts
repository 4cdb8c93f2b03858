/** What the key layer knows about a payment processor. The service brings the steps `call` and `ask`. */
import type { Outcome } from "./record.ts";

export interface Processor {
  readonly url: string;
  /** From the start of a request to the end of its response. Must be shorter than a lease. */
  readonly timeoutMs: number;
}

export type CallResult =
  | { readonly kind: "decided"; readonly outcome: Outcome }
  /** There was no connection, which proves that nothing was charged. */
  | { readonly kind: "not-sent"; readonly reason: string }
  /** It may have charged, or may still do so. */
  | { readonly kind: "unknown"; readonly reason: string };

export type AskResult =
  | { readonly kind: "found"; readonly outcome: Outcome }
  | { readonly kind: "not-found" }
  | { readonly kind: "unknown"; readonly reason: string };

export function lacksProcessor(): never {
  throw new Error("An operation that calls a processor needs the option `processor`, and the steps `call` and `ask`");
}
