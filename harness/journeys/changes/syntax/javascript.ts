/** Parses JavaScript and TypeScript into a tree of pieces, such as functions and statements. */
import { type ParserPlugin, parse } from "@babel/parser";
import {
  type BabelNode,
  chainOf,
  isMemberAccess,
  isNode,
  loadedModule,
  namesIn,
  nodeAt,
  nodesAt,
  spanOf,
  wordOf,
} from "./babel-node.ts";
import { noteJavascriptSites } from "./call-sites.ts";
import { addImports, addRequired, isOfTypes } from "./javascript-imports.ts";
import { addPiece, filePiece, type Piece, piecesAround } from "./piece.ts";

const FUNCTION = /^(Function(Declaration|Expression)|ArrowFunctionExpression|(Object|Class|ClassPrivate)Method)$/;
const ERASED = /^(TS(Interface|TypeAlias)Declaration|TSDeclare\w+|TSIndexSignature|EmptyStatement)$/;
const LAYOUT = new Set(["type", "start", "end", "loc", "range", "extra", "shorthand"]);
const TYPES = /^(typeAnnotation|returnType|(superT|t)ype(Parameters|Arguments)|implements|accessibility|readonly)$/;

export function javascriptPieces(file: string, text: string): Piece {
  const root = filePiece(file, text);
  const plugins: ParserPlugin[] = ["decorators-legacy", "decoratorAutoAccessors", "deprecatedImportAssert"];
  if (/\.[cm]?tsx?$/.test(file)) plugins.push("typescript");
  if (!/\.[cm]?ts$/.test(file)) plugins.push("jsx");
  try {
    const options = { sourceType: "unambiguous", errorRecovery: true, attachComment: false, plugins } as const;
    addBody(parse(text, options).program as unknown as BabelNode, root);
  } catch (error) {
    // Also expect a `RangeError`, because deeply nested generated code can overflow the parser's stack.
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
    root.hasErrors = true;
  }
  return root;
}

function addBody(block: BabelNode, parent: Piece): void {
  for (const one of [...nodesAt(block, "directives"), ...nodesAt(block, "body")]) addStatement(one, parent);
}

function addStatement(whole: BabelNode, parent: Piece): void {
  const node = nodeAt(whole, "declaration") ?? whole;
  if (ERASED.test(node.type) || node["declare"] || isOfTypes(whole)) return;
  const names = nodesAt(node, "id").map(wordOf);
  if (nodeAt(node, "source")) addImports(node, parent);
  else if (whole.type === "ExportDefaultDeclaration") addDefinition(whole, [...names, "default"], node, parent);
  else if (names.length > 0) addDefinition(whole, names, node, parent);
  else if (node.type === "VariableDeclaration")
    for (const one of nodesAt(node, "declarations")) addVariable(node, one, parent);
  else if (node.type === "ExportNamedDeclaration")
    for (const one of nodesAt(node, "specifiers"))
      addExport(one, wordOf(nodeAt(one, "exported")), nodeAt(one, "local"), parent);
  else if (!addCommonExports(nodeAt(node, "expression"), parent))
    read(node, addPiece(parent, node.type === "ReturnStatement" ? "return" : "statement", spanOf(node)));
}

function addVariable(declaration: BabelNode, declarator: BabelNode, parent: Piece): void {
  if (addRequired(declarator, parent)) return;
  const patterns = nodesAt(declarator, "id");
  const piece = addDefinition(declarator, patterns.flatMap(namesIn), nodeAt(declarator, "init"), parent);
  piece.code += declaration["kind"];
  for (const one of patterns.filter(({ type }) => type !== "Identifier")) read(one, piece);
}

/** Adds the syntax nodes for `module.exports = …` and `exports.name = …`. Returns false for any other expression. */
function addCommonExports(node: BabelNode | undefined, parent: Piece): boolean {
  const [isExport, name] = /^(?:module\.)?exports(?:\.([\w$]+))?$/.exec(chainOf(nodeAt(node, "left")).join(".")) ?? [];
  if (node?.type !== "AssignmentExpression" || !isExport) return false;
  const value = nodeAt(node, "right");
  if (name !== undefined || value?.type !== "ObjectExpression") addExport(node, name ?? "default", value, parent);
  else
    for (const one of nodesAt(value, "properties"))
      addExport(one, keyOf(one) || "default", nodeAt(one, "value") ?? one, parent);
  return true;
}

/**
 * Adds a definition for an export such as `export { a as b }`. A plain `export { a }` needs none, because we treat
 * every top-level definition as exported.
 */
function addExport(node: BabelNode, name: string, value: BabelNode | undefined, parent: Piece): void {
  if (value?.type !== "Identifier" || wordOf(value) !== name) addDefinition(node, [name], value, parent);
}

function addDefinition(node: BabelNode, names: readonly string[], value: BabelNode | undefined, parent: Piece): Piece {
  const piece = addPiece(parent, "definition", spanOf(node));
  piece.names.push(...names);
  if (value) readValue(value, piece);
  return piece;
}

function readValue(value: BabelNode, piece: Piece): void {
  if (FUNCTION.test(value.type)) piece.defines = "function";
  if (/^Class(Declaration|Expression)$/.test(value.type))
    piece.defines = value["superClass"] || value["implements"] ? "subclass" : "class";
  read(value, piece);
}

/**
 * Reads a Babel node into `piece`, a node of our own simpler tree. Nested functions, blocks, objects, and arrays become
 * children of `piece`.
 */
function read(node: BabelNode, piece: Piece): void {
  for (const one of nodesAt(node, "decorators")) readDecorator(one, piece);
  if (FUNCTION.test(node.type)) addFunction(node, piece);
  else if (node.type === "BlockStatement") addBody(node, addPiece(piece, "list", spanOf(node)));
  else if (/^(ClassBody|ObjectExpression|ArrayExpression)$/.test(node.type)) addEntries(node, piece);
  else if (isMemberAccess(node) || node.type.endsWith("Identifier")) readChain(node, piece);
  else {
    noteFacts(node, piece);
    noteJavascriptSites(node, piece);
    readFields(node, piece, []);
  }
}

function readFields(node: BabelNode, piece: Piece, skipped: readonly string[]): void {
  piece.code += `${node.type}(`;
  for (const field of Object.keys(node)) {
    if (LAYOUT.has(field) || field === "decorators" || skipped.includes(field)) continue;
    if (TYPES.test(field) && !readsTypes(piece)) continue;
    const value = node[field];
    piece.code += ` ${field}:`;
    if (Array.isArray(value) && value.includes(null)) piece.code += value.map(Boolean).join();
    if (!isNode(value) && !Array.isArray(value)) piece.code += JSON.stringify(value);
    const earlier = piece.children.length;
    for (const one of nodesAt(node, field)) read(one, piece);
    if (field === "handler" || field === "finalizer")
      for (const one of piece.children.slice(earlier)) one.handlesErrors = true;
  }
  piece.code += ")";
}

/** Whether the type annotations of this code matter at run time, because a decorator can read them, as in NestJS. */
function readsTypes(piece: Piece): boolean {
  const declared = piece.kind === "function" ? piece.parent : piece;
  return (
    declared?.kind === "member" &&
    piecesAround(declared)
      .slice(0, 3)
      .some(({ decorators }) => decorators.length > 0)
  );
}

function noteFacts(node: BabelNode, piece: Piece): void {
  const [callee, module] = [nodeAt(node, "callee") ?? nodeAt(node, "tag"), loadedModule(node)];
  if (callee) piece.calls.push(chainOf(callee));
  if (module !== undefined) piece.modules.push(module);
  // Treat `const { free } = keys` and `keys["free"]` as reads of the member `free`.
  const key = node.type === "ObjectProperty" ? keyOf(node) : nodeAt(node, "property")?.["value"];
  if (typeof key === "string") piece.uses.push(["", key]);
  if (node.type === "AwaitExpression") piece.awaits = true;
  if (node.type === "StringLiteral") piece.strings.push(wordOf(node));
  if (node.type === "TemplateLiteral")
    piece.strings.push(
      nodesAt(node, "quasis")
        .map((one) => (one["value"] as { raw: string }).raw)
        .join("{}"),
    );
}

function readChain(node: BabelNode, piece: Piece): void {
  const chain = chainOf(node);
  piece.uses.push(chain);
  let root: BabelNode | undefined = node;
  for (; isMemberAccess(root); root = nodeAt(root, "object")) piece.code += root?.["optional"] ? "?." : ".";
  piece.code += chain.join(".");
  if (root && chain[0] === "") read(root, piece);
  else if (root) readFields(root, piece, ["optional"]);
}

function readDecorator(decorator: BabelNode, piece: Piece): void {
  const expression = nodeAt(decorator, "expression");
  piece.decorators.push(chainOf(nodeAt(expression, "callee") ?? expression).at(-1) ?? "");
  read(decorator, piece);
}

function addFunction(node: BabelNode, parent: Piece): void {
  // Start the function's range at the start of its whole declaration, including `export` and the name. A source map may
  // place the function's coverage data at either of those words, and that position must be inside the range.
  const piece = addPiece(parent, "function", {
    ...spanOf(node),
    ...(parent.defines === "function" && node.type !== "ArrowFunctionExpression" && { from: parent.from }),
  });
  piece.names.push(...nodesAt(node, "params").flatMap(namesIn));
  readFields(node, piece, ["body", "id", "key", "expression"]);
  const body = nodeAt(node, "body");
  if (body?.type === "BlockStatement") addBody(body, piece);
  else if (body) read(body, addPiece(piece, "return", spanOf(body)));
}

function addEntries(node: BabelNode, parent: Piece): void {
  const list = addPiece(parent, "list", spanOf(node));
  list.code = node.type;
  for (const one of ["body", "properties", "elements"].flatMap((field) => nodesAt(node, field))) {
    if (ERASED.test(one.type)) continue;
    const [name, value] = [keyOf(one), nodeAt(one, "value")];
    const piece = addPiece(list, name === "" ? "item" : "member", spanOf(one));
    if (name !== "") piece.names.push(name);
    if (one["computed"]) for (const key of nodesAt(one, "key")) read(key, piece);
    if (!one.type.endsWith("Property")) readValue(one, piece);
    else {
      for (const decorator of nodesAt(one, "decorators")) readDecorator(decorator, piece);
      readFields(one, piece, ["key", "value"]);
      if (value) readValue(value, piece);
    }
  }
}

function keyOf(entry: BabelNode): string {
  return entry["computed"] ? "" : wordOf(nodeAt(entry, "key"));
}
