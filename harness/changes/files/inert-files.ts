/** Recognises the changes that cannot concern a route, so that no service has to start for them. */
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
/** Only whole lines count, and no directive such as `//go:embed` or `# frozen_string_literal: true`. */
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
  // Decoding loses the differences between two binary files.
  if (old === undefined || now === undefined || now.includes("\uFFFD")) return false;
  if (file.endsWith(".sql")) return changedStatements(old, now)?.length === 0;
  const [, comments] = COMMENT_LINES.find(([ending]) => ending.test(file)) ?? [];
  const meaningOf = (text: string): string => {
    if (comments) return text.replace(comments, "");
    // Parsing a lock file is slow, and would find a difference.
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
