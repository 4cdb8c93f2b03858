/** Recognises code that a framework calls or reads, although no code of the project refers to it. */
import { isPython } from "../syntax/languages.ts";
import { type Chain, isClass, ownerOf, type Piece, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import { tablesOfModel } from "./tables.ts";

const ERROR_WORD = /error|exception|catch|fail|teardown|rollback/i;
/** Decorators that do not register a function with a framework. Only the project's code calls such a function. */
const PLAIN_DECORATOR =
  /^((static|class|abstract)method|(cached_|hybrid_)?property|setter|(async)?contextmanager|(lru_)?cache|wraps|over(load|ride)|atomic|Transactional)$/;
const LOGGER = /^(console|print|log|logger|logging)$/;

export function mayHandleErrors({ names, decorators, calls, children }: Piece): boolean {
  // A function with four parameters may be an error handler, because that is how Express recognises one.
  if (children.some((one) => one.kind === "function" && one.names.length === 4 && /^_?e/.test(one.names[0] ?? "")))
    return true;
  return [...names, ...decorators, ...calls.map((chain) => chain.at(-1) ?? "")].some((word) => ERROR_WORD.test(word));
}

/** Whether a decorator may register this function with a framework, as a task, a listener, or an error handler. */
export function isRegistered({ defines, decorators }: Piece): boolean {
  return defines === "function" && decorators.some((one) => !PLAIN_DECORATOR.test(one));
}

/**
 * Whether a class member may be used although no code names it. For example, `new` calls the constructor, and a
 * framework reads the `status` of an error class.
 */
export function isCalledImplicitly(member: Piece): boolean {
  const owner = ownerOf(member);
  const isOfError =
    owner?.defines === "subclass" &&
    [...owner.names, ...owner.uses.flat()].some((one) => /(Error|Exception)$/.test(one));
  return isOfError || /^(constructor|toJSON|toString|valueOf|__\w+__)$/.test(member.names[0] ?? "");
}

/** Whether the code is a top-level value in a settings file. Django, Celery, and Gunicorn read such values by name. */
export function isSetting(piece: Piece): boolean {
  const isInSettings = /(^|\/)(\w*settings\w*(\/\w+)?|[\w.]*conf|celeryconfig)\.py$/.test(piece.file);
  const isHandler = isPython(piece.file) && /^handler\d{3}$/.test(piece.names[0] ?? "");
  return (isInSettings || isHandler) && !isClass(piece) && scopeOf(piece).kind === "file";
}

export function onlyLogs(piece: Piece): boolean {
  const calls = piecesRunWith(piece).flatMap((one) => one.calls);
  const isPlainCall = /^ExpressionStatement\(( expression:)?CallExpression/.test(piece.code);
  return isPlainCall && calls.every(isLogger);
}

export function isLogger(callee: Chain): boolean {
  return LOGGER.test(callee.at(-2) ?? callee[0] ?? "");
}

/** The tables that a definition describes, if it is a model of an ORM. */
export function tablesDefinedBy(piece: Piece, tables: readonly string[]): readonly string[] {
  if (piece.kind !== "definition" || piece.defines === "function") return [];
  const parts = piecesRunWith(piece);
  const isColumn = (chain: readonly string[]): boolean =>
    /[cC]olumn$|(^t|T)able$|^define$/.test(chain.at(-1) ?? "") || chain[0] === "models";
  if (!parts.some(({ calls }) => calls.some(isColumn)) && !/ table = True/.test(piece.code)) return [];
  const given = parts
    .filter((one) => one === piece || /^(__tablename__|db_table|tableName)$/.test(one.names[0] ?? ""))
    .flatMap(({ strings }) => strings.slice(0, 1));
  return [...given, ...piece.names].flatMap((name) => tablesOfModel(name.replace(/(Entity|Model)$/, ""), tables));
}
