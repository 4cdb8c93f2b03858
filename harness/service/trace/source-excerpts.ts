/** Reads the lines around a line of the service's code, without their secrets, so that a report can show them. */
import { readFileSync, realpathSync, statSync } from "node:fs";
import { resolve, sep } from "node:path";
import { orElse } from "../../core/or-else.ts";
import type { SourceExcerpt, SourceLine } from "../../core/source-line.ts";
import { truncated } from "../../core/truncated.ts";
import { secretsInMessage } from "../../model/target/message-secrets.ts";
import { isLongEnough, REDACTED, redacted } from "../../model/target/secrets.ts";
import { withoutUnsentSecrets } from "../../model/target/unsent-secrets.ts";
import { withoutLiterals } from "../../model/text/code/hidden-literals.ts";
import { syntaxOf } from "../../model/text/code/syntaxes.ts";
import { isSecretName, SECRET_VARIABLE } from "../../model/text/secret-names.ts";

export interface Project {
  /** The folder to which the paths of source lines are relative. */
  readonly root: string;
  readonly secrets: readonly string[];
  /** The text of the report without its excerpts. A literal that it already has as a whole word stays readable. */
  readonly shown: string;
  /** The run's start, in milliseconds since 1970. A file changed after that may not be the code that ran. */
  readonly startedAt: number;
}

const LINES_AROUND = 1;
const FILE_BYTES_MAX = 4 * 1024 ** 2;
/** A longer line is minified, or holds data. It would tell the reader nothing. */
const LINE_CHARACTERS_MAX = 1000;
const SHOWN_CHARACTERS_MAX = 200;
/** Captures a name and the string literal that follows it in an assignment, a default, a comparison, or a call. */
const NAMED_TEXT = /(?<![\w-])([\w-]+)(?=["'\])]*(?:: ?\w+)? *(?:[:=!|?]+>?|,|\(|or) *[a-z]?(["'`])(.+?)\2)/gi;
/** Matches a long word with digits and letters, which may be a key under any name. */
const RANDOM_WORD = /(?<![\w+/-])(?=[\w+/-]*\d[a-z]+\d)[\w+/-]{24,}/gi;

/** Undefined if the file is outside the project, has changed during the run, is minified, or is no source code. */
export function excerptAt({ file, line }: SourceLine, project: Project): SourceExcerpt | undefined {
  const first = Math.max(1, line - LINES_AROUND);
  const all = orElse(() => linesOf(file, project), []);
  const lines = all.slice(first - 1, line + LINES_AROUND);
  const syntax = syntaxOf(file);
  const isMinified = lines.some(({ length }) => length > LINE_CHARACTERS_MAX);
  if (syntax === undefined || lines[line - first] === undefined || isMinified) return undefined;
  const from = all.slice(0, first - 1).reduce((sum, { length }) => sum + length + 1, 0);
  const span = { from, to: from + lines.join("\n").length };
  const code = withoutLiterals(all.join("\n"), syntax, (text) => hasWord(project.shown, text), span);
  const clean = withoutSecrets(code.split("\n"), project.secrets);
  return { file, line, first, lines: clean.map((text) => truncated(text, SHOWN_CHARACTERS_MAX)) };
}

function hasWord(text: string, word: string): boolean {
  return text.includes(word) && new RegExp(`(?<![\\w-])${word.replace(/\W/g, "\\$&")}(?![\\w-])`).test(text);
}

function linesOf(file: string, { root, startedAt }: Project): readonly string[] {
  const path = realpathSync(resolve(root, file));
  const facts = statSync(path);
  const isInside = path.startsWith(realpathSync(root) + sep);
  if (!isInside || !facts.isFile() || facts.size > FILE_BYTES_MAX || facts.mtimeMs > startedAt) return [];
  return readFileSync(path, "utf8").replaceAll("\t", "  ").split(/\r?\n/);
}

/** Redacts the `known` secrets. Code and errors may hold others, so also redacts by variable name and by format. */
export function withoutSecrets(lines: readonly string[], known: readonly string[]): readonly string[] {
  const named = [...lines.join(" ").matchAll(NAMED_TEXT)].flatMap(([, name = "", , text = ""]) =>
    isSecretName(name, false) || SECRET_VARIABLE.test(name.toLowerCase()) ? text : [],
  );
  const all = [...known, ...named, ...secretsInMessage({ body: lines.join("\n") })];
  const secrets = all.filter(isLongEnough).sort((one, other) => other.length - one.length);
  return lines.map((text) => withoutUnsentSecrets(redacted(text, secrets)).replace(RANDOM_WORD, REDACTED).trimEnd());
}
