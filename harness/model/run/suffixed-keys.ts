/**
 * The format of the idempotency keys in the scenario `keys-with-suffixes`: one of `KEY_FAMILIES`, a dash, 12 unique
 * characters, and an optional suffix.
 */

export const KEY_FAMILIES = ["plain-first", "suffix-first", "at-once"] as const;

/** Suffixes that services append to a stored idempotency key after a colon, most common first. */
export const SUFFIX_WORDS = [
  "lock",
  "response",
  "result",
  "status",
  "body",
  "headers",
  "fingerprint",
  "hash",
  "meta",
  "data",
  "request",
];

/** Matches a generated idempotency key with a suffix such as `:lock`, and captures the suffix. */
export const SUFFIXED_KEY = new RegExp(
  `(?:${KEY_FAMILIES.join("|")})-\\w{12}(:(?:${SUFFIX_WORDS.join("|")}))(?![a-z])`,
);
