/** With `--since`, keeps a run from passing if it has new code that may write, and that no play ran. */
import type { RunHistory } from "../model/run/history.ts";
import { joinedSelection } from "../model/target/selection.ts";
import type { UnrunWrite } from "../model/target/unrun-write.ts";

/** Lists the unrun writes to ask about. A single shard lists none, because another shard may run them. */
export function askedWrites({ selections = [], run, routeList }: RunHistory): readonly UnrunWrite[] {
  if (run?.shard) return [];
  const { unrunWrites = [] } = joinedSelection(selections.map(({ selection }) => selection)) ?? {};
  // Skip the code of a route that is new, which has its own question, or that is answered as `untested`.
  const isCovered = (route: string): boolean =>
    routeList?.unreached.some((one) => one.route === route && (one.isNew || one.isMarked)) === true;
  return unrunWrites.filter(({ isAccepted, routes }) => !isAccepted && !routes?.every(isCovered));
}

export function unrunWriteReasons(history: RunHistory): readonly string[] {
  const places = askedWrites(history).map(({ file, line }) => `${file}:${line}`);
  return places.length === 0
    ? []
    : [
        `the new code at ${places.join(", ")} never ran: let the test reach it, or accept it with the line of its question`,
      ];
}
