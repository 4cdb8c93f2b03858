/** The operators that change the code around a step. A step is a statement that uses a store or makes a call. */
import type { SyntaxNode } from "@lezer/common";
import {
  ancestorsOf,
  type Change,
  childrenOf,
  indentAt,
  matchesIn,
  nodesIn,
  type Operator,
  quoted,
  type Range,
  replaced,
  type Source,
  textOf,
} from "./source.ts";

const STEP =
  /\bawait (?!(?:text|textOf|json|sleep)\()|\.(?:execute|commit|flush|Exec|Query|QueryRow|BeginFunc|Do|Post)\(|\burlopen\(/;
const FUNCTION =
  /^(?:Function(?:Declaration|Expression|Definition|Decl|Literal)|ArrowFunction|MethodDecl(?:aration)?|Property)$/;
const DEFINITIONS = ["VariableDefinition", "DefName"];
const EXIT = /\b(?:return|throw|raise|continue)\b/;
const GO_ERROR = /^err != nil$/;

/**
 * Makes the code ignore a step's result, such as its row count. A condition that exits early becomes always false. Any
 * other condition becomes always true.
 */
export const withoutCheck: Operator = (source) =>
  testsAfterSteps(source).flatMap(({ test, body }): Change[] => {
    const text = textOf(source, test);
    if (GO_ERROR.test(text)) return [];
    const [never, always] = source.language === "python" ? ["and False", "or True"] : ["&& false", "|| true"];
    const ignored = `((${text}) ${EXIT.test(textOf(source, body)) ? never : always})`;
    return [{ does: `ignores the check ${quoted(source, test)}`, edits: [replaced(test, ignored)] }];
  });

export const withSwallowedError: Operator = (source) => {
  if (source.language === "go") return swallowedInGo(source);
  const plain = statementsOf(source).filter((one) => one.name === "ExpressionStatement" && isStep(source, one));
  return plain.map((step) => {
    const [text, indent] = [textOf(source, step), indentAt(source, step.from)];
    const caught =
      source.language === "python" ? `try: ${text}\n${indent}except Exception: pass` : `try { ${text} } catch {}`;
    return { does: `swallows an error of ${quoted(source, step)}`, edits: [replaced(step, caught)] };
  });
};

/** Moves a step before the previous step of its block and any checks between them, unless it needs their results. */
export const withSwappedSteps: Operator = (source) =>
  statementsOf(source).flatMap((step): Change[] => {
    if (
      !step.parent ||
      !/^(Block|Body)$/.test(step.parent.name) ||
      !isStep(source, step) ||
      step.name === "ReturnStatement"
    )
      return [];
    const before = childrenOf(step.parent).findLast((one) => one.to <= step.from && isStep(source, one));
    if (before === undefined) return [];
    const needed = nodesIn(source, step).map((one) => textOf(source, one));
    if (namesDefinedIn(source, { from: before.from, to: step.from }).some((name) => needed.includes(name))) return [];
    return [movedBefore(source, step, before)];
  });

/** Swaps two consecutive checks, such as the key check and the balance check. */
export const withSwappedChecks: Operator = (source) => {
  const checks = testsAfterSteps(source).flatMap(({ statement }) => (isStep(source, statement) ? [] : statement));
  return checks.flatMap((check): Change[] => {
    const before = checks.find(({ from }) => from === check.prevSibling?.from);
    return before ? [movedBefore(source, check, before)] : [];
  });
};

/** Makes one statement use the pool instead of its transaction's connection. */
export const outsideTransaction: Operator = (source) =>
  statementsOf(source).flatMap((statement) => {
    const hasBlock =
      statement.name !== "IfStatement" && nodesIn(source, statement).some(({ name }) => name === "Block");
    if (source.language === "python" || hasBlock || !seesPool(source, statement)) return [];
    const own = statement.name === "IfStatement" ? (childrenOf(statement)[0] ?? statement) : statement;
    const users = matchesIn(
      source,
      own,
      /\b(?:tx|db|client)(?=\.(?:query|Exec|QueryRow)\((?!["'](?:begin|commit|rollback)))|(?<=await \w+\()(?:tx|db)(?=,)/gi,
    );
    return users.map(
      (user): Change => ({
        does: `runs ${quoted(source, own)} outside its transaction`,
        edits: [replaced(user, "pool")],
      }),
    );
  });

function seesPool(source: Source, statement: SyntaxNode): boolean {
  const pools = source.nodes.filter((one) => DEFINITIONS.includes(one.name) && textOf(source, one) === "pool");
  return pools.map(functionOf).some((scope) => !scope || (scope.from <= statement.from && statement.to <= scope.to));
}

function swallowedInGo(source: Source): readonly Change[] {
  return testsAfterSteps(source).flatMap(({ statement, test }): Change[] => {
    const step = isStep(source, statement) ? statement : statement.prevSibling;
    if (!GO_ERROR.test(textOf(source, test)) || !step || !isStep(source, step)) return [];
    return [{ does: `swallows an error of ${quoted(source, step)}`, edits: [replaced(test, "err != nil && false")] }];
  });
}

function testsAfterSteps(source: Source) {
  return statementsOf(source).flatMap((statement) => {
    if (statement.name !== "IfStatement") return [];
    const parts = childrenOf(statement);
    const at = source.language === "go" ? parts.findIndex(({ name }) => name === "Block") - 1 : 0;
    const [test, body] = parts.slice(at);
    const from = functionOf(statement)?.from ?? 0;
    return test && body && isStep(source, { from, to: test.to }) ? [{ statement, test, body }] : [];
  });
}

/** Returns the statements inside functions. The startup code of a service is not mutated. */
function statementsOf(source: Source): readonly SyntaxNode[] {
  return source.nodes.filter((node) => {
    const isInTest = node.parent?.name === "IfStatement" && source.language === "go";
    const owner = node.type.is("Statement") && node.name !== "Block" && !isInTest && functionOf(node);
    return owner && !/^(?:async )?(?:func|def|function) (?:main|serve|start)\(/.test(textOf(source, owner));
  });
}

function functionOf(node: SyntaxNode): SyntaxNode | undefined {
  return ancestorsOf(node).find(({ name }) => FUNCTION.test(name));
}

function isStep(source: Source, range: Range): boolean {
  return STEP.test(textOf(source, range));
}

function namesDefinedIn(source: Source, range: Range): readonly string[] {
  const targets = nodesIn(source, range).flatMap((node): readonly Range[] => {
    if (node.name === "AssignStatement") return [{ from: node.from, to: node.getChild("AssignOp")?.from ?? node.from }];
    const isFilled = node.name === "VariableName" && source.text[node.from - 1] === "&";
    return isFilled || DEFINITIONS.includes(node.name) ? [node] : [];
  });
  return targets
    .flatMap((one) => textOf(source, one).match(/\w+/g) ?? [])
    .filter((name) => !["_", "err"].includes(name));
}

function movedBefore(source: Source, step: Range, before: Range): Change {
  const text = textOf(source, step).trimEnd();
  const moved = { from: before.from, to: before.from, text: `${text}\n${indentAt(source, before.from)}` };
  const removed = { from: step.from, to: step.from + text.length, text: "" };
  return { does: `moves ${quoted(source, step)} before ${quoted(source, before)}`, edits: [removed, moved] };
}
