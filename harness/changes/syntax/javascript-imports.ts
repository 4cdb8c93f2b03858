/** Creates a separate piece for each imported name, so that adding a name does not change the other imports. */
import { type BabelNode, loadedModule, namesIn, nodeAt, nodesAt, spanOf, wordOf } from "./babel-node.ts";
import { addImport } from "./imports.ts";
import type { Piece } from "./piece.ts";

/** Adds the pieces for `import … from` and `export … from`. */
export function addImports(node: BabelNode, parent: Piece): void {
  const module = wordOf(nodeAt(node, "source"));
  const specifiers = nodesAt(node, "specifiers");
  if (node.type === "ExportAllDeclaration") addImport(parent, spanOf(node), { module, imported: "*", name: "*" });
  else if (specifiers.length === 0) addImport(parent, spanOf(node), { module, imported: "*" });
  for (const one of specifiers.filter((specifier) => !isOfTypes(specifier))) {
    const name = wordOf(nodeAt(one, "exported") ?? nodeAt(one, "local"));
    addImport(parent, spanOf(one), { module, imported: importedBy(one), name });
  }
}

/** Adds the pieces for `const … = require("…")`. Returns false for any other declarator. */
export function addRequired(declarator: BabelNode, parent: Piece): boolean {
  const [module, pattern] = [loadedModule(nodeAt(declarator, "init")), nodeAt(declarator, "id")];
  if (module === undefined || pattern === undefined) return false;
  for (const one of pattern.type === "ObjectPattern" ? nodesAt(pattern, "properties") : [pattern])
    for (const name of namesIn(one))
      addImport(parent, spanOf(one), { module, imported: wordOf(nodeAt(one, "key")) || "*", name });
  return true;
}

export function isOfTypes(node: BabelNode): boolean {
  return node["importKind"] === "type" || node["exportKind"] === "type";
}

function importedBy(specifier: BabelNode): string {
  if (specifier.type.includes("Namespace")) return "*";
  if (specifier.type.includes("Default")) return "default";
  return wordOf(nodeAt(specifier, "imported") ?? nodeAt(specifier, "local"));
}
