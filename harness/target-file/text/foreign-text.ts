/** Detects other kinds of files that users pass by mistake, and stray characters from copying an example. */

import { isMap } from "../../core/json.ts";
import { warn } from "../../core/warning.ts";
import type { Path } from "../file-value.ts";
import { lineOf, type Mistake } from "../mistake.ts";
import type { ProblemAtOffset } from "./yaml-references.ts";

const FENCE = "found a Markdown fence (```), expected only the lines between the fences";
const SPACE = "found a non-breaking space, expected an ordinary one: the text was copied from a page";
const DASH = "found a long dash (–), expected - or --: an editor has replaced it";

export const CURLY = `found a curly quote, expected a straight one (" or '): an editor has replaced it`;
export const COMMENT = "found a comment that begins with //, expected one that begins with #";

/**
 * Finds the first Markdown fence, `//` comment, or non-breaking space, for which the parser would give a misleading
 * error.
 */
export function copiedMarks(text: string): readonly ProblemAtOffset[] {
  const isJson = /^\s*\{/.test(text);
  let offset = 0;
  for (const line of text.split("\n")) {
    if (/^ *(```|~~~)/.test(line)) return [{ offset, problem: FENCE }];
    const comment = isJson ? line.search(/(?<=^\s*)\/\//) : -1;
    if (comment >= 0) return [{ offset: offset + comment, problem: COMMENT }];
    const space = line.indexOf("\u00a0");
    if (space >= 0 && isBetweenNames(line.slice(0, space))) return [{ offset: offset + space, problem: SPACE }];
    offset += line.length + 1;
  }
  return [];
}

/** A non-breaking space is a mistake only outside a value. Inside a value, it may be intended. */
function isBetweenNames(before: string): boolean {
  const text = before.trim();
  return text === "" || text === "-" || text.endsWith(":");
}

/**
 * Finds non-breaking spaces, curly quotes, and long dashes, which can break a command or SQL. In a body, they may be
 * intended.
 */
export function copiedSpaces(value: unknown, path: Path = []): readonly Mistake[] {
  const name = String(path.at(-1));
  if (typeof value === "string") {
    if (!["command", "install", "migrate", "prepare", "seed", "sql"].includes(name)) return [];
    const problem = copiedIn(value);
    if (problem === SPACE && ["command", "prepare", "sql"].includes(name)) return [{ path, problem }];
    // Only warn, because `echo “done”` works.
    if (problem !== null) warn(lineOf({ path, problem }));
    return [];
  }
  if (typeof value !== "object" || value === null || name === "body") return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    copiedSpaces(inner, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

function copiedIn(text: string): string | null {
  if (text.includes("\u00a0")) return SPACE;
  // Ignore quoted strings and comments, where these characters are plain text.
  const code = text.replaceAll(/'[^']*'|"[^"]*"|(^|\s)(#|--\s).*|\/\*[^*]*\*\//g, "");
  if (/[“”‘’]/.test(code)) return CURLY;
  return /\s[–—]\w/.test(code) ? DASH : null;
}

/** Returns an error message if the value is another known kind of file, or null. */
export function otherKindOf(value: unknown): string | null {
  if (!isMap(value)) return null;
  if ("openapi" in value || "swagger" in value) {
    return "found an OpenAPI document, expected a target file, which says how to start and judge the API: `idemproof init` writes one from this document";
  }
  if ("services" in value && !("operations" in value))
    return "found a Compose file, expected a target file: write one with `idemproof init --compose <file>`";
  if ("verdict" in value && "invariants" in value) return "found a report of a run, expected a target file";
  return null;
}
