/**
 * Recognises new lines that only register a new route, such as `app.use("/gifts", gifts)`. Such lines do not affect
 * existing routes. The requests to the new route are still selected, because they run new code.
 */
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { isClass, type Piece, piecesIn, piecesRunWith } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";
import { mayHandleErrors } from "./roles.ts";

/**
 * Whether a new statement only configures a new router, or only registers new routes or classes. An example is
 * `app.use("/gifts", gifts)` with a new router `gifts`. Such a statement cannot affect existing routes.
 */
export function onlyAddsNewCode(piece: Piece, evidence: Evidence): boolean {
  const { code, references } = evidence;
  const parts = piecesRunWith(piece);
  if (!code.isNew(piece) || parts.slice(1).some(({ kind }) => kind === "statement")) return false;
  const called = parts.flatMap(({ calls }) => calls.map(([name = ""]) => name));
  const meaningsOf = (name: string): readonly Piece[] => references.meaningsOf(name, piece);
  const [receiver] = meaningsOf(called[0] ?? "");
  const isNewRouter =
    receiver?.kind === "definition" &&
    !receiver.defines &&
    code.isNew(receiver) &&
    references.usersOf(receiver).some(declaredRoutesOf);
  if (isNewRouter) return true;
  const isAddition = (one: Piece): boolean => isNewClass(one, evidence) || hasOnlyNewRoutes(one, evidence);
  const given = parts
    .flatMap(({ uses }) => uses.map(([name = ""]) => name))
    .filter((name) => name !== called[0] && !["require", "include"].includes(name));
  const loaded = parts
    .flatMap((one) => [
      ...code.importsOf(one).files,
      ...one.strings.flatMap((text) => (text.includes(".") ? code.filesOfModule(text, one.file) : [])),
    ])
    .map(code.treeOf);
  const passed = [...given.map(meaningsOf), ...loaded.map((one) => [one])].map(
    (all) => all.length > 0 && all.every(isAddition),
  );
  if (piecesIn(piece).some(({ kind }) => kind === "function")) return false;
  // A call such as `addGifts(app)` runs a new function that declares routes. The call itself selects no route, because
  // each statement in that function is analysed as a separate edit.
  if (receiver?.defines === "function" && hasOnlyNewRoutes(receiver, evidence)) return true;
  return passed.includes(true) && (!passed.includes(false) || hasNewPrefix(piece, evidence));
}

function isNewClass(piece: Piece, { code }: Evidence): boolean {
  // Accept only a class that extends no other class. A subclass may inherit methods from a library, and coverage does
  // not show which requests run library code.
  return (
    piece.defines === "class" &&
    code.isNew(piece) &&
    !piecesIn(piece).some((one) => (isClass(one) || one.kind === "member") && mayHandleErrors(one))
  );
}

function hasOnlyNewRoutes(piece: Piece, { code, references }: Evidence): boolean {
  const tree = code.treeOf(piece.file);
  const isValue = piece.kind === "definition" && !piece.defines;
  const isNewFile = tree.children.every((one) => code.isNew(one));
  const near =
    isValue && piece.names.includes("default") && isNewFile
      ? piecesIn(tree)
      : [...piecesIn(piece), ...(isValue ? references.usersOf(piece) : [])];
  return (piece.kind === "file" ? isNewFile : code.isNew(piece)) && near.some(declaredRoutesOf);
}

/** Whether middleware is mounted under a new path prefix. It then affects only requests with that prefix. */
function hasNewPrefix({ strings, file }: Piece, { requests, runs, code }: Evidence): boolean {
  const prefix = strings.find((text) => /^\/[\w/-]+$/.test(text));
  if (prefix === undefined || code.changes.oldTextOf(file)?.includes(prefix)) return false;
  const added = code.changes.changed
    .filter((one) => runs.loadedFiles.has(one))
    .flatMap((one) => code.piecesOf(one))
    .filter((one) => one.kind === "function" && code.isNew(one));
  const ofNewCode = added.flatMap((one) => runs.requestsOf(one));
  return requests.every((one) => !one.path.includes(prefix) || ofNewCode.includes(one));
}
