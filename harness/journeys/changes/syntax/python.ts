/** Parses Python into a tree of syntax nodes, such as functions and statements. */
import { notePythonBranches } from "./call-sites.ts";
import { addImport } from "./imports.ts";
import { type PythonNode, pythonTree } from "./python-tree.ts";
import { addNode, type Chain, fileNode, isClass, type SyntaxNode } from "./syntax-node.ts";

const STRING = /^(\w*)("""|'''|"|')(.*)\2$/s;

export function pythonNodes(file: string, text: string): SyntaxNode {
  const { root, hasErrors } = pythonTree(text);
  const node = fileNode(file, text);
  node.hasErrors = hasErrors;
  addBody(root, node);
  return node;
}

function addBody({ children }: PythonNode, parent: SyntaxNode): void {
  for (const one of children)
    if (![":", ";", "PassStatement"].includes(one.name) && !isDocstring(one)) addStatement(one, parent);
}

function isDocstring({ name, children }: PythonNode): boolean {
  return name === "ExpressionStatement" && children.every((one) => one.name === "String");
}

function addStatement(parsed: PythonNode, parent: SyntaxNode): void {
  const defined = parsed.name === "DecoratedStatement" ? (parsed.children.at(-1) ?? parsed) : parsed;
  if (parsed.name === "StatementGroup") addBody(parsed, parent);
  else if (parsed.name === "ImportStatement") addImports(parsed, parent);
  else if (namesDefinedBy(defined).length > 0) addDefinition(parsed, defined, parent);
  else read(parsed, addNode(parent, parsed.name === "ReturnStatement" ? "return" : "statement", parsed.span));
}

/** `defined` is the function or the class. `parsed` is the same definition, including its decorators. */
function addDefinition(parsed: PythonNode, defined: PythonNode, parent: SyntaxNode): void {
  const node = addNode(parent, parent.kind === "list" && isClass(parent.parent) ? "member" : "definition", parsed.span);
  node.names.push(...namesDefinedBy(defined));
  if (defined.name === "FunctionDefinition") node.defines = "function";
  if (defined.name === "ClassDefinition")
    node.defines = defined.children.some(({ name }) => name === "ArgList") ? "subclass" : "class";
  read(parsed, node);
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

function addImports({ children, span }: PythonNode, parent: SyntaxNode): void {
  const words = children.map(({ text }) => text).filter((text) => text !== "(" && text !== ")");
  const from = words.slice(1, words.indexOf("import")).join("");
  const list = words.slice(words.indexOf("import") + 1).map((word) => (word === "as" ? " " : word));
  for (const entry of list.join("").split(",").filter(Boolean)) {
    const [imported = "", name = imported.replace(/\..*/, "")] = entry.split(" ");
    addImport(parent, span, from === "" ? { module: imported, imported: "*", name } : { module: from, imported, name });
  }
}

/**
 * Reads a node of the Python parser into `node`, a node of our own simpler tree. Nested functions, blocks, and lists
 * become children of `node`.
 */
function read(parsed: PythonNode, node: SyntaxNode): void {
  const { name, children, span } = parsed;
  notePythonBranches(parsed, node);
  if (name === "FunctionDefinition" || name === "LambdaExpression") addFunction(parsed, node);
  else if (name === "Body") addBody(parsed, addNode(node, "list", span));
  else if (name === "ArrayExpression") addItems(parsed, addNode(node, "list", span));
  else if (name === "Decorator") readDecorator(parsed, node);
  else if (name === "String" || name === "FormatString") readString(parsed, node);
  else if (name === "VariableName" || isAttribute(parsed)) readChain(parsed, node);
  else if (children.length === 0) node.code += ` ${parsed.text}`;
  else readChildren(parsed, node);
}

function readChildren({ name, children, span }: PythonNode, node: SyntaxNode): void {
  const [callee] = name === "CallExpression" ? children : [];
  if (callee) node.calls.push(chainOf(callee));
  if (callee) node.sites.push({ ...span, node, chain: chainOf(callee), calleeTo: callee.span.to });
  const [field] = name === "AssignStatement" || name === "UpdateStatement" ? children : [];
  if (field && isAttribute(field))
    node.sites.push({ ...span, node, chain: chainOf(field), calleeTo: field.span.to, isAssignment: true });
  if (name === "AwaitExpression") node.awaits = true;
  const hasArguments = name === "ArgList" || name === "ParamList";
  node.code += `${name}(`;
  for (const [index, one] of children.entries()) {
    const next = children[index + 1]?.name;
    if (hasArguments && one.name === "," && next === ")") continue;
    if (name === "ArgList" && next === "AssignOp") node.code += ` ${one.text}`;
    else read(one, node);
  }
  node.code += ")";
  if (name === "TryStatement") for (const one of node.children.slice(1)) one.handlesErrors = true;
}

function readString({ text, children }: PythonNode, node: SyntaxNode): void {
  const [, prefix, , value = text] = STRING.exec(text) ?? [];
  node.code += JSON.stringify([prefix, value]);
  node.strings.push(value);
  if (node.calls.at(-1)?.[0] === "getattr") node.uses.push(["", value]);
  for (const one of children) if (one.name === "FormatReplacement") read(one, node);
}

function isAttribute(parsed: PythonNode | undefined): boolean {
  return parsed?.name === "MemberExpression" && parsed.children.at(-1)?.name === "PropertyName";
}

function chainOf(parsed: PythonNode | undefined): Chain {
  if (isAttribute(parsed)) return [...chainOf(parsed?.children[0]), parsed?.children.at(-1)?.text ?? ""];
  return [parsed?.name === "VariableName" ? parsed.text : ""];
}

function readChain(parsed: PythonNode, node: SyntaxNode): void {
  const chain = chainOf(parsed);
  node.uses.push(chain);
  node.code += ` ${chain.join(".")}`;
  let root: PythonNode | undefined = parsed;
  while (isAttribute(root)) root = root?.children[0];
  if (root && chain[0] === "") read(root, node);
}

function readDecorator({ children }: PythonNode, node: SyntaxNode): void {
  const chain = variablesAmong(children);
  node.decorators.push(chain.at(-1) ?? "");
  node.uses.push(chain);
  node.calls.push(chain);
  node.code += `@${chain.join(".")}`;
  for (const one of children) if (one.name !== "VariableName") read(one, node);
}

function addFunction({ name, children, span }: PythonNode, parent: SyntaxNode): void {
  // Give the function the line of its first decorator, because Python's coverage data identifies it by that line.
  const node = addNode(parent, "function", name === "LambdaExpression" ? span : { ...span, line: parent.line });
  for (const one of children) {
    if (one.name === "ParamList")
      node.names.push(
        ...variablesAmong(one.children.filter((_, index) => one.children[index - 1]?.name !== "AssignOp")),
      );
    if (one.name === "Body") addBody(one, node);
    else if (one.name !== "VariableName" || name === "LambdaExpression") read(one, node);
  }
}

function addItems({ children }: PythonNode, list: SyntaxNode): void {
  for (const one of children.slice(1, -1)) if (one.name !== ",") read(one, addNode(list, "item", one.span));
}
