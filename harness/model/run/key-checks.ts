/**
 * The results of checking a route's idempotency key against a contract.
 * The checks share their scenario ids and invariants with the hand-written `operations` of a target file.
 */

/** A short label for each contract check, by scenario id. */
export const KEY_SITUATIONS = {
  "retry-after-answer": "a retry",
  "duplicates-against-slow-handler": "a duplicate in flight",
  "other-payload-after-completion": "another payload",
  "other-payload-in-flight": "another payload in flight",
  "each-field-changed": "one changed field",
  "equal-spellings": "another spelling",
  "long-answers": "a retry with a long response",
  "missing-key": "no key",
  "malformed-keys": "a malformed key",
  "look-alike-keys": "a similar key",
  "keys-with-suffixes": "a key with a suffix",
  "forged-internal-headers": "internal headers",
  "same-key-other-caller": "another user",
  "same-key-other-route": "another route",
  "same-key-other-query": "another query",
  "failure-before-effect": "a retry after an error",
  "validation-error": "a corrected request",
  "failing-duplicates-at-once": "invalid duplicates at once",
  "declined-charge": "a retry after a decline",
  "expired-lease": "the length of the lease",
  "expired-retention": "the retention",
} as const;

export type KeySituation = keyof typeof KEY_SITUATIONS;

export function isKeySituation(scenario: string): scenario is KeySituation {
  return Object.hasOwn(KEY_SITUATIONS, scenario);
}

export function situationInWords(scenario: string): string {
  return isKeySituation(scenario) ? KEY_SITUATIONS[scenario] : scenario;
}

/** The result of a contract check: what the client `got`, such as `409`, or why the route was `notChecked`. */
export type Seen = { readonly got: string } | { readonly notChecked: string };

export type KeyCheck = Seen & { readonly scenario: KeySituation };

export interface RouteKey {
  readonly checks: readonly KeyCheck[];
  /** Why the route got no contract checks. */
  readonly notChecked?: string;
}
