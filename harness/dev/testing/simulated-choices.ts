/** The choices that a contract leaves to a correct server. The judge must accept every combination. */
export interface ServerChoices {
  /** Whether a key expires exactly at the end of its retention, or only when the next cleanup deletes it. */
  readonly expiry: "exact" | "when-cleaned";
  /** Whether a key stays bound to its payload after a failure without an effect, or counts as unused. */
  readonly released: "remembers-payload" | "forgets";
  /** The response to another payload while the first request is in flight. */
  readonly mismatchInFlight: "mismatch" | "conflict";
  /** Whether an in-flight duplicate gets a conflict, or waits for the first response. */
  readonly duplicates: "conflict" | "held";
  /** Whether an invalid request claims its key and stores its response, or is rejected before the key is read. */
  readonly invalid: "stored" | "refused-first";
  /** Whether a handler continues after its client disconnects, or stops and keeps its claim. */
  readonly hungUp: "goes-on" | "dropped";
}

/** The choices that the reference service makes. */
export const referenceChoices: ServerChoices = {
  expiry: "exact",
  released: "remembers-payload",
  mismatchInFlight: "mismatch",
  duplicates: "conflict",
  invalid: "stored",
  hungUp: "goes-on",
};
