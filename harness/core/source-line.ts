/** Where the code of a service has sent a statement or a call. */

export interface SourceLine {
  /** The path relative to the root of the user's repository, or else of the project. */
  readonly file: string;
  readonly line: number;
  /** True if the line that sent the SQL statement or the call is unknown, so that this is the route handler's line. */
  readonly isHandler?: true | undefined;
  /** The name of a subclass, if the code that ran was inherited by that subclass. `line` is then its declaration. */
  readonly subclass?: string | undefined;
}

/** The line that sent the statement or call, followed by its callers. */
export type Source = readonly SourceLine[];

/** The text around a line, as it was during the run, without secrets. `first` is the number of `lines[0]`. */
export interface SourceExcerpt extends Pick<SourceLine, "file" | "line"> {
  readonly first: number;
  readonly lines: readonly string[];
}

/** The maximum number of callers from a stack trace that a report shows. */
export const CALLERS_MAX = 3;

export function lineText({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}

/**
 * Picks one line of a stack trace, for output that has no space for more. If a subclass inherited the code that ran,
 * picks the subclass's declaration, because other routes share the inherited code. Otherwise picks the innermost line.
 */
export function ownLineOf(source: Source): Source {
  return [source.find(({ subclass }) => subclass) ?? source[0] ?? []].flat();
}

export function sourceText(source: Source): string {
  const [first = "", ...callers] = source
    .slice(0, 1 + CALLERS_MAX)
    .map((one) => (one.subclass ? `${lineText(one)} (class ${one.subclass})` : lineText(one)));
  if (source[0]?.isHandler) return `${first} (the route's handler)`;
  return callers.length === 0 ? first : `${first}, called from ${callers.join(" ← ")}`;
}
