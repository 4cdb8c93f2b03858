/** New code that may write, and that no play ran, keeps a run with `--since` from passing. */
import type { RunHistory } from "../model/run/history.ts";
import { joinedSelection } from "../model/target/selection.ts";
import type { UnrunWrite } from "../model/target/unrun-write.ts";

/** One shard asks nothing, because a trial of another shard may run the block. */
export function askedWrites({ selections = [], run, routeList }: RunHistory): readonly UnrunWrite[] {
  if (run?.shard) return [];
  const { unrunWrites = [] } = joinedSelection(selections.map(({ selection }) => selection)) ?? {};
  // A new route has a question of its own, and the answer `untested` covers its code.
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
