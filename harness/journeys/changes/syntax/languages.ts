/** The languages for which a recording can collect coverage. */
import { javascriptNodes } from "./javascript.ts";
import { pythonNodes } from "./python.ts";
import type { SyntaxNode } from "./syntax-node.ts";

export function isCode(file: string): boolean {
  return /\.([cm]?[jt]s|[jt]sx|py)$/.test(file);
}

/** Whether the file is source code in a language for which we have no coverage hook. */
export function isOtherCode(file: string): boolean {
  return /\.(go|java|kt|scala|cs|fs|rb|php|rs|exs?|swift|clj)$/.test(file);
}

export function isPython(file: string): boolean {
  return file.endsWith(".py");
}

export function nodesOf(file: string, text: string): SyntaxNode {
  return isPython(file) ? pythonNodes(file, text) : javascriptNodes(file, text);
}
