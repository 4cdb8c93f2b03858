/** Splits a file of SQL into statements, as psql and the mysql client do. */
import { forwardPartOf, STATEMENT_END } from "./tool-marks.ts";

export type Dialect = "postgres" | "mysql";

export interface Statement {
  /** SQL, or a command of the client such as `\i other.sql`. */
  readonly text: string;
  /** The text without comments, and with single spaces. */
  readonly code: string;
  readonly line: number;
  /** The lines after `copy … from stdin`. */
  readonly rows?: string;
  /** It ends with `\gexec`, so each value of its result is a statement. */
  readonly generates?: boolean;
}

const TOKEN = {
  postgres:
    /\s+|--.*|\/\*|e'[^'\\]*(?:(?:\\[\s\S]|'')[^'\\]*)*'|'[^']*'|"[^"]*"|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?\1|[\p{L}\w][\p{L}\w$]*|\\.*|[\s\S]/iuy,
  // MySQL runs the text of a comment that begins with `!`, unless its version is the impossible 999999.
  mysql:
    /\s+|(?:--(?!\S)|(?<=^|\n)--|#).*|\/\*M?!(?!999999)\d*|\/\*[\s\S]*?\*\/|\*\/|'[^'\\]*(?:\\[\s\S][^'\\]*)*'|"[^"\\]*(?:\\[\s\S][^"\\]*)*"|`[^`]*`|[\p{L}\w]+|[\s\S]/uy,
};
const BLANK = { postgres: /^(\s|--|\/\*)/, mysql: /^(\s|--|#|\/\*[\s\S]*\*\/$)/ };
/** These commands need no semicolon. */
const CLIENT_COMMAND = { postgres: /\\.*/y, mysql: /delimiter[ \t]+\S+|(?:use|source|\\\.)[ \t]+[^;\n]+/iy };
const ROUTINE = /^create (or replace )?(definer ?= ?\S+ )?(function|procedure|trigger|event)\b/i;
const END_MARK = new RegExp(STATEMENT_END, "iy");
/** Matches the end of a MySQL routine whose body is one `if` or one loop, without `begin` and `end` around it. */
const BARE_BODY = /\bend\s+(if|loop|while|repeat)\s*\w*[\s;]*$/i;

export function* statementsIn(file: string, dialect: Dialect, path = "input"): Generator<Statement> {
  const script = forwardPartOf(file, path);
  let [at, line, delimiter] = [0, 1, ";"];
  const take = (length: number): string => {
    const text = script.slice(at, at + length);
    at += length;
    line += text.split("\n").length - 1;
    return text;
  };
  while (at < script.length) {
    const token = script.startsWith(delimiter, at) ? delimiter : tokenAt(script, at, dialect);
    const command = matchAt(CLIENT_COMMAND[dialect], script, at);
    if (token === delimiter || BLANK[dialect].test(token)) take(token.length);
    else if (/^delimiter/i.test(command)) delimiter = take(command.length).replace(/^\w+\s+/, "");
    else {
      const { end, code } = command
        ? { end: at + command.length, code: command }
        : scan(script, at, dialect, delimiter);
      const statement = { line, text: take(end - at), code: code.trim() };
      if (/^\\?copy\b.*\bfrom stdin\b/i.test(code)) {
        take(matchAt(/.*\n/y, script, at).length);
        const rows = take(matchAt(/[\s\S]*?(?:(?<=\n)\\\.(?=\n|$)|$)/y, script, at).length);
        yield { ...statement, rows: rows.replace(/\\\.$/, "") };
      } else yield { ...statement, generates: take(matchAt(/(;[ \t]*)?\\gexec/y, script, at).length) !== "" };
    }
  }
}

/** Finds the end of a statement. A semicolon does not end it inside parentheses, or inside the body of a routine. */
function scan(script: string, from: number, dialect: Dialect, delimiter: string) {
  let [end, code, previous, parentheses, blocks] = [from, "", "", 0, 0];
  while (end < script.length) {
    const mayEnd = script.startsWith(delimiter, end) && (delimiter !== ";" || (parentheses <= 0 && blocks <= 0));
    if (mayEnd && !(dialect === "mysql" && isInBareBody(code, script, end))) break;
    if (matchAt(END_MARK, script, end)) break;
    if (dialect === "postgres" && script[end] === "\\") break;
    const token = tokenAt(script, end, dialect);
    end += token.length;
    if (BLANK[dialect].test(token) || /^(\/\*|\*\/)/.test(token)) {
      code += " ";
      continue;
    }
    const word = token.toLowerCase();
    parentheses += Number(word === "(") - Number(word === ")");
    const isKeyword =
      parentheses === 0 && !/^[.@]$/.test(previous) && /^(begin|case|end|if|loop|while|repeat)$/.test(word);
    if (isKeyword && ROUTINE.test(code.replaceAll(/ +/g, " ").trim())) blocks += depthChange(word, previous);
    code += token;
    previous = word;
  }
  return { end, code: code.replaceAll(/ +/g, " ") };
}

/**
 * Whether the semicolon at `at` is inside a MySQL routine whose body has no `begin`. Such a routine does not end at a
 * semicolon, but at the migration tool's next marker, such as `--> statement-breakpoint`.
 */
function isInBareBody(code: string, script: string, at: number): boolean {
  if (!ROUTINE.test(code.replaceAll(/ +/g, " "))) return false;
  const [rest = ""] = script.slice(at).split(STATEMENT_END, 1);
  return BARE_BODY.test(rest) && !/\b(create|drop|alter|use|grant|revoke)\s/i.test(rest);
}

/** Only `begin` and `case` count as blocks. So the `if` of `end if` takes back its `end`. */
function depthChange(word: string, previous: string): number {
  if (word === "end") return -1;
  return Number(/begin|case/.test(word) !== (previous === "end"));
}

function tokenAt(script: string, at: number, dialect: Dialect): string {
  const token = matchAt(END_MARK, script, at) || matchAt(TOKEN[dialect], script, at);
  if (token !== "/*") return token;
  // PostgreSQL nests comments.
  let depth = 0;
  for (const mark of script.slice(at).matchAll(/\/\*|\*\//g)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return script.slice(at, at + mark.index + 2);
  }
  // The server gets a comment that never ends, and reports it.
  return "/";
}

function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}
