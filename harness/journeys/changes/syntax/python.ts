/** Parses Python into a tree of pieces, such as functions and statements. */
import { notePythonBranches } from "./call-sites.ts";
import { addImport } from "./imports.ts";
import { addPiece, type Chain, filePiece, isClass, type Piece } from "./piece.ts";
import { type PythonNode, pythonTree } from "./python-tree.ts";

const STRING = /^(\w*)("""|'''|"|')(.*)\2$/s;

export function pythonPieces(file: string, text: string): Piece {
  const { root, hasErrors } = pythonTree(text);
  const piece = filePiece(file, text);
  piece.hasErrors = hasErrors;
  addBody(root, piece);
  return piece;
}

function addBody({ children }: PythonNode, parent: Piece): void {
  for (const one of children)
    if (![":", ";", "PassStatement"].includes(one.name) && !isDocstring(one)) addStatement(one, parent);
}

function isDocstring({ name, children }: PythonNode): boolean {
  return name === "ExpressionStatement" && children.every((one) => one.name === "String");
}

function addStatement(node: PythonNode, parent: Piece): void {
  const defined = node.name === "DecoratedStatement" ? (node.children.at(-1) ?? node) : node;
  if (node.name === "StatementGroup") addBody(node, parent);
  else if (node.name === "ImportStatement") addImports(node, parent);
  else if (namesDefinedBy(defined).length > 0) addDefinition(node, defined, parent);
  else read(node, addPiece(parent, node.name === "ReturnStatement" ? "return" : "statement", node.span));
}

/** `defined` is the function or the class. `node` is the same definition, including its decorators. */
function addDefinition(node: PythonNode, defined: PythonNode, parent: Piece): void {
  const piece = addPiece(parent, parent.kind === "list" && isClass(parent.parent) ? "member" : "definition", node.span);
  piece.names.push(...namesDefinedBy(defined));
  if (defined.name === "FunctionDefinition") piece.defines = "function";
  if (defined.name === "ClassDefinition")
    piece.defines = defined.children.some(({ name }) => name === "ArgList") ? "subclass" : "class";
  read(node, piece);
}

function namesDefinedBy({ name, children }: PythonNode): readonly string[] {
  if (name.endsWith("Definition")) return variablesAmong(children).slice(0, 1);
  if (name !== "AssignStatement" && name !== "UpdateStatement") return [];
  const left = children.slice(
    0,
    children.findLastIndex((one) => one.name.endsWith("Op")),
  );
  return left.some((one) => one.name.endsWith("Expression")) ? [] : variablesAmong(left);
}

function variablesAmong(nodes: readonly PythonNode[]): readonly string[] {
  return nodes.filter(({ name }) => name === "VariableName").map(({ text }) => text);
}

function addImports({ children, span }: PythonNode, parent: Piece): void {
  const words = children.map(({ text }) => text).filter((text) => text !== "(" && text !== ")");
  const from = words.slice(1, words.indexOf("import")).join("");
  const list = words.slice(words.indexOf("import") + 1).map((word) => (word === "as" ? " " : word));
  for (const entry of list.join("").split(",").filter(Boolean)) {
    const [imported = "", name = imported.replace(/\..*/, "")] = entry.split(" ");
    addImport(parent, span, from === "" ? { module: imported, imported: "*", name } : { module: from, imported, name });
  }
}

/**
 * Reads a node of the Python parser into `piece`, a node of our own simpler tree. Nested functions, blocks, and lists
 * become children of `piece`.
 */
function read(node: PythonNode, piece: Piece): void {
  const { name, children, span } = node;
  notePythonBranches(node, piece);
  if (name === "FunctionDefinition" || name === "LambdaExpression") addFunction(node, piece);
  else if (name === "Body") addBody(node, addPiece(piece, "list", span));
  else if (name === "ArrayExpression") addItems(node, addPiece(piece, "list", span));
  else if (name === "Decorator") readDecorator(node, piece);
  else if (name === "String" || name === "FormatString") readString(node, piece);
  else if (name === "VariableName" || isAttribute(node)) readChain(node, piece);
  else if (children.length === 0) piece.code += ` ${node.text}`;
  else readChildren(node, piece);
}

function readChildren({ name, children, span }: PythonNode, piece: Piece): void {
  const [callee] = name === "CallExpression" ? children : [];
  if (callee) piece.calls.push(chainOf(callee));
  if (callee) piece.sites.push({ ...span, piece, chain: chainOf(callee), calleeTo: callee.span.to });
  const [field] = name === "AssignStatement" || name === "UpdateStatement" ? children : [];
  if (field && isAttribute(field))
    piece.sites.push({ ...span, piece, chain: chainOf(field), calleeTo: field.span.to, isAssignment: true });
  if (name === "AwaitExpression") piece.awaits = true;
  const hasArguments = name === "ArgList" || name === "ParamList";
  piece.code += `${name}(`;
  for (const [index, one] of children.entries()) {
    const next = children[index + 1]?.name;
    if (hasArguments && one.name === "," && next === ")") continue;
    if (name === "ArgList" && next === "AssignOp") piece.code += ` ${one.text}`;
    else read(one, piece);
  }
  piece.code += ")";
  if (name === "TryStatement") for (const one of piece.children.slice(1)) one.handlesErrors = true;
}

function readString({ text, children }: PythonNode, piece: Piece): void {
  const [, prefix, , value = text] = STRING.exec(text) ?? [];
  piece.code += JSON.stringify([prefix, value]);
  piece.strings.push(value);
  if (piece.calls.at(-1)?.[0] === "getattr") piece.uses.push(["", value]);
  for (const one of children) if (one.name === "FormatReplacement") read(one, piece);
}

function isAttribute(node: PythonNode | undefined): boolean {
  return node?.name === "MemberExpression" && node.children.at(-1)?.name === "PropertyName";
}

function chainOf(node: PythonNode | undefined): Chain {
  if (isAttribute(node)) return [...chainOf(node?.children[0]), node?.children.at(-1)?.text ?? ""];
  return [node?.name === "VariableName" ? node.text : ""];
}

function readChain(node: PythonNode, piece: Piece): void {
  const chain = chainOf(node);
  piece.uses.push(chain);
  piece.code += ` ${chain.join(".")}`;
  let root: PythonNode | undefined = node;
  while (isAttribute(root)) root = root?.children[0];
  if (root && chain[0] === "") read(root, piece);
}

function readDecorator({ children }: PythonNode, piece: Piece): void {
  const chain = variablesAmong(children);
  piece.decorators.push(chain.at(-1) ?? "");
  piece.uses.push(chain);
  piece.calls.push(chain);
  piece.code += `@${chain.join(".")}`;
  for (const one of children) if (one.name !== "VariableName") read(one, piece);
}

function addFunction({ name, children, span }: PythonNode, parent: Piece): void {
  // Give the function the line of its first decorator, because Python's coverage data identifies it by that line.
  const piece = addPiece(parent, "function", name === "LambdaExpression" ? span : { ...span, line: parent.line });
  for (const one of children) {
    if (one.name === "ParamList")
      piece.names.push(
        ...variablesAmong(one.children.filter((_, index) => one.children[index - 1]?.name !== "AssignOp")),
      );
    if (one.name === "Body") addBody(one, piece);
    else if (one.name !== "VariableName" || name === "LambdaExpression") read(one, piece);
  }
}

function addItems({ children }: PythonNode, list: Piece): void {
  for (const one of children.slice(1, -1)) if (one.name !== ",") read(one, addPiece(list, "item", one.span));
}
