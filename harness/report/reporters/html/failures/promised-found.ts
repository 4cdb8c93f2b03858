/** What was promised and what was found, each in a few words. The evidence below has the whole responses. */
import { blockedText } from "../../../../core/span-text.ts";
import type { Excerpt } from "../../../failures/excerpt.ts";
import type { ReportedViolation } from "../../../report.ts";
import { isCut } from "../headline.ts";
import { pluralOf, storedOf } from "../nouns.ts";
import { durationText, responseText, statusText } from "../words.ts";

export interface PromisedFound {
  readonly promised: string;
  readonly found: string;
}

export function promisedFound(violation: ReportedViolation, excerpt: Excerpt | null): PromisedFound {
  const { kind, durationMs, expected, actual } = violation;
  const isLate = kind === "no-final-response" && durationMs !== undefined;
  const thing = excerpt === null ? "effect" : storedOf(excerpt);
  return (
    (excerpt === null ? null : special(violation, excerpt)) ??
    fromFigures(violation, thing) ?? {
      promised: isLate ? `a final response within ${timeText(durationMs)}` : withoutBody(expected),
      found: withoutBody(actual),
    }
  );
}

/** Shorter texts for specific invariants. Returns null if the violation's own texts are short enough. */
function special(
  { invariant, harm, kind, header, expected, actual }: ReportedViolation,
  excerpt: Excerpt,
): PromisedFound | null {
  const { requests, charges, thing } = excerpt;
  const [first, second] = requests;
  const last = requests.at(-1);
  if (first === undefined || last === undefined) return null;
  switch (invariant) {
    case "distinct-keys-stay-distinct":
      return { promised: "a separate response for each key", found: responseText(last) };
    case "no-replay-across-mismatch":
      return harm === undefined
        ? null
        : { promised: "a refusal", found: `${responseText(last)}, the response to ${first.label}` };
    case "no-blind-reexecution":
      return { promised: "a status query before the second call", found: "a second call without a query" };
    case "one-downstream-operation":
      return harm === undefined && charges?.some(({ columns }) => columns["status"] === "declined")
        ? { promised: "the decline is final", found: `a second call for one ${thing}` }
        : null;
    case "replay-is-identical": {
      if (header !== undefined) {
        const found = kind === "missing-header" ? `no ${header} header` : `${header}: ${actual}`;
        return { promised: `${header}: ${expected}`, found };
      }
      if (second === undefined) return null;
      if (isCut(excerpt)) {
        return {
          promised: `the whole response, ${first.answer.bytes} bytes`,
          found: `only ${second.answer.bytes} bytes`,
        };
      }
      return { promised: `the response to ${first.label} again`, found: "a different response" };
    }
    default:
      return null;
  }
}

/** Describes a violation's counts and durations in the user's terms. Returns null if it has none. */
function fromFigures({ kind, count, durationMs, expected }: ReportedViolation, thing: string): PromisedFound | null {
  if (kind === "claim-outlasts-client") return { promised: expected, found: blockedText(durationMs) };
  if (durationMs !== undefined && kind !== "no-final-response")
    return { promised: expected, found: `still locked after ${timeText(durationMs)}` };
  if (count === undefined) return null;
  const { noun, found, due } = count;
  if (kind === "timeout" || kind === "server-error") return { promised: expected, found: countedText(found, noun) };
  const shown = noun === "effect" ? thing : noun;
  const isAtProvider = noun === "charge" || kind === "charge-without-effect";
  return {
    promised: `${found > due && due > 0 ? "at most " : ""}${countedText(due, shown)}`,
    found: `${countedText(found, shown)}${isAtProvider ? " at the provider" : ""}`,
  };
}

/** Shortens a quoted response to its status. */
function withoutBody(text: string): string {
  const [, status] = /^(\d{3})(?: [{["<].*)?$/s.exec(text) ?? [];
  return status === undefined ? text : statusText(Number(status));
}

function timeText(ms: number): string {
  return durationText(ms * 1_000).replace(".0", "");
}

function countedText(count: number, noun: string): string {
  return count === 0 ? `no ${noun}` : `${count} ${count === 1 ? noun : pluralOf(noun)}`;
}
