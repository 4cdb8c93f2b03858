/** Finds the comments and the text literals of source code. It needs no valid program, so it also reads single lines. */

import { nextMatch } from "../../../core/quoted.ts";
import { NEVER, type Quote, type Syntax } from "./syntaxes.ts";

/** Offsets in the code. `to` is the first that does not belong to the span. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The span includes the quotes, or the marks of a comment. */
export interface Literal extends Span {
  readonly kind: "text" | "comment";
  /** The content, without the code that a template holds. */
  readonly parts: readonly Span[];
}

interface Reading {
  readonly code: string;
  readonly syntax: Syntax;
  readonly found: Literal[];
}

/** Every opening of a comment or a literal starts with one of these. Trying the patterns only there saves time. */
const MAY_OPEN = /["'`/#<%~@=-]|\b[bfr]{1,2}(?=["'#])|[{}]/gi;

/** Lists the literals that start before the offset `end`, in the order of their starts. */
export function literalsIn(code: string, syntax: Syntax, end = code.length): readonly Literal[] {
  const found: Literal[] = [];
  for (let at = 0; at < end; ) at = readCode({ code, syntax, found }, at, end);
  return found.sort((one, other) => one.from - other.from);
}

/** Reads up to `end`, or up to a `}` that it has not seen open. Returns the offset after that. */
function readCode(reading: Reading, start: number, end: number): number {
  let depth = 0;
  let at = start;
  while (at < end && depth >= 0) {
    const next = nextMatch(MAY_OPEN, reading.code, at);
    if (next === null) return end;
    if (next[0] === "{") depth += 1;
    if (next[0] === "}") depth -= 1;
    at = readComment(reading, next.index) ?? readQuoted(reading, next.index) ?? next.index + 1;
  }
  return at;
}

function readComment({ code, syntax, found }: Reading, from: number): number | undefined {
  const match = nextMatch(syntax.comment, code, from);
  if (match === null) return undefined;
  const to = from + match[0].length;
  const { text, block } = match.indices?.groups ?? {};
  const [first = from, last = to] = text ?? block ?? [];
  found.push({ kind: "comment", from, to, parts: [{ from: first, to: last }] });
  return to;
}

function readQuoted(reading: Reading, from: number): number | undefined {
  for (const quote of reading.syntax.quotes) {
    const opening = nextMatch(quote.opens, reading.code, from);
    if (opening !== null) return readText(reading, quote, opening);
  }
  return undefined;
}

function readText(reading: Reading, quote: Quote, opening: RegExpExecArray): number {
  const { code, found } = reading;
  const skipped = quote.escape ?? "\\\\[\\s\\S]";
  const stops = new RegExp(`${skipped}|(?<end>${quote.closes(opening)}|$)|(?<hole>${quote.hole ?? NEVER})`, "g");
  const parts: Span[] = [];
  let from = opening.index + opening[0].length;
  for (let stop = nextMatch(stops, code, from); stop !== null; stop = stops.exec(code)) {
    const { end, hole } = stop.groups ?? {};
    if (end === undefined && hole === undefined) continue;
    parts.push({ from, to: stop.index });
    from = end === undefined ? readCode(reading, stops.lastIndex, code.length) : stops.lastIndex;
    if (end !== undefined) break;
    stops.lastIndex = from;
  }
  found.push({ kind: "text", from: opening.index, to: from, parts });
  return from;
}
