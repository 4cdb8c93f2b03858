/**
 * A source file as a tree of syntax nodes: functions, definitions, statements, and so on. The tree omits comments,
 * whitespace, and types that the compiler erases.
 */

/**
 * A `list` is a block, an array, an object, or the body of a class. A `member` is an entry of a `list` that has a name,
 * and an `item` is an entry without a name. A `definition` gives a name to a value, a function, or a class.
 */
export type NodeKind =
  | "file"
  | "function"
  | "list"
  | "import"
  | "definition"
  | "member"
  | "item"
  | "return"
  | "statement";

/** A name and the members that are read from it: `a.b.c` is `["a", "b", "c"]`, and `f().b` is `["", "b"]`. */
export type Chain = readonly string[];

export interface Span {
  /** The start and end offsets in the text of the file. */
  readonly from: number;
  readonly to: number;
  readonly line: number;
}

export interface CallSite extends Span {
  readonly node: SyntaxNode;
  readonly chain: Chain;
  /** The offset at which the called expression ends. In `db.save(order)`, that is the end of `db.save`. */
  readonly calleeTo: number;
  /**
   * True if this is not a call, but an assignment such as `order.paid = true`, which an ORM may save later. `chain` and
   * `calleeTo` then describe `order.paid`.
   */
  readonly isAssignment?: true;
}

/** Code that runs only under a condition. */
export interface Branch extends Span {
  /** The kind of branch, such as `if`, `case`, or `catch`. An `else` branch has the kind `unless`. */
  readonly keyword: string;
  readonly test?: Span | undefined;
}

/**
 * A node in the syntax tree of a source file. Only the parsers modify it. Its arrays, such as `calls` and `strings`,
 * describe only the node's own code, and not the code of its children.
 */
export interface SyntaxNode extends Span {
  readonly kind: NodeKind;
  readonly file: string;
  readonly parent: SyntaxNode | undefined;
  readonly children: SyntaxNode[];
  /** This node's code in a form that ignores formatting and comments. It excludes the code of the node's children. */
  code: string;
  /** The names that this node defines. For a function, these are its parameters. */
  readonly names: string[];
  readonly uses: Chain[];
  readonly calls: Chain[];
  readonly sites: CallSite[];
  readonly branches: Branch[];
  readonly strings: string[];
  /** The last segment of each decorator's name, such as `task` for `@app.task`. */
  readonly decorators: string[];
  /** The modules that this code imports. */
  readonly modules: string[];
  /** For an import: the name under which the other module exports the value, or `*` for the whole module. */
  imported?: string;
  defines?: "function" | "class" | "subclass";
  /** Whether this node is a `catch`, `except`, or `finally` block. */
  handlesErrors?: boolean;
  awaits?: boolean;
  /** For a file: whether the parser failed on a part of it. */
  hasErrors?: boolean;
}

export function fileNode(file: string, text: string): SyntaxNode {
  return emptyNode("file", file, { from: 0, to: text.length, line: 1 }, undefined);
}

export function addNode(parent: SyntaxNode, kind: NodeKind, span: Span): SyntaxNode {
  const node = emptyNode(kind, parent.file, span, parent);
  if (kind === "function" || kind === "list") parent.code += `<${kind}>`;
  parent.children.push(node);
  return node;
}

function emptyNode(kind: NodeKind, file: string, span: Span, parent: SyntaxNode | undefined): SyntaxNode {
  const { from, to, line } = span;
  const lists = { children: [], names: [], uses: [], calls: [], strings: [], decorators: [], modules: [] };
  return { kind, file, parent, code: "", from, to, line, sites: [], branches: [], ...lists };
}

/** Lists a syntax node and all its descendants, in the order in which they appear in the file. */
export function nodesIn(node: SyntaxNode): readonly SyntaxNode[] {
  const found: SyntaxNode[] = [];
  const add = (one: SyntaxNode): void => {
    found.push(one);
    one.children.forEach(add);
  };
  add(node);
  return found;
}

/** Lists a syntax node and the descendants that run when it runs. So it leaves out nested functions. */
export function nodesRunWith(node: SyntaxNode): readonly SyntaxNode[] {
  return [node, ...node.children.filter(({ kind }) => kind !== "function").flatMap(nodesRunWith)];
}

export function functionsIn(node: SyntaxNode): readonly SyntaxNode[] {
  return nodesIn(node).filter(({ kind }) => kind === "function");
}

/** Lists a syntax node and all its ancestors, innermost first. */
export function nodesAround(node: SyntaxNode | undefined): readonly SyntaxNode[] {
  return node ? [node, ...nodesAround(node.parent)] : [];
}

/** Returns the innermost function that contains this code, or the file for top-level code. */
export function scopeOf(node: SyntaxNode): SyntaxNode {
  return node.kind === "function" || node.parent === undefined ? node : scopeOf(node.parent);
}

export function isClass(node: SyntaxNode | undefined): boolean {
  return node?.defines === "class" || node?.defines === "subclass";
}
