/**
 * Part of the search for routes that an edit affects. From a changed import, definition, or class member, it continues
 * to the code that uses that name.
 */

import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { isPython } from "../syntax/languages.ts";
import { functionsIn, isClass, isRemoved, ownerOf, type Piece, piecesAround, piecesIn } from "../syntax/piece.ts";
import { callsNamesake } from "./callers.ts";
import { followListener } from "./listeners.ts";
import { isUsedElsewhere } from "./outside-use.ts";
import { isCalledImplicitly, isRegistered, mayHandleErrors, tablesDefinedBy } from "./roles.ts";
import type { Search, Trail } from "./search.ts";
import { followTables } from "./table-users.ts";
import { requestsUsing } from "./tables.ts";

const UNKNOWN_USE = "may be used by a framework";

export function followImport(piece: Piece, { step }: Trail, search: Search): void {
  const { code, references } = search.evidence;
  const users = piece.names.includes("*") ? [] : references.usersOf(piece);
  for (const one of users) search.follow(one, { step: afterUse(step) });
  if (step === "further") return;
  const [name] = piece.names;
  const trees = code.importsOf(piece).files.map(code.treeOf);
  // If the imported file is entirely new, stop here, because each of its statements is analysed as a separate edit.
  if (trees.length > 0 && trees.every(({ children }) => children.every((one) => code.isNew(one)))) return;
  const wasUsed = piecesIn(code.oldTreeOf(piece.file)).some(({ uses }) => uses.some(([root]) => root === name));
  const hasEffects = trees.some(({ children }) =>
    children.some((one) => one.kind === "statement" || isRegistered(one)),
  );
  if (
    name === undefined ||
    name === "*" ||
    (users.length === 0 && !wasUsed && hasEffects && code.importsOf(piece).name === "*")
  )
    search.addAll(piece, "loads a whole module");
}

export function followDefinition(piece: Piece, { step, member }: Trail, search: Search): void {
  const { evidence } = search;
  const tables = tablesDefinedBy(piece, evidence.tables);
  const users = evidence.references.usersOf(piece, member);
  if (member === undefined) search.followFunctionsIn(piece, { step: isClass(piece) ? "further" : step });
  if (step === "further") search.add(requestsUsing(tables, evidence));
  else followTables(tables, search);
  if (tables.length > 0) return;
  const isSeen = isClass(piece) && functionsIn(piece).some((one) => evidence.runs.requestsOf(one).length > 0);
  for (const one of users) search.follow(one, { step: isSeen ? "further" : afterUse(step) });
  if (declaredRoutesOf(piece)) return;
  if (isRegistered(piece)) followListener(piece, search);
  if (piece.decorators.length > 0 && mayHandleErrors(piece)) search.addAll(piece, "may handle the errors of any route");
  else if (step !== "further" && !isSeen && isUsedElsewhere(piece, users, step === "edit", evidence))
    search.addAll(piece, UNKNOWN_USE);
}

export function followMember(piece: Piece, { step }: Trail, search: Search): void {
  const owner = ownerOf(piece);
  search.followFunctionsIn(piece, { step });
  if (declaredRoutesOf(piece) || owner === undefined) return;
  if (isRegistered(piece)) followListener(piece, search);
  if (piece.defines === "function") followMethod(piece, owner, step, search);
  else if (isClass(owner)) followField(piece, owner, step, search);
  else search.follow(owner, { step, member: owner.calls.length === 0 ? piece.names[0] : undefined });
}

function followField(field: Piece, owner: Piece, step: Trail["step"], search: Search): void {
  const { evidence } = search;
  if (isOnlyAdded(field, owner, search)) return;
  if (!isInModel(owner, search)) {
    const users = evidence.code.isNew(field) ? [] : evidence.references.usersOfMember(field, "near");
    for (const one of users) search.follow(one, { step: afterUse(step) });
  } else if (step === "further") return;
  search.follow(owner, { step });
}

function followMethod(method: Piece, owner: Piece, step: Trail["step"], search: Search): void {
  const { evidence } = search;
  const [name = ""] = method.names;
  const isImplicit = isCalledImplicitly(method);
  const users = isImplicit ? [] : evidence.references.usersOfMember(method, step === "edit" ? "anywhere" : "near");
  for (const one of isOnlyAdded(method, owner, search) ? [] : users)
    if (!callsNamesake(one, method, evidence)) search.follow(one, { step: afterUse(step) });
  // After an overriding method is removed, the subclass runs the inherited method. So check who uses the subclass.
  if (isRemoved(method) && owner.defines === "subclass" && evidence.runs.named(name).length > 0)
    search.follow(owner, { step: "further" });
  if (isImplicit) search.follow(owner, { step });
  const hasRun = functionsIn(method).some((one) => evidence.runs.requestsOf(one).length > 0);
  if (isImplicit || hasRun) return;
  const isHook = users.length === 0 || isRegistered(method) || name === "catch";
  const member = isClass(owner) ? undefined : name;
  if (isHook && mayHandleErrors(method)) search.follow(owner, { step: "user", member });
  if (!isHook || step === "further" || isOnlyAdded(method, owner, search)) return;
  // NestJS may run a decorated method of a decorated class as a timer or an event listener. We cannot tell which routes
  // that affects, so select all routes.
  if (isRegistered(method) && owner.decorators.length > 0 && !isInModel(owner, search))
    search.addAll(method, UNKNOWN_USE);
  if (step === "edit" || owner.defines !== "class") search.follow(owner, { step, member });
}

/**
 * Whether a class member is new and overrides nothing, so that it cannot affect existing code. Any code that calls the
 * member must have changed too, and is analysed as a separate edit.
 */
function isOnlyAdded(member: Piece, owner: Piece, { evidence }: Search): boolean {
  const isPlain = owner.defines === "class" && owner.kind === "definition" && !isRegistered(member);
  const isAtStart = functionsIn(member).some((one) => evidence.runs.ranIn(one, "start"));
  return (
    isPlain &&
    !isAtStart &&
    (member.defines !== undefined || member.decorators.length === 0) &&
    evidence.code.isNew(member) &&
    !evidence.references.usersOf(owner).some(hasSeveralParents)
  );
}

function hasSeveralParents({ file, defines, uses, names }: Piece): boolean {
  return isPython(file) && defines === "subclass" && uses.filter(([root]) => root !== names[0]).length > 1;
}

function isInModel(piece: Piece, { evidence }: Search): boolean {
  return piecesAround(piece).some((one) => tablesDefinedBy(one, evidence.tables).length > 0);
}

function afterUse(step: Trail["step"]): Trail["step"] {
  return step === "edit" ? "user" : step;
}
