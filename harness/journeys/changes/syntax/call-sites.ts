/** Records the positions of the calls and the branches in a piece of code. */
import { type BabelNode, chainOf, isMemberAccess, nodeAt, spanOf } from "./babel-node.ts";
import type { Piece, Span } from "./piece.ts";
import type { PythonNode } from "./python-tree.ts";

const PYTHON_BRANCH = /^(If|Try|For|While)Statement$|^MatchClause$/;
const PYTHON_KEYWORD = /^(if|elif|else|except|for|while|case)$/;

export function noteJavascriptSites(node: BabelNode, piece: Piece): void {
  const callee = nodeAt(node, "callee") ?? nodeAt(node, "tag");
  if (callee) piece.sites.push({ ...spanOf(node), piece, chain: chainOf(callee), calleeTo: callee.end });
  const field = node.type === "AssignmentExpression" ? nodeAt(node, "left") : undefined;
  if (field && isMemberAccess(field))
    piece.sites.push({ ...spanOf(node), piece, chain: chainOf(field), calleeTo: field.end, isAssignment: true });
  const add = (keyword: string, body: BabelNode | undefined, test?: BabelNode): void => {
    if (body) piece.branches.push({ ...spanOf(body), keyword, test: test && spanOf(test) });
  };
  const test = nodeAt(node, "test");
  if (node.type === "IfStatement" || node.type === "ConditionalExpression") {
    add("if", nodeAt(node, "consequent"), test);
    add("unless", nodeAt(node, "alternate"), test);
  } else if (node.type === "LogicalExpression")
    add(node["operator"] === "&&" ? "if" : "unless", nodeAt(node, "right"), nodeAt(node, "left"));
  else if (node.type === "SwitchCase") add(test ? "case" : "default", node, test);
  else if (node.type === "CatchClause") add("catch", node);
  else if (/^(For|While)\w*Statement$/.test(node.type)) add("for", nodeAt(node, "body"), nodeAt(node, "right") ?? test);
}

export function notePythonBranches({ name, children }: PythonNode, piece: Piece): void {
  const [chosen, , condition, , other] = name === "ConditionalExpression" ? children : [];
  if (chosen && other)
    piece.branches.push(
      { ...chosen.span, keyword: "if", test: condition?.span },
      { ...other.span, keyword: "unless", test: condition?.span },
    );
  if (!PYTHON_BRANCH.test(name)) return;
  let keyword = "";
  let test: Span | undefined;
  let isInHeader = false;
  for (const { name: kind, span } of children)
    if (kind === "else") keyword = name === "IfStatement" ? "unless" : "";
    else if (PYTHON_KEYWORD.test(kind)) [keyword, test, isInHeader] = [kind === "elif" ? "if" : kind, undefined, true];
    else if (kind === "Body") {
      if (keyword !== "") piece.branches.push({ ...span, keyword, test });
      [keyword, isInHeader] = ["", false];
    } else if (isInHeader) test = { ...(test ?? span), to: span.to };
}
