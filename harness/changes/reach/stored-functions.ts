/** Finds the code that may call a function through a constant, such as `audit` in `HOOKS = { failed: audit }`. */
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { isClass, type Piece, piecesAround, scopeOf } from "../syntax/piece.ts";
import { isOnErrorPath } from "./callers.ts";
import { followListener, piecesNaming } from "./listeners.ts";
import { mayHandleErrors } from "./roles.ts";
import type { Search } from "./search.ts";

export function followStored(entry: Piece, ran: Piece, isCalledByName: boolean, search: Search): void {
  const { runs, references } = search.evidence;
  const around = piecesAround(entry);
  const inner = around.slice(0, around.findIndex(({ kind }) => !/^(member|item|list)$/.test(kind)) + 1);
  const holder = inner.at(-1);
  if (holder === undefined || inner.some(declaredRoutesOf) || inner.slice(1).some(isClass)) return;
  if (holder !== entry && !entry.defines && mayHandleErrors(holder))
    search.addAll(holder, "may handle the errors of any route");
  if (holder !== entry) followListener(holder, search);
  if (holder.kind !== "definition") return;
  const member = holder.calls.length === 0 ? inner.at(-3)?.names[0] : undefined;
  const own = runs.requestsOf(ran);
  const mayRead = ({ uses }: Piece): boolean =>
    member === undefined || uses.some((chain) => chain.includes(member) || holder.names.includes(chain.at(-1) ?? ""));
  for (const user of references.usersOf(holder, member).filter(mayRead)) {
    const ofUser = runs.requestsOf(scopeOf(user));
    // Detect a router that picks one handler from an object, as in `HANDLERS[name]`. Every route runs that router, so
    // searching from there would select all routes. Instead, search from the code that mentions the handler's key.
    const picks =
      holder !== entry && !isCalledByName && !isOnErrorPath(user) && own.every((one) => ofUser.includes(one));
    const keyed = picks && member ? piecesNaming(member, entry, search.evidence) : [];
    for (const one of picks ? keyed.filter((other) => scopeOf(other) !== scopeOf(user)) : [user])
      search.follow(one, { step: "further" });
  }
}
