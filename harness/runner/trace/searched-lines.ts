/** Finds the line of a statement by its text, for a service whose language gives no stack, such as Go or Java. */
import { join, relative, resolve } from "node:path";
import { onceFor } from "../../core/once-for.ts";
import type { SourceLine } from "../../core/source-line.ts";
import { repositoryOf } from "../../environment/lines/line-hook.ts";
import type { TracedStep } from "../../model/run/trace.ts";
import type { Target } from "../../model/target/target.ts";

interface Text {
  readonly path: string;
  readonly text: string;
}

const SQL = /^(select|with|insert|update|delete|merge|replace|call) /;
const TOKEN = /\$\d+|\w+|[^\s"`]/g;
/** Between two tokens, code may have white space, quotes, and the joints of a string that spans lines. */
const GAP = '(?:[\\s"`+]|\\\\[nt"]|::\\w+)*';
/** A trace shows a parameter or a literal as `?` or `$1`. */
const VALUE = "(?:\\?\\d*|[$:@%]\\w+|#\\{[^}]*\\}|'[^']*'|-?[\\d.]+|true|false|null)";
/** A trace omits long lists. The omitted part must not leave the string of its statement. */
const OMITTED = '(?:[^;"`]|"\\s*\\+\\s*"|\\\\"){0,2000}?';
const [START, END] = ["(?<=[\"'`;]\\s{0,80}|^)", '\\s*(?:;|["\'`](?!\\s*\\+\\s*"))'];
const COMMENT = /^[ \t]*(\/\/|--|#|\/?\*).*/gm;

const finders = onceFor(({ directory, file, texts }: Target) => {
  const project = resolve(directory, file.start?.directory ?? ".");
  const folder = relative(repositoryOf(project) ?? project, project);
  return lineFinder((texts?.() ?? []).map(({ path, text }) => ({ path: join(folder, path), text })));
});

/** Leaves the steps as they are if a stack has given a line to any of them. */
export function withSearchedLines(steps: readonly TracedStep[], target: Target): readonly TracedStep[] {
  if (target.file.start?.lines === false || steps.some(({ source }) => source)) return steps;
  return steps.map((step) => {
    const text = step.type === "call" ? step.route : step.type === "statement" && SQL.test(step.text) && step.text;
    const line = text ? finders(target)(text) : undefined;
    return line ? { ...step, source: [line], isSearched: true } : step;
  });
}

/** The returned function gives a line only if exactly one place has the statement. */
export function lineFinder(texts: readonly Text[]): (statement: string) => SourceLine | undefined {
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
    // With a query builder, the code has only the condition. A single comparison, such as `id = ?`, proves too little.
    const [, condition = ""] = / where (.*?)(?: (?:order by|limit|for|returning) .*)?$/.exec(statement) ?? [];
    const whole = linesOf(statement);
    const lines = whole.length === 0 && / (and|or) /.test(condition) ? linesOf(condition) : whole;
    return lines.length === 1 ? lines[0] : undefined;
  };
}

function patternOf(sql: string): RegExp {
  // The path of a call follows a base URL. That tells it from a route of the service itself.
  const [, path] = /^[A-Z]+ (\/.+)/.exec(sql) ?? [];
  if (path) return new RegExp(`(?:\\+ ?"|%s)${path.replace(/\W/g, "\\$&")}"`, "g");
  const tokens = (sql.match(TOKEN) ?? []).map((one) =>
    one === "…" ? OMITTED : /^(\?|\$\d+)$/.test(one) ? VALUE : one.replace(/\W/, "\\$&"),
  );
  return new RegExp(`(?=${tokens[0]})${START}${tokens.join(GAP)}${END}`, "gim");
}
