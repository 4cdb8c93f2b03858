/** The languages for which a recording can collect coverage. */
import { javascriptPieces } from "./javascript.ts";
import type { Piece } from "./piece.ts";
import { pythonPieces } from "./python.ts";

export function isCode(file: string): boolean {
  return /\.([cm]?[jt]s|[jt]sx|py)$/.test(file);
}

/** Whether it is source code in a language for which there is no hook. */
export function isOtherCode(file: string): boolean {
  return /\.(go|java|kt|scala|cs|fs|rb|php|rs|exs?|swift|clj)$/.test(file);
}

export function isPython(file: string): boolean {
  return file.endsWith(".py");
}

export function piecesOf(file: string, text: string): Piece {
  return isPython(file) ? pythonPieces(file, text) : javascriptPieces(file, text);
}
