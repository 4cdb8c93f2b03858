/**
 * Finds a statement's source line by searching the code for its text. Used for languages for which Idemproof gets no
 * stack traces, such as Go or Java.
 */
import { join, relative, resolve } from "node:path";
import { onceFor } from "../../core/once-for.ts";
import type { SourceLine } from "../../core/source-line.ts";
import type { Trace, TracedStep } from "../../model/run/trace.ts";
import type { Target } from "../../model/target/target.ts";
import { isDataStatement } from "../../model/text/sql.ts";
import { handlerFinder } from "../hooks/jvm-handlers.ts";
import { repositoryOf } from "../hooks/line-hook.ts";
import { withoutLinks } from "../sandbox/paths.ts";
import type { SourceFile } from "../source/project-files.ts";

const TOKEN = /\$\d+|\w+|[^\s"`]/g;
/** Matches what source code may have between two SQL tokens: white space, quotes, and string concatenation. */
const GAP = '(?:[\\s"`+]|\\\\[nt"]|::\\w+)*';
/** Matches a parameter or literal in source code, where the trace shows `?` or `$1`. */
const VALUE = "(?:\\?\\d*|[$:@%]\\w+|#\\{[^}]*\\}|'[^']*'|-?[\\d.]+|true|false|null)";
/** Matches a long list that the trace shortened to `…`. The match cannot extend beyond the SQL string. */
const OMITTED = '(?:[^;"`]|"\\s*\\+\\s*"|\\\\"){0,2000}?';
const [START, END] = ["(?<=[\"'`;]\\s{0,80}|^)", '\\s*(?:;|["\'`](?!\\s*\\+\\s*"))'];
const COMMENT = /^[ \t]*(\/\/|--|#|\/?\*).*/gm;

export const textsOf = onceFor((target: Target): readonly SourceFile[] => {
  const folder = relative(rootOf(target), projectOf(target));
  return (target.texts?.() ?? []).map(({ path, text }) => ({ path: join(folder, path), text }));
});
const finders = onceFor((target: Target) => lineFinder(textsOf(target)));
const handlerFinders = onceFor((target: Target) => handlerFinder(textsOf(target)));

/** The folder to which the paths of source lines are relative. */
export function rootOf(target: Target): string {
  return repositoryOf(projectOf(target)) ?? projectOf(target);
}

function projectOf({ directory, file }: Target): string {
  return withoutLinks(resolve(directory, file.start?.directory ?? "."));
}

export function withHandler(trace: Trace, route: string, target: Target): Trace {
  const hasStacks = trace.steps.some(({ source, isSearched }) => source && !isSearched);
  const line = hasStacks || target.file.start?.lines === false ? undefined : handlerFinders(target)(route);
  return line ? { ...trace, handler: [line] } : trace;
}

/** Adds source lines found by text search. Does nothing if any step already has a line from a stack trace. */
export function withSearchedLines(steps: readonly TracedStep[], target: Target): readonly TracedStep[] {
  if (target.file.start?.lines === false || steps.some(({ source }) => source)) return steps;
  return steps.map((step) => {
    const text =
      step.type === "call" ? step.route : step.type === "statement" && isDataStatement(step.text) && step.text;
    const line = text ? finders(target)(text) : undefined;
    return line ? { ...step, source: [line], isSearched: true } : step;
  });
}

/** Returns a function that finds a statement's source line. It returns undefined unless there is exactly one match. */
export function lineFinder(texts: readonly SourceFile[]): (statement: string) => SourceLine | undefined {
  const code = texts.map(({ path, text }) => ({ path, text: text.replace(COMMENT, "") }));
  const known = new Map<string, readonly SourceLine[]>();
  const linesOf = (sql: string): readonly SourceLine[] => {
    const pattern = patternOf(sql);
    const lines =
      known.get(sql) ??
      code.flatMap(({ path, text }) =>
        [...text.matchAll(pattern)].map(({ index }) => ({ file: path, line: text.slice(0, index).split("\n").length })),
      );
    known.set(sql, lines);
    return lines;
  };
  return (statement) => {
    // Fall back to the `where` condition, because code with a query builder contains only that part. A single
    // comparison, such as `id = ?`, is too common to search for.
    const [, condition = ""] = / where (.*?)(?: (?:order by|limit|for|returning) .*)?$/.exec(statement) ?? [];
    const whole = linesOf(statement);
    const lines = whole.length === 0 && / (and|or) /.test(condition) ? linesOf(condition) : whole;
    return lines.length === 1 ? lines[0] : undefined;
  };
}

function patternOf(sql: string): RegExp {
  // For an outgoing call, match the path only where it is appended to a base URL. This excludes the service's own
  // routes.
  const [, path] = /^[A-Z]+ (\/.+)/.exec(sql) ?? [];
  if (path) return new RegExp(`(?:\\+ ?"|%s)${path.replace(/\W/g, "\\$&")}"`, "g");
  const tokens = (sql.match(TOKEN) ?? []).map((one) =>
    one === "…" ? OMITTED : /^(\?|\$\d+)$/.test(one) ? VALUE : one.replace(/\W/, "\\$&"),
  );
  return new RegExp(`(?=${tokens[0]})${START}${tokens.join(GAP)}${END}`, "gim");
}
