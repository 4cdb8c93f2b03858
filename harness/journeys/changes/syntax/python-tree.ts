/** The syntax tree of a Python file as plain data, without its comments. */
import { parser } from "@lezer/python";
import { LineStarts } from "../../../core/line-starts.ts";
import type { Span } from "./syntax-node.ts";

export interface PythonNode {
  readonly name: string;
  readonly text: string;
  readonly span: Span;
  readonly children: readonly PythonNode[];
}

/**
 * The parser rejects some valid Python, so these patterns replace it before parsing. Each replacement is as long as the
 * text that it replaces, so that offsets stay correct.
 */
const STAND_INS: readonly (readonly [RegExp, string])[] = [
  [/\byield(?=[ \t]*([)#]|$))/gm, "YIELD"],
  [/(?<=^\s*case .*)\(\)/gm, "  "],
  [/(?<=\bfor [\w, (]*)\*(?=\w)/g, "_"],
];

export function pythonTree(text: string): { readonly root: PythonNode; readonly hasErrors: boolean } {
  const lines = new LineStarts(text);
  const accepted = STAND_INS.reduce((code, [pattern, standIn]) => code.replace(pattern, standIn), text);
  const cursor = parser.parse(`${accepted}\n`).cursor();
  let hasErrors = false;
  const current = (): PythonNode => {
    const { name, from, to, type } = cursor;
    const children: PythonNode[] = [];
    hasErrors ||= type.isError;
    if (cursor.firstChild()) {
      do if (cursor.name !== "Comment") children.push(current());
      while (cursor.nextSibling());
      cursor.parent();
    }
    return { name, text: text.slice(from, to), span: { from, to, line: lines.lineOf(from) }, children };
  };
  return { root: current(), hasErrors };
}
