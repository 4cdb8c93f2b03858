/** Recognises code that a framework calls or reads, although no code of the project refers to it. */
import { type Chain, nodesAround, nodesRunWith, type SyntaxNode } from "../syntax/syntax-node.ts";
import { tablesOfModel } from "./tables.ts";

const ERROR_WORD = /error|exception|catch|teardown|rollback/i;
/** Decorators that do not register a function with a framework. Only the project's code calls such a function. */
const PLAIN_DECORATOR =
  /^((static|class|abstract)method|(cached_|hybrid_)?property|setter|(async)?contextmanager|(lru_)?cache|wraps|over(load|ride)|atomic|Transactional)$/;
const LOGGER = /^(console|print|log|logger|logging)$/;

/** Whether a decorator may register this function with a framework, as a task, a listener, or an error handler. */
export function isRegistered({ defines, decorators }: SyntaxNode): boolean {
  return defines === "function" && decorators.some((one) => !PLAIN_DECORATOR.test(one));
}

/** Whether a function is named or registered like an error handler. In Express, such a handler has four parameters. */
export function mayHandleErrors({ names: parameters, parent }: SyntaxNode): boolean {
  const { names = [], decorators = [], calls = [] } = parent ?? {};
  const words = [...names, ...decorators, ...calls.flatMap((chain) => (chain[0] === "" ? [] : chain.slice(-1)))];
  return words.some((word) => ERROR_WORD.test(word)) || (parameters.length === 4 && /^_?e/.test(parameters[0] ?? ""));
}

export function isOnErrorPath(node: SyntaxNode): boolean {
  return nodesAround(node).some(
    ({ handlesErrors, calls }) => handlesErrors || calls.some((chain) => chain.at(-1) === "catch"),
  );
}

export function onlyLogs(node: SyntaxNode): boolean {
  const calls = nodesRunWith(node).flatMap((one) => one.calls);
  const isPlainCall = /^ExpressionStatement\(( expression:)?CallExpression/.test(node.code);
  return isPlainCall && calls.every(isLogger);
}

export function isLogger(callee: Chain): boolean {
  return LOGGER.test(callee.at(-2) ?? callee[0] ?? "");
}

/** The tables that a definition describes, if it is a model of an ORM. */
export function tablesDefinedBy(node: SyntaxNode, tables: readonly string[]): readonly string[] {
  if (node.kind !== "definition" || node.defines === "function") return [];
  const parts = nodesRunWith(node);
  const isColumn = (chain: readonly string[]): boolean =>
    /[cC]olumn$|(^t|T)able$|^define$/.test(chain.at(-1) ?? "") || chain[0] === "models";
  if (!parts.some(({ calls }) => calls.some(isColumn)) && !/ table = True/.test(node.code)) return [];
  const given = parts
    .filter((one) => one === node || /^(__tablename__|db_table|tableName)$/.test(one.names[0] ?? ""))
    .flatMap(({ strings }) => strings.slice(0, 1));
  return [...given, ...node.names].flatMap((name) => tablesOfModel(name.replace(/(Entity|Model)$/, ""), tables));
}
