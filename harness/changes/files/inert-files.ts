/** Recognises changes that cannot affect any route, such as comments. The service need not start for them. */
import { posix } from "node:path";
import { parse } from "yaml";
import { orElse } from "../../core/or-else.ts";
import type { ProjectCode } from "../project-code.ts";
import type { RunFiles } from "../run-files.ts";
import { isCode } from "../syntax/languages.ts";
import { changedStatements } from "./migrations.ts";

const ABOUT_PROJECT =
  /(^|\/)(README|CHANGE(LOG|S)|CONTRIBUTING|LICEN[CS]E|NOTICE|AUTHORS|CODEOWNERS)(\.(md|rst|txt))?$/i;
const DOCUMENT = /\.(mdx?|rst|adoc|pdf|png|jpe?g|gif|svg|webp|ico|s?css|woff2?)$|(^|\/)docs?\/.*\.(txt|html)$/i;
const OF_TOOLS =
  /(^|\/)(\.(idemproof|github|gitlab|circleci|vscode|idea|husky|devcontainer)\/|\.(git(ignore|attributes|keep|lab-ci)|editorconfig|prettier|eslint|pre-commit|env\.(example|sample))[^/]*$|(eslint|prettier)\.config\.\w+$|biome\.jsonc?$)/;
const OF_CONTAINERS = /(^|\/)([\w.-]*Dockerfile[\w.-]*|\.dockerignore|(docker-)?compose[\w.-]*\.ya?ml)$/;
/** Patterns for whole comment lines, by file extension. They do not match directives such as `//go:embed`. */
const COMMENT_LINES: readonly (readonly [RegExp, RegExp])[] = [
  [/\.(go|java|kt|scala|cs|rs|php|prisma)$/, /^[ \t]*(\/\/+( (?!\+build).*)?|\/\*(?:(?!\*\/)[\s\S])*\*\/[ \t]*)?\n/gm],
  [/\.(rb|exs?|toml|ini|cfg|sh|properties|env|graphql)$|requirements.*\.txt$/, /^[ \t]*(#( (?![a-z_]+:).*)?)?\n/gm],
];

export function isInert(file: string, code: ProjectCode, run: RunFiles): boolean {
  if (ABOUT_PROJECT.test(file) || run.outputs.some((folder) => file.startsWith(`${folder}/`))) return true;
  const name = posix.basename(file);
  const isUnused =
    DOCUMENT.test(file) || OF_TOOLS.test(file) || (OF_CONTAINERS.test(file) && !/docker|compose/.test(run.startText));
  const isRead = (): boolean =>
    /(^|\/)templates?\/.*\.md$/.test(file) ||
    code.files.some((one) => ["'", '"'].some((quote) => code.textOf(one).includes(name + quote)));
  if (
    isUnused &&
    !`${run.startText} ${run.testText}`.includes(name) &&
    !(/\.(md|txt|html|example)$/.test(file) && isRead())
  )
    return true;
  return hasSameMeaning(file, code);
}

function hasSameMeaning(file: string, code: ProjectCode): boolean {
  if (isCode(file)) return code.isUnderstood(file) && code.editsOf(file).length === 0;
  const [old, now] = [code.changes.oldTextOf(file), code.changes.textOf(file)];
  // Treat a binary file as changed, because decoding it as text can hide the differences.
  if (old === undefined || now === undefined || now.includes("\uFFFD")) return false;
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
