/** What was promised and what was found, each in a few words. The evidence below has the whole responses. */
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { isCut } from "./headline.ts";
import { pluralOf } from "./nouns.ts";
import { durationText, responseText, statusText } from "./words.ts";

export interface PromisedFound {
  readonly promised: string;
  readonly found: string;
}

export function promisedFound(violation: ReportedViolation, story: Story | null): PromisedFound {
  const { expected, actual } = violation;
  const thing = story?.thing ?? "operation";
  return (
    (story === null ? null : special(violation, story)) ?? {
      promised: plain(expected, thing),
      found: plain(actual, thing),
    }
  );
}

/** Null: the violation's own words are short enough. */
function special(
  { invariant, harm, message, expected, actual }: ReportedViolation,
  story: Story,
): PromisedFound | null {
  const { requests, charges, thing } = story;
  const [first, second] = requests;
  const last = requests.at(-1);
  if (first === undefined || last === undefined) return null;
  switch (invariant) {
    case "distinct-keys-stay-distinct":
      return { promised: "a separate response for each key", found: responseText(last) };
    case "no-replay-across-mismatch":
      return harm === undefined ? null : { promised: "a refusal", found: `${responseText(last)}, the response to A` };
    case "no-blind-reexecution":
      return { promised: "a status query before the second call", found: "a second call without a query" };
    case "one-downstream-operation":
      return harm === undefined && charges?.some(({ columns }) => columns["status"] === "declined")
        ? { promised: "the decline is final", found: `a second call for one ${thing}` }
        : null;
    case "replay-is-identical": {
      const [, header] = /differ in the header ([\w-]+)/.exec(message) ?? [];
      if (header !== undefined) {
        const found = /^no such/.test(actual) ? `no ${header} header` : `${header}: ${actual}`;
        return { promised: `${header}: ${expected}`, found };
      }
      if (second === undefined) return null;
      if (isCut(story)) {
        return {
          promised: `the whole response, ${first.answer.bytes} bytes`,
          found: `only ${second.answer.bytes} bytes`,
        };
      }
      return { promised: "the response to A again", found: "a different response" };
    }
    default:
      return null;
  }
}

/** Without JSON, plurals in brackets, and Idemproof's own terms. */
function plain(text: string, thing: string): string {
  const [, status] = /^(\d{3})(?: [{["<].*)?$/s.exec(text) ?? [];
  if (status !== undefined) return statusText(Number(status));
  return text
    .replace(/, 0 (?:hung|timed out)/, "")
    .replace(/; the first error was .*/s, "")
    .replace(/\b(\d+) (\w+?)(?:\(s\)|s)?\b(?= in the | under |$)/g, (_, count: string, noun: string) =>
      countedText(Number(count), noun === "effect" ? thing : noun),
    )
    .replace(/ in the books/, " in the database")
    .replace(/ in the processor's (?:books|records)/, " at the processor")
    .replace(/\b(\d+) ms$/, (_, ms: string) => durationText(Number(ms) * 1_000).replace(".0", ""));
}

function countedText(count: number, noun: string): string {
  return count === 0 ? `no ${noun}` : `${count} ${count === 1 ? noun : pluralOf(noun)}`;
}
