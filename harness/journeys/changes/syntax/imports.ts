/** Adds a node for one imported name to our syntax tree of a source file. */
import { addNode, type Span, type SyntaxNode } from "./syntax-node.ts";

interface Imported {
  readonly module: string;
  readonly imported: string;
  /** The local name of the import. It is `*` for `from a import *`, and absent for `import "./setup.js"`. */
  readonly name?: string;
}

export function addImport(parent: SyntaxNode, span: Span, { module, imported, name }: Imported): void {
  const node = addNode(parent, "import", span);
  node.code = JSON.stringify([module, imported, name]);
  node.imported = imported;
  node.modules.push(module);
  if (name !== undefined) node.names.push(name);
}
