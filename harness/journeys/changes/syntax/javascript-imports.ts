/**
 * Adds the imports of a JavaScript file to our syntax tree. Each imported name gets a node of its own, so that adding a
 * name to an import does not make the other names count as edited.
 */
import { type BabelNode, loadedModule, namesIn, nodeAt, nodesAt, spanOf, wordOf } from "./babel-node.ts";
import { addImport } from "./imports.ts";
import type { SyntaxNode } from "./syntax-node.ts";

/** Adds a syntax node to `parent` for each name in an `import … from` or `export … from` statement. */
export function addImports(parsed: BabelNode, parent: SyntaxNode): void {
  const module = wordOf(nodeAt(parsed, "source"));
  const specifiers = nodesAt(parsed, "specifiers");
  if (parsed.type === "ExportAllDeclaration") addImport(parent, spanOf(parsed), { module, imported: "*", name: "*" });
  else if (specifiers.length === 0) addImport(parent, spanOf(parsed), { module, imported: "*" });
  for (const one of specifiers.filter((specifier) => !isOfTypes(specifier))) {
    const name = wordOf(nodeAt(one, "exported") ?? nodeAt(one, "local"));
    addImport(parent, spanOf(one), { module, imported: importedBy(one), name });
  }
}

/** Adds a syntax node for each name in `const … = require("…")`. Returns false for any other declaration. */
export function addRequired(declarator: BabelNode, parent: SyntaxNode): boolean {
  const [module, pattern] = [loadedModule(nodeAt(declarator, "init")), nodeAt(declarator, "id")];
  if (module === undefined || pattern === undefined) return false;
  for (const one of pattern.type === "ObjectPattern" ? nodesAt(pattern, "properties") : [pattern])
    for (const name of namesIn(one))
      addImport(parent, spanOf(one), { module, imported: wordOf(nodeAt(one, "key")) || "*", name });
  return true;
}

export function isOfTypes(parsed: BabelNode): boolean {
  return parsed["importKind"] === "type" || parsed["exportKind"] === "type";
}

function importedBy(specifier: BabelNode): string {
  if (specifier.type.includes("Namespace")) return "*";
  if (specifier.type.includes("Default")) return "default";
  return wordOf(nodeAt(specifier, "imported") ?? nodeAt(specifier, "local"));
}
