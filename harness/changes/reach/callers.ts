/**
 * Finds calls of a function that did not happen while the test was recorded. For example, another route may call the
 * function only after an error, or only for a repeated request.
 */
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { ownerOf, type Piece, piecesAround, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";
import { isCalledImplicitly } from "./roles.ts";

/** Lists the pieces of code that call a function, or that pass it as a value. */
export function callersOf({ parent }: Piece, { references }: Evidence): readonly Piece[] {
  if (parent?.kind === "definition") return references.usersOf(parent);
  if (parent?.kind !== "member") return parent ? [parent] : [];
  const owner = isCalledImplicitly(parent) ? ownerOf(parent) : undefined;
  return [parent, ...references.usersOfMember(parent, "near"), ...(owner ? references.usersOf(owner) : [])];
}

/**
 * Finds calls that lead indirectly to the function `ran`, but that the test may not have executed. For example,
 * `refund` has changed, `undo` calls `refund`, and a route has `catch { undo() }`. The result includes that call of
 * `undo`, because the change affects that route even if the test never caused the error.
 */
export function untakenCallsAbove(ran: Piece, evidence: Evidence): readonly Piece[] {
  const { runs } = evidence;
  const own = runs.requestsOf(ran);
  const [stack, untaken] = [new Set([ran]), new Set<Piece>()];
  for (const called of stack) {
    // We match calls of methods by name only, and many classes can have a method of the same name. So a match is
    // certain only if no other function with that name ran.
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
 * Whether a call happens only for certain routes, as in a hand-written router with `if (path === "/pay") pay()`.
 * All routes run the router, but a change of `pay` affects only one of them.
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
  // A function that ran only in the first request through `caller` may be lazy initialisation, such as creating a
  // connection pool. All routes depend on such a function, so do not treat the call as specific to one route.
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

/** Whether `caller` may be a router: its code contains a word from one of `routes`, such as `"/pay"`. */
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

/**
 * Two classes may have a method of the same name. Returns true if the recorded coverage shows that `call` runs another
 * function of that name, and not the method `member`.
 */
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
