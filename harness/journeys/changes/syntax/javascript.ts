/** Parses JavaScript and TypeScript into a tree of syntax nodes, such as functions and statements. */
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
import { addNode, fileNode, nodesAround, type SyntaxNode } from "./syntax-node.ts";

const FUNCTION = /^(Function(Declaration|Expression)|ArrowFunctionExpression|(Object|Class|ClassPrivate)Method)$/;
const ERASED = /^(TS(Interface|TypeAlias)Declaration|TSDeclare\w+|TSIndexSignature|EmptyStatement)$/;
const LAYOUT = new Set(["type", "start", "end", "loc", "range", "extra", "shorthand"]);
const TYPES = /^(typeAnnotation|returnType|(superT|t)ype(Parameters|Arguments)|implements|accessibility|readonly)$/;

export function javascriptNodes(file: string, text: string): SyntaxNode {
  const root = fileNode(file, text);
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

function addBody(block: BabelNode, parent: SyntaxNode): void {
  for (const one of [...nodesAt(block, "directives"), ...nodesAt(block, "body")]) addStatement(one, parent);
}

function addStatement(whole: BabelNode, parent: SyntaxNode): void {
  const parsed = nodeAt(whole, "declaration") ?? whole;
  if (ERASED.test(parsed.type) || parsed["declare"] || isOfTypes(whole)) return;
  const names = nodesAt(parsed, "id").map(wordOf);
  if (nodeAt(parsed, "source")) addImports(parsed, parent);
  else if (whole.type === "ExportDefaultDeclaration") addDefinition(whole, [...names, "default"], parsed, parent);
  else if (names.length > 0) addDefinition(whole, names, parsed, parent);
  else if (parsed.type === "VariableDeclaration")
    for (const one of nodesAt(parsed, "declarations")) addVariable(parsed, one, parent);
  else if (parsed.type === "ExportNamedDeclaration")
    for (const one of nodesAt(parsed, "specifiers"))
      addExport(one, wordOf(nodeAt(one, "exported")), nodeAt(one, "local"), parent);
  else if (!addCommonExports(nodeAt(parsed, "expression"), parent))
    read(parsed, addNode(parent, parsed.type === "ReturnStatement" ? "return" : "statement", spanOf(parsed)));
}

function addVariable(declaration: BabelNode, declarator: BabelNode, parent: SyntaxNode): void {
  if (addRequired(declarator, parent)) return;
  const patterns = nodesAt(declarator, "id");
  const node = addDefinition(declarator, patterns.flatMap(namesIn), nodeAt(declarator, "init"), parent);
  node.code += declaration["kind"];
  for (const one of patterns.filter(({ type }) => type !== "Identifier")) read(one, node);
}

/** Adds the syntax nodes for `module.exports = …` and `exports.name = …`. Returns false for any other expression. */
function addCommonExports(parsed: BabelNode | undefined, parent: SyntaxNode): boolean {
  const [isExport, name] =
    /^(?:module\.)?exports(?:\.([\w$]+))?$/.exec(chainOf(nodeAt(parsed, "left")).join(".")) ?? [];
  if (parsed?.type !== "AssignmentExpression" || !isExport) return false;
  const value = nodeAt(parsed, "right");
  if (name !== undefined || value?.type !== "ObjectExpression") addExport(parsed, name ?? "default", value, parent);
  else
    for (const one of nodesAt(value, "properties"))
      addExport(one, keyOf(one) || "default", nodeAt(one, "value") ?? one, parent);
  return true;
}

/**
 * Adds a definition for an export such as `export { a as b }`. A plain `export { a }` needs none, because we treat
 * every top-level definition as exported.
 */
function addExport(parsed: BabelNode, name: string, value: BabelNode | undefined, parent: SyntaxNode): void {
  if (value?.type !== "Identifier" || wordOf(value) !== name) addDefinition(parsed, [name], value, parent);
}

function addDefinition(
  parsed: BabelNode,
  names: readonly string[],
  value: BabelNode | undefined,
  parent: SyntaxNode,
): SyntaxNode {
  const node = addNode(parent, "definition", spanOf(parsed));
  node.names.push(...names);
  if (value) readValue(value, node);
  return node;
}

function readValue(value: BabelNode, node: SyntaxNode): void {
  if (FUNCTION.test(value.type)) node.defines = "function";
  if (/^Class(Declaration|Expression)$/.test(value.type))
    node.defines = value["superClass"] || value["implements"] ? "subclass" : "class";
  read(value, node);
}

/**
 * Reads a Babel node into `node`, a node of our own simpler tree. Nested functions, blocks, objects, and arrays become
 * children of `node`.
 */
function read(parsed: BabelNode, node: SyntaxNode): void {
  for (const one of nodesAt(parsed, "decorators")) readDecorator(one, node);
  if (FUNCTION.test(parsed.type)) addFunction(parsed, node);
  else if (parsed.type === "BlockStatement") addBody(parsed, addNode(node, "list", spanOf(parsed)));
  else if (/^(ClassBody|ObjectExpression|ArrayExpression)$/.test(parsed.type)) addEntries(parsed, node);
  else if (isMemberAccess(parsed) || parsed.type.endsWith("Identifier")) readChain(parsed, node);
  else {
    noteFacts(parsed, node);
    noteJavascriptSites(parsed, node);
    readFields(parsed, node, []);
  }
}

function readFields(parsed: BabelNode, node: SyntaxNode, skipped: readonly string[]): void {
  node.code += `${parsed.type}(`;
  for (const field of Object.keys(parsed)) {
    if (LAYOUT.has(field) || field === "decorators" || skipped.includes(field)) continue;
    if (TYPES.test(field) && !readsTypes(node)) continue;
    const value = parsed[field];
    node.code += ` ${field}:`;
    if (Array.isArray(value) && value.includes(null)) node.code += value.map(Boolean).join();
    if (!isNode(value) && !Array.isArray(value)) node.code += JSON.stringify(value);
    const earlier = node.children.length;
    for (const one of nodesAt(parsed, field)) read(one, node);
    if (field === "handler" || field === "finalizer")
      for (const one of node.children.slice(earlier)) one.handlesErrors = true;
  }
  node.code += ")";
}

/** Whether the type annotations of this code matter at run time, because a decorator can read them, as in NestJS. */
function readsTypes(node: SyntaxNode): boolean {
  const declared = node.kind === "function" ? node.parent : node;
  return (
    declared?.kind === "member" &&
    nodesAround(declared)
      .slice(0, 3)
      .some(({ decorators }) => decorators.length > 0)
  );
}

function noteFacts(parsed: BabelNode, node: SyntaxNode): void {
  const [callee, module] = [nodeAt(parsed, "callee") ?? nodeAt(parsed, "tag"), loadedModule(parsed)];
  if (callee) node.calls.push(chainOf(callee));
  if (module !== undefined) node.modules.push(module);
  // Treat `const { free } = keys` and `keys["free"]` as reads of the member `free`.
  const key = parsed.type === "ObjectProperty" ? keyOf(parsed) : nodeAt(parsed, "property")?.["value"];
  if (typeof key === "string") node.uses.push(["", key]);
  if (parsed.type === "AwaitExpression") node.awaits = true;
  if (parsed.type === "StringLiteral") node.strings.push(wordOf(parsed));
  if (parsed.type === "TemplateLiteral")
    node.strings.push(
      nodesAt(parsed, "quasis")
        .map((one) => (one["value"] as { raw: string }).raw)
        .join("{}"),
    );
}

function readChain(parsed: BabelNode, node: SyntaxNode): void {
  const chain = chainOf(parsed);
  node.uses.push(chain);
  let root: BabelNode | undefined = parsed;
  for (; isMemberAccess(root); root = nodeAt(root, "object")) node.code += root?.["optional"] ? "?." : ".";
  node.code += chain.join(".");
  if (root && chain[0] === "") read(root, node);
  else if (root) readFields(root, node, ["optional"]);
}

function readDecorator(decorator: BabelNode, node: SyntaxNode): void {
  const expression = nodeAt(decorator, "expression");
  node.decorators.push(chainOf(nodeAt(expression, "callee") ?? expression).at(-1) ?? "");
  read(decorator, node);
}

function addFunction(parsed: BabelNode, parent: SyntaxNode): void {
  // Start the function's range at the start of its whole declaration, including `export` and the name. A source map may
  // place the function's coverage data at either of those words, and that position must be inside the range.
  const node = addNode(parent, "function", {
    ...spanOf(parsed),
    ...(parent.defines === "function" && parsed.type !== "ArrowFunctionExpression" && { from: parent.from }),
  });
  node.names.push(...nodesAt(parsed, "params").flatMap(namesIn));
  readFields(parsed, node, ["body", "id", "key", "expression"]);
  const body = nodeAt(parsed, "body");
  if (body?.type === "BlockStatement") addBody(body, node);
  else if (body) read(body, addNode(node, "return", spanOf(body)));
}

function addEntries(parsed: BabelNode, parent: SyntaxNode): void {
  const list = addNode(parent, "list", spanOf(parsed));
  list.code = parsed.type;
  for (const one of ["body", "properties", "elements"].flatMap((field) => nodesAt(parsed, field))) {
    if (ERASED.test(one.type)) continue;
    const [name, value] = [keyOf(one), nodeAt(one, "value")];
    const node = addNode(list, name === "" ? "item" : "member", spanOf(one));
    if (name !== "") node.names.push(name);
    if (one["computed"]) for (const key of nodesAt(one, "key")) read(key, node);
    if (!one.type.endsWith("Property")) readValue(one, node);
    else {
      for (const decorator of nodesAt(one, "decorators")) readDecorator(decorator, node);
      readFields(one, node, ["key", "value"]);
      if (value) readValue(value, node);
    }
  }
}

function keyOf(entry: BabelNode): string {
  return entry["computed"] ? "" : wordOf(nodeAt(entry, "key"));
}
