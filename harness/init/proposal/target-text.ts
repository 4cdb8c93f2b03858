/** Writes a proposal as a target file. Each line that `init` observed, and the user did not give, gets a comment. */
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { shortHash } from "../../core/short-hash.ts";
import type { Written } from "../../http/samples/sample.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { withoutAssumedPostgres } from "../draft-marks.ts";
import { completedText } from "./partial-text.ts";
import { placeLines } from "./place-lines.ts";
import { callersOf, type Given } from "./proposal.ts";
import { below, comment, commented, entries } from "./yaml-lines.ts";

interface Seen {
  /** The database to watch, if a run cannot find it. */
  readonly on: string | undefined;
  /** The routes that are left out, such as `POST /refunds`. */
  readonly untested: readonly string[];
}

const HEAD = "Written by `idemproof init`. Comments show what was seen. Correct what is wrong.";
/** Matches the header or footer comment that an earlier `init` wrote, up to the next empty line. */
const EARLIER = /^# (Written by|Draft( \w+)? of|What else) `idemproof init`.*\n(#.*\n)*\n?/gm;
const DRAFT = /^# Draft (\w+) of `idemproof init`.*\n/;

/**
 * Writes only what the user gave, because a later `init` treats every line as the user's. `own` is the text of the
 * user's partial file.
 */
export function draftText(given: Given, notes: readonly string[], own = ""): string {
  const text = `${lined(notes.map(comment))}\n${completed(own, startLines(given))}`;
  // Omit the checksum if the file has lines from the user, so that it is never overwritten as an unedited draft.
  return `# Draft${own === "" ? ` ${shortHash(text)}` : ""} of \`idemproof init\`. Give this file to \`idemproof init\` to complete it.\n${text}`;
}

/** `sections` has the new operations or deliveries, and their contract. */
export function operationsText(
  given: Given,
  sections: Written,
  notes: readonly string[],
  seen: Seen,
  own = "",
): string {
  const callers = callersOf(given);
  const body = [
    ...startLines(given),
    ...(isDeepStrictEqual(callers, { caller: {} }) ? [] : below("callers", entries(callers))),
    ...Object.keys(sections).flatMap((name) => below(name, entries(mapIn(sections, [name])))),
    ...untestedLines(given, seen),
    ...tableLines(seen),
  ];
  return `${lined([HEAD, ...notes].map(comment))}\n${completed(keptOf(own, given), body)}`;
}

/** Returns a target file with journeys. The user's text `own` is returned unchanged if it is already complete. */
export function journeysText(given: Given, notes: readonly string[], seen: Seen, own = ""): string {
  const isWhole = own !== "" && !isDraft(own) && valueIn(given.own, ["start", "ready"]) !== undefined;
  const body = [...startLines(given), ...untestedLines(given, seen), ...(isWhole ? [] : tableLines(seen))];
  if (!isWhole) return `${lined([HEAD, ...notes].map(comment))}\n${completed(keptOf(own, given), body)}`;
  const text = completedText(own, lined(body));
  return isDeepStrictEqual(parse(text, { merge: true }), parse(own, { merge: true })) ? own : text;
}

export function isDraft(text: string): boolean {
  return /^# Draft( \w+)? of `idemproof init`/m.test(text);
}

/** Whether the draft still matches its checksum, and so contains no work of the user. */
export function isUneditedDraft(text: string): boolean {
  return DRAFT.exec(text)?.[1] === shortHash(text.replace(DRAFT, ""));
}

/** Drops the PostgreSQL that a draft has guessed, if the service did not use it. */
function keptOf(own: string, { place }: Given): string {
  return valueIn(place, ["start", "env", "DATABASE_URL"]) === undefined ? withoutAssumedPostgres(own) : own;
}

function startLines(given: Given): readonly string[] {
  return [
    ...entries({ name: given.name }),
    ...placeLines(given),
    ...(Object.keys(given.journeys ?? {}).length > 0 ? below("journeys", entries(given.journeys ?? {})) : []),
  ];
}

function untestedLines({ own }: Given, { untested }: Seen): readonly string[] {
  const routes = new Set([valueIn(own, ["untested"]) ?? [], untested].flat().map(String));
  return routes.size === 0 ? [] : commented("untested", [...routes], "every report names these routes");
}

function tableLines({ on }: Seen): readonly string[] {
  return below("tables", [
    ...commented("undecided", "inconclusive", "a run cannot pass while a question is open, or if it saw no write"),
    ...(on === undefined ? [] : entries({ on })),
  ]);
}

function lined(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

function completed(own: string, lines: readonly string[]): string {
  return own === "" ? lined(lines) : completedText(own.replaceAll("\r\n", "\n").replaceAll(EARLIER, ""), lined(lines));
}
