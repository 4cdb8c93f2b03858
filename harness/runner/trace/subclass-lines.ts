/**
 * An inherited handler runs only lines of its base class, which other routes share. The declaration of the subclass is
 * the route's own line then. Python's hook adds that line itself, and Node's hook only knows the name of the class.
 */
import { grouped } from "../../core/grouped.ts";
import { CALLERS_MAX, type Source, type SourceLine } from "../../core/source-line.ts";
import type { Text } from "./searched-lines.ts";

type Frame = SourceLine & { readonly receiver?: string | undefined };

interface Declaration extends SourceLine {
  readonly subclass: string;
  readonly lastLine: number;
}

/** By their names, the classes that extend another one. A name that two classes have is left out. */
export function subclassesIn(texts: readonly Text[]): ReadonlyMap<string, Declaration> {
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

/** Puts the outermost subclass after its innermost inherited frame, unless one of its own lines is on the stack. */
export function withSubclass(frames: readonly Frame[], find: (name: string) => Declaration | undefined): Source {
  const lines = frames.map(({ receiver: _, ...line }) => line);
  const found = frames.flatMap(({ receiver }) => (receiver && find(receiver)) || []).at(-1);
  if (found === undefined) return lines;
  const { lastLine, ...own } = found;
  if (lines.some(({ file, line }) => file === own.file && line >= own.line && line <= lastLine)) return lines;
  return lines.toSpliced(frames.findIndex(({ receiver }) => receiver === own.subclass) + 1, 0, own);
}

/** `shown` are the lines that were chosen from `stack` without its subclass. */
export function withShownSubclass(shown: Source, stack: Source): Source {
  const at = stack.findIndex(({ subclass }) => subclass);
  const [own, base] = [stack[at], stack[at - 1]];
  if (own === undefined) return shown;
  const { length } = shown.filter((one) => stack.indexOf(one) < at);
  // The first line has called the inherited method, so it is the route's own already.
  if (length === 0 && base && shown[0] && shown[0].file !== base.file) return shown;
  return shown.toSpliced(Math.min(length, CALLERS_MAX), 0, own);
}
