/** Finds the request of the test that came nearest to a block. */
import { callersOf } from "../reach/callers.ts";
import type { Evidence } from "../reach/evidence.ts";
import { functionsIn, type Piece, piecesAround } from "../syntax/piece.ts";

/** That is a request that ran its function, or else a caller, or else the nearest function of its file. */
export function nearestRequestOf(piece: Piece, evidence: Evidence): string | undefined {
  const { runs, code } = evidence;
  const around = (one: Piece): readonly Piece[] => piecesAround(one).filter(({ kind }) => kind === "function");
  const routeOf = (ran: Piece): string | undefined => {
    const requests = runs.requestsOf(ran);
    return (requests.find(({ writes }) => writes.length > 0) ?? requests[0])?.route;
  };
  const above = new Set(around(piece));
  for (const one of above) {
    const route = routeOf(one);
    if (route !== undefined) return route;
    if (runs.windowsOf(one).size === 0)
      for (const caller of callersOf(one, evidence).flatMap(around)) above.add(caller);
  }
  const distanceOf = ({ line }: Piece): number => Math.abs(line - piece.line);
  const neighbours = functionsIn(code.treeOf(piece.file)).toSorted((a, b) => distanceOf(a) - distanceOf(b));
  return neighbours.map(routeOf).find(Boolean);
}
