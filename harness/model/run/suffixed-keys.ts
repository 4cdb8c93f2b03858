/** The keys of `keys-with-suffixes`: a family, a dash, 12 unique characters, and perhaps a suffix. */

export const KEY_FAMILIES = ["plain-first", "suffix-first", "at-once"] as const;

/** They follow a colon. The most common ones come first. */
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

/** Finds such a key with a colon in a text. Its group is the suffix. */
export const SUFFIXED_KEY = new RegExp(
  `(?:${KEY_FAMILIES.join("|")})-\\w{12}(:(?:${SUFFIX_WORDS.join("|")}))(?![a-z])`,
);
