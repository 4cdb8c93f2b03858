/** Where the code of a service has sent a statement or a call. */

export interface SourceLine {
  /** The path relative to the root of the user's repository, or else of the project. */
  readonly file: string;
  readonly line: number;
  /** The line declares the handler of the route, because that of the statement is unknown. */
  readonly isHandler?: true | undefined;
  /** The line declares this class, which has inherited the code that ran. */
  readonly subclass?: string | undefined;
}

/** The line that sent the statement or call, followed by its callers. */
export type Source = readonly SourceLine[];

/** How many callers a report shows. */
export const CALLERS_MAX = 3;

export function lineText({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}

/** For a place with room for one line. */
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
