/** What a contract leaves to a correct server. The judge must accept every combination. */
export interface ServerChoices {
  /** When a key record is forgotten after its retention: at once, or at the next cleanup. */
  readonly expiry: "exact" | "when-cleaned";
  /** After a failure before any effect, the key still belongs to its payload, or it is like new. */
  readonly released: "remembers-payload" | "forgets";
  /** The response to another payload while the first request is in flight. */
  readonly mismatchInFlight: "mismatch" | "conflict";
  /** A duplicate in flight is refused with a conflict, or waits for the response. */
  readonly duplicates: "conflict" | "held";
  /** An invalid request claims its key and its response is stored, or it is refused before the key is read. */
  readonly invalid: "stored" | "refused-first";
  /** After its client has hung up, a handler goes on, or stops and keeps its claim. */
  readonly hungUp: "goes-on" | "dropped";
}

/** The choices of the reference. */
export const referenceChoices: ServerChoices = {
  expiry: "exact",
  released: "remembers-payload",
  mismatchInFlight: "mismatch",
  duplicates: "conflict",
  invalid: "stored",
  hungUp: "goes-on",
};
