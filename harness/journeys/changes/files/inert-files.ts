/** Recognises changes that cannot affect any route, such as comments. The service need not start for them. */
import { posix } from "node:path";
import { parse } from "yaml";
import { onceFor } from "../../../core/once-for.ts";
import { orElse } from "../../../core/or-else.ts";
import { UNREADABLE } from "../git-changes.ts";
import type { ProjectCode } from "../project-code.ts";
import type { RunFiles } from "../run-files.ts";
import { isCode } from "../syntax/languages.ts";
import { changedStatements } from "./migrations.ts";

const ABOUT_PROJECT =
  /(^|\/)(README|CHANGE(LOG|S)|CONTRIBUTING|LICEN[CS]E|NOTICE|AUTHORS|CODEOWNERS)(\.(md|rst|txt))?$/i;
const DOCUMENT = /\.(mdx?|rst|adoc|pdf|png|jpe?g|gif|svg|webp|ico|s?css|woff2?)$|(^|\/)docs?\/.*\.(txt|html)$/i;
const TEXT = /\.(md|txt|html|example|template|dist)$/;
const NAMED_TEXT = /\.(?:md|txt|html|example|template|dist)(?=["'`])(?<=([\w.-]{1,100}))/g;
const OF_TOOLS =
  /(^|\/)(\.(github|gitlab|circleci|vscode|idea|husky|devcontainer)\/|\.(git(ignore|attributes|keep|lab-ci)|editorconfig|prettier|eslint|pre-commit|env\.(example|sample|template|dist))[^/]*$|biome\.jsonc?$)/;
const OF_CONTAINERS =
  /(^|\/)(([\w.-]+\.)?Dockerfile([.-][\w.-]+)?|\.dockerignore|(docker-compose[\w.-]*|compose(\.\w+)*)\.ya?ml)$/;
/** Patterns for whole comment lines, by file extension. They do not match directives such as `//go:embed`. */
const COMMENT_LINES: readonly (readonly [RegExp, RegExp])[] = [
  [/\.(go|java|kt|scala|cs|rs|php|prisma)$/, /^[ \t]*(\/\/+( (?!\+build).*)?|\/\*(?:(?!\*\/)[\s\S])*\*\/[ \t]*)?\n/gm],
  [/\.(rb|exs?|toml|ini|cfg|sh|properties|env|graphql)$|requirements.*\.txt$/, /^[ \t]*(#( (?![a-z_]+:).*)?)?\n/gm],
];

export function isInert(file: string, code: ProjectCode, run: RunFiles): boolean {
  const isOutput = `/${file}`.includes("/.idemproof/") || run.outputs.some((folder) => file.startsWith(`${folder}/`));
  if (isOutput || ABOUT_PROJECT.test(file)) return true;
  if (isCode(file)) return code.isUnderstood(file) && code.editsOf(file).length === 0;
  const name = posix.basename(file);
  const isUnused =
    DOCUMENT.test(file) || OF_TOOLS.test(file) || (OF_CONTAINERS.test(file) && !/docker|compose/.test(run.startText));
  const isRead = (): boolean =>
    TEXT.test(file) && (/(^|\/)templates?\/.*\.md$/.test(file) || textsNamedBy(code).has(name));
  return (isUnused && !`${run.startText} ${run.testText}`.includes(name) && !isRead()) || hasSameMeaning(file, code);
}

/** The names of the documents that the code mentions in a string, and so may read. */
const textsNamedBy = onceFor(
  ({ files, textOf }: ProjectCode): ReadonlySet<string> =>
    new Set(files.flatMap((file) => [...textOf(file).matchAll(NAMED_TEXT)].map(([, name = ""]) => name))),
);

function hasSameMeaning(file: string, code: ProjectCode): boolean {
  const [old, now] = [code.changes.oldTextOf(file), code.changes.textOf(file)];
  // Treat a binary file as changed, because decoding it as text can hide the differences.
  if (old === undefined || now === undefined || (old + now).includes(UNREADABLE)) return false;
  if (file.endsWith(".sql")) return changedStatements(old, now)?.length === 0;
  const [, comments] = COMMENT_LINES.find(([ending]) => ending.test(file)) ?? [];
  const meaningOf = (text: string): string => {
    if (comments) return text.replace(comments, "");
    // Compare a lock file as plain text, because parsing it is slow.
    if (/lock/.test(file)) return text;
    if (posix.basename(file) === "package.json")
      return orElse(() => JSON.stringify({ ...JSON.parse(text), version: undefined, description: undefined }), text);
    if (file.endsWith(".json")) return orElse(() => JSON.stringify(JSON.parse(text)), text);
    return /\.ya?ml$/.test(file) && !text.includes("!")
      ? orElse(() => JSON.stringify(parse(text, { logLevel: "error" })), text)
      : text;
  };
  return meaningOf(old) === meaningOf(now);
}
