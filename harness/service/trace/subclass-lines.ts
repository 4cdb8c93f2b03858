/**
 * If a route's class inherits its handler, the stack has only lines of the base class, which other routes share. So
 * this file adds the subclass's declaration to the stack, to identify the route. In Python, Idemproof's hook inside the
 * service adds that line itself. In Node.js, the hook knows only the name of the class.
 */
import { grouped } from "../../core/grouped.ts";
import { CALLERS_MAX, type Source, type SourceLine } from "../../core/source-line.ts";
import type { SourceFile } from "../source/project-files.ts";

type Frame = SourceLine & { readonly receiver?: string | undefined };

interface Declaration extends SourceLine {
  readonly subclass: string;
  readonly lastLine: number;
}

/** Finds the classes that extend another class, keyed by name. A name that two classes share is left out. */
export function subclassesIn(texts: readonly SourceFile[]): ReadonlyMap<string, Declaration> {
  const all = texts.flatMap(({ path, text }) =>
    [...text.matchAll(/^([ \t]*)(?:[\w.= ]* )?class (\w+)(?:<.*>)?\s+extends\b/gm)].map((found): Declaration => {
      const { 1: indent, 2: subclass = "", index } = found;
      const end = text.slice(index).search(new RegExp(`^${indent}(\\}|\\S.*\\}.?$)`, "m"));
      const lineAt = (at: number): number => text.slice(0, at).split("\n").length;
      return { file: path, line: lineAt(index), subclass, lastLine: lineAt(end < 0 ? text.length : index + end) };
    }),
  );
  return new Map(
    [...grouped(all, ({ subclass }) => subclass)].flatMap(([name, [one, other]]) => (other ? [] : [[name, one]])),
  );
}

/**
 * Inserts the line that declares the subclass into a stack, after the innermost frame of a method that it inherits. It
 * inserts nothing if the stack already has a line of the subclass.
 */
export function withSubclass(frames: readonly Frame[], find: (name: string) => Declaration | undefined): Source {
  const lines = frames.map(({ receiver: _, ...line }) => line);
  const found = frames.flatMap(({ receiver }) => (receiver && find(receiver)) || []).at(-1);
  if (found === undefined) return lines;
  const { lastLine, ...own } = found;
  if (lines.some(({ file, line }) => file === own.file && line >= own.line && line <= lastLine)) return lines;
  return lines.toSpliced(frames.findIndex(({ receiver }) => receiver === own.subclass) + 1, 0, own);
}

/**
 * `shown` has the lines of `stack` that the report shows. Adds the line that declares the subclass, if `stack` has one.
 */
export function withShownSubclass(shown: Source, stack: Source): Source {
  const at = stack.findIndex(({ subclass }) => subclass);
  const [own, base] = [stack[at], stack[at - 1]];
  if (own === undefined) return shown;
  const { length } = shown.filter((one) => stack.indexOf(one) < at);
  // Add nothing if the first shown line calls the inherited method from another file, because that line already
  // identifies the route.
  if (length === 0 && base && shown[0] && shown[0].file !== base.file) return shown;
  return shown.toSpliced(Math.min(length, CALLERS_MAX), 0, own);
}
