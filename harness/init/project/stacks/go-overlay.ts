/**
 * Builds a Go service with `-overlay`, using copies of files in which variables replace hard-coded addresses. The
 * project's own files stay unchanged.
 */

import type { Written } from "../../../http/samples/sample.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { mapIn } from "../../../target-file/file-value.ts";
import { type Stack, sqlKindOf } from "./stack.ts";

export interface GoEdit {
  readonly path: string;
  /** `sed` commands. The edited copy can call `run_.Getenv`. */
  readonly script: string;
}

const OVERLAY = / && echo '\{"Replace":(\{.*?\})\}' > \.idemproof\/overlay\.json/;
const ADDRESS = 'run_.Getenv("RUN_DATABASE")';
/**
 * The Go functions that take a database address. Each entry has the function names, their parameters, and their return
 * types.
 */
const OPENERS = [
  [["sql.Open"], "first, _ string", "(*sql.DB, error)"],
  [["sqlx.Open", "sqlx.Connect"], "first, _ string", "(*sqlx.DB, error)"],
  [["sqlx.MustOpen", "sqlx.MustConnect"], "first, _ string", "*sqlx.DB"],
  [["postgres.Open", "mysql.Open"], "string", "gorm.Dialector"],
  [["pgxpool.New", "pgxpool.Connect"], "first context.Context, _ string", "(*pgxpool.Pool, error)"],
  [["pgxpool.ParseConfig"], "string", "(*pgxpool.Config, error)"],
  [["pgx.Connect"], "first context.Context, _ string", "(*pgx.Conn, error)"],
  [["migrate.New"], "first, _ string", "(*migrate.Migrate, error)"],
] as const;
const REDIS =
  's|redis\\.NewClient(|func(to *redis.Options) *redis.Client { to.Addr, to.Password = run_.Getenv("RUN_REDIS"), ""; return &to) }(|';

/** Adds the edits to the build commands in `install`, which may already have an overlay. */
export function withOverlay(install: string, edits: readonly GoEdit[]): string {
  if (edits.length === 0) return install;
  const [found, listed = "{}"] = OVERLAY.exec(install) ?? [];
  const copies: Record<string, string> = JSON.parse(listed);
  const earlier = install.split("sed '").length - 1;
  const steps = [...new Set(edits.map(({ path }) => path))].map((path, index) => {
    const scripts = edits.filter((one) => one.path === path).map(({ script }) => script);
    const importing = path in copies ? [] : ['s|^package [[:alnum:]_]*|&; import run_ "os"|'];
    const source = copies[path] ?? path;
    copies[path] = `.idemproof/${earlier + index}.go`;
    return ` && sed '${[...importing, ...scripts].join("; ")}' ${source} > ${copies[path]}`;
  });
  const added = `${steps.join("")} && echo '${JSON.stringify({ Replace: copies })}' > .idemproof/overlay.json`;
  if (found !== undefined) return install.replace(found, () => added);
  return `mkdir -p .idemproof${added} && ${install.replaceAll(" -o .idemproof/", " -overlay .idemproof/overlay.json$&")}`;
}

/**
 * Returns a `start` in which every call that opens a store uses the run's address, whatever address the code passes.
 */
export function withStoresInBuild(start: Written, files: ProjectFiles, stack: Stack | null): Written | null {
  const kind = sqlKindOf(stack?.libraries ?? "");
  const ofSql = (kind === "postgres" || kind === "mysql" ? OPENERS : []).flatMap(([calls, parameters, result]) =>
    calls.flatMap((call) => {
      const opening = `&${parameters.startsWith("first") ? "first, " : ""}${ADDRESS})`;
      const script = `s|${call.replace(".", "\\.")}(|func(${parameters}) ${result} { return ${opening} }(|`;
      return editsOf(files, new RegExp(`[^\\w.]${call}\\(`), script);
    }),
  );
  const ofRedis = editsOf(files, /[^\w.]redis\.NewClient\(/, REDIS);
  return rebuilt(start, [...ofSql, ...ofRedis], {
    ...(kind !== null && ofSql.length > 0 && { RUN_DATABASE: stack?.urlOf?.(kind) ?? `\${${kind}}` }),
    ...(ofRedis.length > 0 && { RUN_REDIS: "${redis.host}:${redis.port}" }),
  });
}

/** Returns a `start` in which a variable replaces this hard-coded port, whether it is a string or a number. */
export function withPortInBuild(start: Written, port: string, files: ProjectFiles): Written | null {
  const text = `"\\([[:alnum:].]*:\\)\\{0,1\\}${port}"`;
  const number = `\\([:=,] *\\)${port}\\([,)]\\{0,1\\}\\)$`;
  const parsed = `func() (n int) { for _, digit := range run_.Getenv("RUN_PORT") { n = 10*n + int(digit-48) }; return }()`;
  const edits = goFiles(files).flatMap(({ path, text: code }) => {
    const found = new RegExp(`^[^/\`\\n]*("([\\w.]*:)?${port}"|[:=,] *${port}[,)]?$)`, "m").exec(code);
    if (found === null) return [];
    const isInBlock = /\nconst \([^)]*$/.test(code.slice(0, found.index));
    const scripts = [
      isInBlock ? "s|^const (|var (|" : `/${port}/s|const |var |`,
      `/\`/!s|${text}|("\\1" + run_.Getenv("RUN_PORT"))|`,
      `s|${number}|\\1${parsed}\\2|`,
    ];
    return { path, script: scripts.join("; ") };
  });
  return rebuilt(start, edits, { RUN_PORT: "${port}" });
}

function goFiles({ sources }: ProjectFiles) {
  return sources.filter(({ path }) => /^[\w/.-]+\.go$/.test(path));
}

/** Ignores calls in comments. The copy of such a file would have an unused import, which Go rejects. */
function editsOf(files: ProjectFiles, call: RegExp, script: string): readonly GoEdit[] {
  return goFiles(files)
    .filter(({ text }) => call.test(text.replaceAll(/^\s*\/\/.*|\/\*[\s\S]*?\*\//gm, "")))
    .map(({ path }) => ({ path, script }));
}

/**
 * Returns null if there is nothing to replace, it is already replaced, or the build is not the one that `init`
 * proposed.
 */
function rebuilt(start: Written, edits: readonly GoEdit[], more: Written): Written | null {
  const [install, env] = [String(start["install"]), mapIn(start, ["env"])];
  const isDone = Object.keys(more).some((name) => name in env);
  if (edits.length === 0 || isDone || !install.includes(" -o .idemproof/server")) return null;
  return { ...start, install: withOverlay(install, edits), env: { ...env, ...more } };
}
