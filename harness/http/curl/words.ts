/**
 * Splits a pasted command into words, as a POSIX shell or cmd.exe does. It runs nothing.
 *
 * `shlex` gives the same word for `"$TOKEN"` and `'$TOKEN'`, and `shell-quote` drops the braces of `"${key}"`. Neither
 * reads the command that Chrome copies for cmd.exe.
 */
import { Failure } from "../../core/fail.ts";

const PART = /\$'((?:\\.|[^'\\])*)'|'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|(\$\w+|\$\{\w+\})|(['"])/gs;
const WORD = /#.*|(?:\$'(?:\\[\s\S]|[^'\\])*'|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|\\[\s\S]|\S)+/g;
/** A shell operator that ends the curl command, as in `| jq`. */
const END = /^(\||&|;|\d?>)/;
/** Matches only upper-case variables, because `${operation}` and `${key}` are placeholders of a target file. */
const VARIABLE = /^\$\{?([A-Z_][A-Z0-9_]*)\}?$/;
const ANSI_ESCAPE = /\\(u[\da-f]{1,4}|U[\da-f]{1,8}|[^x0-7])|(?:\\x[\da-f]{1,2}|\\[0-7]{1,3})+/gis;
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  a: "\x07",
  b: "\b",
  e: "\x1b",
  f: "\f",
  v: "\v",
  "'": "'",
  '"': '"',
  "\\": "\\",
  "?": "?",
};

/** Whether the text is a curl command. A shell prompt or comment lines may come first. */
export function isCurl(text: string): boolean {
  return /^\s*(#.*\s+)*([$>]\s+)?curl(\.exe)?(\s|$)/.test(text);
}

/** Splits a pasted command into unquoted words. A shell variable such as `$TOKEN` becomes `${env:TOKEN}`. */
export function commandWords(pasted: string): readonly string[] {
  const command = pasted
    .trim()
    .replaceAll(/\r\n?/g, "\n")
    .replace(/^[$>]\s+/m, "");
  if (/\s\^["\n]/.test(command)) return cmdWords(command);
  const words = (command.replaceAll(/[\\`][ \t]*\n/g, "").match(WORD) ?? []).filter((word) => !word.startsWith("#"));
  const end = words.findIndex((word) => END.test(word));
  return words.slice(0, end < 0 ? undefined : end).map((word) => unquoted(word.replace(/;$/, "")));
}

/** What a shell would have replaced, and `commandWords` keeps as text: `$token` and `$(…)`. */
export function unexpandedIn(pasted: string): readonly string[] {
  const open = pasted.replaceAll(PART, (whole) => (/^\$?'/.test(whole) ? "" : whole.replaceAll(/\\./gs, "")));
  const found = [...open.matchAll(/\$\(|\$\{[a-z]\w*\}|\$[a-z]\w*/gi)].map(([one]) => one.replace("(", "(…)"));
  return [...new Set(found)].filter((one) => !VARIABLE.test(one) && !["${key}", "${operation}"].includes(one));
}

function unquoted(word: string): string {
  if (/^[\u2018\u201c]/.test(word))
    throw new Failure("usage", "found typographic quotes in the curl command, expected ' or \": replace them");
  return word.replaceAll(PART, (_, ...groups: (string | undefined)[]) => {
    const [ansi, single, double, escaped, variable, open] = groups;
    if (open !== undefined)
      throw new Failure(
        "usage",
        `found an open ${open} in the curl command, expected its end: paste the whole command`,
      );
    return (
      ansi?.replaceAll(ANSI_ESCAPE, ansiCharacter) ??
      single ??
      double?.replaceAll(/\\(["\\$`])|\$\w+|\$\{\w+\}/g, (whole, one?: string) => one ?? fromEnvironment(whole)) ??
      escaped ??
      fromEnvironment(variable ?? "")
    );
  });
}

function fromEnvironment(text: string): string {
  return text.replace(VARIABLE, (_, name: string) => `\${env:${name}}`);
}

/** Decodes an escape sequence in a `$'…'` string. Octal and hexadecimal escapes are read as UTF-8 bytes. */
function ansiCharacter(whole: string, single?: string): string {
  if (single === undefined) {
    const codes = whole.split("\\").slice(1);
    return Buffer.from(codes.map((code) => Number(/^x/i.test(code) ? `0${code}` : `0o${code}`))).toString();
  }
  const point = Number(`0x${single.slice(1)}`);
  return point <= 0x10ffff ? String.fromCodePoint(point) : (ESCAPES[single] ?? whole);
}

/**
 * Splits a Windows command. First removes the `^` escapes as cmd.exe does, and then handles quotes and backslashes as
 * the program does.
 */
function cmdWords(command: string): readonly string[] {
  const line = command.replaceAll(/\^\n(\n?)|\^(.)/g, (_, feed?: string, one?: string) => one ?? feed ?? "");
  return (line.match(/(?:"(?:\\.|[^"\\])*"|\S)+/gs) ?? []).map((word) =>
    word.replaceAll(/\\(["\\])|"/g, (_, one?: string) => one ?? ""),
  );
}
