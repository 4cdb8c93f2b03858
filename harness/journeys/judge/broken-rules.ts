/** Judges the rows that the target file's `rules` returned at the end of a trial. They need no baseline. */
import { type BrokenRule, rowsText } from "../../model/run/owner-rules.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { WrongResponse } from "./wrong-responses.ts";

export function brokenRulesIn({ end: { brokenRules = [], unknownCall } }: RouteTrial): WrongResponse | undefined {
  // A response that a mock had to guess may have caused the rows.
  if (brokenRules.length === 0 || unknownCall) return undefined;
  return {
    kind: "broken-rule",
    level: "failure",
    rule: "owner-rule",
    told: "success",
    work: "lacking",
    actual: brokenRulesText(brokenRules),
    expected: "no row",
    ownerRules: [...new Set(brokenRules.map(({ rule }) => rule))],
  };
}

export function brokenRulesText(all: readonly BrokenRule[]): string {
  return all.map(({ rule, rows, count }) => `the rule ${rule} returned ${rowsText(rows, count)}`).join(", and ");
}
