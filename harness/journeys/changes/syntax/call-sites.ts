/** Records the positions of the calls and the branches in a syntax node. */
import { type BabelNode, chainOf, isMemberAccess, nodeAt, spanOf } from "./babel-node.ts";
import type { PythonNode } from "./python-tree.ts";
import type { Span, SyntaxNode } from "./syntax-node.ts";

const PYTHON_BRANCH = /^(If|Try|For|While)Statement$|^MatchClause$/;
const PYTHON_KEYWORD = /^(if|elif|else|except|for|while|case)$/;

export function noteJavascriptSites(parsed: BabelNode, node: SyntaxNode): void {
  const callee = nodeAt(parsed, "callee") ?? nodeAt(parsed, "tag");
  if (callee) node.sites.push({ ...spanOf(parsed), node, chain: chainOf(callee), calleeTo: callee.end });
  const field = parsed.type === "AssignmentExpression" ? nodeAt(parsed, "left") : undefined;
  if (field && isMemberAccess(field))
    node.sites.push({ ...spanOf(parsed), node, chain: chainOf(field), calleeTo: field.end, isAssignment: true });
  const add = (keyword: string, body: BabelNode | undefined, test?: BabelNode): void => {
    if (body) node.branches.push({ ...spanOf(body), keyword, test: test && spanOf(test) });
  };
  const test = nodeAt(parsed, "test");
  if (parsed.type === "IfStatement" || parsed.type === "ConditionalExpression") {
    add("if", nodeAt(parsed, "consequent"), test);
    add("unless", nodeAt(parsed, "alternate"), test);
  } else if (parsed.type === "LogicalExpression")
    add(parsed["operator"] === "&&" ? "if" : "unless", nodeAt(parsed, "right"), nodeAt(parsed, "left"));
  else if (parsed.type === "SwitchCase") add(test ? "case" : "default", parsed, test);
  else if (parsed.type === "CatchClause") add("catch", parsed);
  else if (/^(For|While)\w*Statement$/.test(parsed.type))
    add("for", nodeAt(parsed, "body"), nodeAt(parsed, "right") ?? test);
}

export function notePythonBranches({ name, children }: PythonNode, node: SyntaxNode): void {
  const [chosen, , condition, , other] = name === "ConditionalExpression" ? children : [];
  if (chosen && other)
    node.branches.push(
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
      if (keyword !== "") node.branches.push({ ...span, keyword, test });
      [keyword, isInHeader] = ["", false];
    } else if (isInHeader) test = { ...(test ?? span), to: span.to };
}
