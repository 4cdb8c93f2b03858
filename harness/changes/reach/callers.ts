/** A function that one route ran may be on the error path or the replay path of another. This file finds those calls. */
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { ownerOf, type Piece, piecesAround, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";
import { isCalledImplicitly } from "./roles.ts";

/** The pieces that call a function, or that pass it on. */
export function callersOf({ parent }: Piece, { references }: Evidence): readonly Piece[] {
  if (parent?.kind === "definition") return references.usersOf(parent);
  if (parent?.kind !== "member") return parent ? [parent] : [];
  const owner = isCalledImplicitly(parent) ? ownerOf(parent) : undefined;
  return [parent, ...references.usersOfMember(parent, "near"), ...(owner ? references.usersOf(owner) : [])];
}

/** The calls further up that may lead to a function, although the recording does not show it: `catch { undo() }`. */
export function untakenCallsAbove(ran: Piece, evidence: Evidence): readonly Piece[] {
  const { runs } = evidence;
  const own = runs.requestsOf(ran);
  const [stack, untaken] = [new Set([ran]), new Set<Piece>()];
  for (const called of stack) {
    // Many classes have a method of one name, so only a unique name shows the way.
    const isCertain =
      called.parent?.kind !== "member" || runs.named(called.parent.names[0] ?? "").every((one) => one === called);
    for (const call of callersOf(called, evidence)) {
      const caller = scopeOf(call);
      const requests = runs.requestsOf(caller);
      const isOnStack = requests.some((one) => own.includes(one));
      const hasRun = caller.kind === "file" || runs.windowsOf(caller).size > 0;
      if (isOnStack || (!hasRun && isCertain && (caller.parent?.kind !== "member" || caller.file === called.file)))
        stack.add(caller);
      const mayLead = requests.length > 0 || (hasRun && call.kind === "statement" && !declaredRoutesOf(call));
      if (called !== ran && mayLead && (isOnErrorPath(call) || (isCertain && !isOnStack))) untaken.add(call);
    }
  }
  return [...untaken];
}

/**
 * Whether the route decides if this call happens, as in a router that is written by hand. The other routes that run
 * the caller then cannot reach the function.
 */
export function isDispatch(
  call: Piece,
  called: Piece,
  callers: readonly Piece[],
  { runs, requests }: Evidence,
): boolean {
  const [caller, own] = [scopeOf(call), runs.requestsOf(called)];
  const ofCaller = runs.requestsOf(caller);
  const ofOthers = callers
    .map(scopeOf)
    .filter((one) => one !== caller)
    .flatMap((one) => runs.requestsOf(one));
  const seen = own.filter((one) => ofCaller.includes(one) && !ofOthers.includes(one));
  const isAlways = seen.some(({ route }) => requests.every((one) => one.route !== route || own.includes(one)));
  // A function that only the first call ran may fill a cache, or open a pool, for all later calls.
  const isLazy = own.length === 1 && own[0] === ofCaller[0] && !runs.ranIn(caller, "start");
  return (
    isAlways &&
    !isLazy &&
    !isOnErrorPath(call) &&
    ofCaller.some((one) => !own.includes(one)) &&
    mayRoute(
      caller,
      seen.map(({ route }) => route),
    )
  );
}

/** A router names a word of the route that it chooses. */
function mayRoute(caller: Piece, routes: readonly string[]): boolean {
  const code = piecesRunWith(caller)
    .map((one) => one.code)
    .join()
    .toLowerCase();
  return routes.some((route) =>
    route
      .toLowerCase()
      .match(/(?<![:\w])\w+/g)
      ?.some((word) => new RegExp(`(?<!name:)["/]${word}\\b`).test(code)),
  );
}

/** Whether the recording shows that this call reaches another function with the same name. */
export function callsNamesake(call: Piece, member: Piece, { runs }: Evidence): boolean {
  const caller = scopeOf(call);
  const ofCaller = runs.requestsOf(caller);
  const isBeside = (one: Piece): boolean => runs.requestsOf(one).some((request) => ofCaller.includes(request));
  const beside = runs.named(member.names[0] ?? "").filter((one) => one !== caller && isBeside(one));
  return beside.length > 0 && beside.every(({ parent }) => parent !== member) && !isOnErrorPath(call);
}

export function isOnErrorPath(call: Piece): boolean {
  return piecesAround(call).some(
    ({ handlesErrors, calls }) => handlesErrors || calls.some((chain) => chain.at(-1) === "catch"),
  );
}
