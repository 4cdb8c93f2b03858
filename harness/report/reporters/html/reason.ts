/** The label of the red line in a picture. It says why the two items that the line joins are a violation. */

import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { callReason } from "./call-words.ts";
import { pluralOf } from "./nouns.ts";

const REASONS: Readonly<Record<string, string>> = {
  "consumed-once": "one message, more than one effect",
  "one-downstream-operation": "one operation, more than one charge",
  "no-blind-reexecution": "the service did not ask about the first call",
  "replay-is-identical": "one key, two different responses",
  "once-completed-always-completed": "one key, two different responses",
  "no-replay-across-mismatch": "one key, two different requests, both accepted",
  "scopes-are-isolated": "two scopes, one response",
  "distinct-keys-stay-distinct": "two keys, one response",
  "every-outcome-field-is-fingerprinted": "the change was ignored",
};

const HARMS: Readonly<Record<string, string>> = {
  lost: "confirmed, but missing",
  stuck: "still no final response",
  "fails-for-good": "the retry fails too",
};

export function reasonOf({ invariant, harm }: ReportedViolation, { thing, effectCount, route }: Story): string {
  if (route !== undefined) return callReason(route);
  if (invariant === "at-most-one-effect") return `one key, ${effectCount} ${pluralOf(thing)}`;
  const known = harm === undefined ? undefined : HARMS[harm];
  return REASONS[invariant] ?? known ?? (harm === "twice" ? "one key, more than one effect" : "the same key");
}
