/** Rewrites the YAML parser's errors as "found …, expected …" messages, and drops errors that an earlier one caused. */
import { type Document, isMap, type YAMLError } from "yaml";
import { COMMENT, CURLY, copiedMarks } from "./foreign-text.ts";
import type { ProblemAtOffset } from "./yaml-references.ts";

/** The most parser errors to show. One mistake causes many errors, and only the first ones are near it. */
const ERRORS_MAX = 5;
/** Messages are truncated, because the parser quotes unexpected text in full. */
const MESSAGE_CHARACTERS_MAX = 120;
const NAME_CHARACTERS_MAX = 200;

export function syntaxProblems({ errors, warnings, contents }: Document, text: string): readonly ProblemAtOffset[] {
  // Skip this check for a valid file with a multi-line string, where such characters may be intended.
  const isWrong = errors.length > 0 || !isMap(contents) || !/[|>][-+\d]*\s*$/m.test(text);
  const copied = isWrong ? copiedMarks(text) : [];
  if (copied.length > 0) return copied;
  const typed = errors[0] === undefined ? undefined : typedMistake(text, errors[0].pos[0]);
  if (typed !== undefined) return [typed];
  const duplicates = errors.filter(({ code }) => code === "DUPLICATE_KEY");
  const others = errors.filter(({ code }) => code !== "DUPLICATE_KEY");
  const [unquoted] = others.flatMap(({ pos }) => unquotedName(text, pos[0]) ?? []);
  // Omit the errors after an unquoted name or a wrong indentation, because they disappear when that is fixed.
  const listedMax = others[0]?.code === "BAD_INDENT" ? 1 : ERRORS_MAX;
  const independent = others.filter(({ pos }) => pos[0] < (unquoted?.offset ?? Infinity)).slice(0, listedMax);
  return [
    ...(unquoted === undefined ? [] : [unquoted]),
    ...[...duplicates, ...independent, ...warnings].map((error) => ({
      offset: error.pos[0],
      problem: inWords(error, text),
    })),
  ];
}

const TAB = "found a tab, expected spaces: YAML is indented with spaces only";
const TYPED = [
  { pattern: /(?<=^ *)\t/, problem: TAB },
  {
    pattern: /(?<=^\s*|[,[{]\s*)\/\//,
    problem: COMMENT,
  },
  {
    pattern: /^(<{7}|={7}|>{7})/,
    problem: "found a mark of a merge conflict, expected only one version of these lines",
  },
  { pattern: /(?<=[[{,:]\s*)[“”‘’]/, problem: CURLY },
  {
    pattern: /(?<=^ *)[–—•] /,
    problem: "found a long dash or a bullet, expected a hyphen (-) before an item of a list",
  },
  { pattern: /(?<=^ *-)[\w"/]/, problem: "found no space after the hyphen, expected one, as in `- 201`" },
  { pattern: /(?<=^ *[\w-]+:)[^\s/]/, problem: "found no space after the colon, expected one, as in `name: value`" },
  {
    pattern: /(?<=^ *(export )?[\w-]+ ?)=/,
    problem: "found = after a name, expected a colon and a space, as in `name: value`",
  },
];

/** Finds a typing mistake that the parser reads as text. The parser's error is on the same line or the next one. */
function typedMistake(text: string, errorOffset: number): ProblemAtOffset | undefined {
  const end = text.indexOf("\n", errorOffset);
  const before = text.lastIndexOf("\n", errorOffset - 1);
  let offset = before < 1 ? 0 : text.lastIndexOf("\n", before - 1) + 1;
  for (const line of text.slice(offset, end < 0 ? undefined : end).split("\n")) {
    for (const { pattern, problem } of TYPED) {
      const index = line.search(pattern);
      if (index >= 0) return { offset: offset + index, problem };
    }
    offset += line.length + 1;
  }
  return undefined;
}

/**
 * Detects an unquoted placeholder, as in `{ PORT: ${port} }`. The parser reads its braces as a map, and reports the
 * error one character after the `$`.
 */
function unquotedName(text: string, errorOffset: number): ProblemAtOffset | undefined {
  const offset = errorOffset - 1;
  const [name] = /^\$\{(?:env:)?\w+\}/.exec(text.slice(offset, offset + NAME_CHARACTERS_MAX)) ?? [];
  if (name === undefined) return undefined;
  const problem = `found ${name} without quotes within { } or [ ], expected quotes around the whole text, such as "${name}"`;
  return { offset, problem };
}

function inWords({ code, message, pos }: YAMLError, text: string): string {
  switch (code) {
    case "DUPLICATE_KEY":
      return `found the name ${nameAt(text, pos[0])} a second time in one map, expected it once`;
    case "TAB_AS_INDENT":
      return TAB;
    case "MULTIPLE_DOCS":
      return "found a second document (---), expected one";
    case "BLOCK_AS_IMPLICIT_KEY":
      return "found a second colon in one line, expected quotes around text that holds a colon and a space";
    case "BAD_INDENT":
      return /^Flow/.test(message)
        ? "found a { or [ that is not closed, expected } or ] before this place"
        : "found a wrong indentation, expected as many spaces as before the other names of this map";
    case "BAD_SCALAR_START":
    case "BAD_ALIAS":
      return `found a value that begins with ${text[pos[0]]}, expected quotes around it`;
    case "BAD_DQ_ESCAPE":
      return "found a backslash within double quotes, expected two (\\\\), or single quotes around the text";
    case "MULTILINE_IMPLICIT_KEY":
      return "found a line without a colon and a space, expected `name: value`";
    case "TAG_RESOLVE_FAILED":
      return `found a tag (${message}), expected plain YAML`;
    default:
      if (/^Unexpected scalar at node end/.test(message))
        return "found text after a closing quote or bracket, expected single quotes around the whole value";
      return `found invalid YAML: ${message.slice(0, MESSAGE_CHARACTERS_MAX).split("\n")[0]}`;
  }
}

function nameAt(text: string, offset: number): string {
  return JSON.stringify(/^["']?([^:"'\n]*)/.exec(text.slice(offset, offset + NAME_CHARACTERS_MAX))?.[1]?.trim() ?? "");
}
