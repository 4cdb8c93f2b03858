/** Adds a node for one imported name to our syntax tree of a source file. */
import { addPiece, type Piece, type Span } from "./piece.ts";

interface Imported {
  readonly module: string;
  readonly imported: string;
  /** The local name of the import. It is `*` for `from a import *`, and absent for `import "./setup.js"`. */
  readonly name?: string;
}

export function addImport(parent: Piece, span: Span, { module, imported, name }: Imported): void {
  const piece = addPiece(parent, "import", span);
  piece.code = JSON.stringify([module, imported, name]);
  piece.imported = imported;
  piece.modules.push(module);
  if (name !== undefined) piece.names.push(name);
}
