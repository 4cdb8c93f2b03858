/** Where the code of a service has sent a statement or a call. */

export interface SourceLine {
  /** The path relative to the root of the user's repository, or else of the project. */
  readonly file: string;
  readonly line: number;
  /** True if this is the line of the route's handler, because the line that sent the statement is unknown. */
  readonly isHandler?: true | undefined;
  /** Set if this line declares a class that has inherited the code that ran. It holds the name of that class. */
  readonly subclass?: string | undefined;
}

/** The line that sent the statement or call, followed by its callers. */
export type Source = readonly SourceLine[];

/** How many callers a report shows. */
export const CALLERS_MAX = 3;

export function lineText({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}

/**
 * Picks one line of a stack trace, for output that shows only one. It prefers the declaration of a subclass, because
 * the inherited code is shared with other routes. Otherwise it picks the innermost line.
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
