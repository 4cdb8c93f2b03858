/** Finds the recorded requests to the routes that a piece of code declares. */
import type { CoveredRequest } from "../../model/target/selection.ts";
import { type DeclaredRoutes, endsPath, hasWord } from "../syntax/declared-routes.ts";
import { functionsIn, isRemoved, type Piece, piecesRunWith } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";

export function declaredRequests(
  piece: Piece,
  declared: DeclaredRoutes,
  { runs, requests }: Evidence,
): readonly CoveredRequest[] {
  const own = functionsIn(piece).flatMap((one) => runs.requestsOf(one));
  // For a handler with a decorator such as `@router.post("/pay")`, return the requests that ran the handler. Matching
  // by path would be less exact, because another router may declare the same path.
  if (piece.decorators.length > 0 && !isRemoved(piece)) return own;
  const matching = matchingRequests(declared, requests);
  if (declared.paths.length > 1) return [...own, ...matching];
  if (own.length > 0) return own;
  if (isRemoved(piece) || declared.paths.some(hasWord)) return matching;
  // Here the path has only parameters, as in `/:id`, so it would also match requests to other routes. Prefer the
  // requests that ran the route's handler.
  if (piece.children.at(-1)?.kind === "function") return [];
  const handler =
    piecesRunWith(piece)
      .flatMap(({ uses }) => uses)
      .at(-1)
      ?.at(-1) ?? "";
  const handled = runs
    .named(handler)
    .flatMap((one) => runs.requestsOf(one))
    .filter((one) => matching.includes(one));
  return handled.length > 0 ? handled : matching;
}

export function matchingRequests(
  { methods, paths }: DeclaredRoutes,
  requests: readonly CoveredRequest[],
): readonly CoveredRequest[] {
  return requests.filter(
    ({ method, path }) =>
      (methods.length === 0 || methods.includes(method)) && paths.some((one) => endsPath(one, path)),
  );
}
