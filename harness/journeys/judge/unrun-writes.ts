/** With `--since`, keeps a run from passing if the service has new code that may write data, and that never ran. */
import type { RunHistory } from "../../model/run/history.ts";
import { joinedSelection } from "../../model/target/selection.ts";
import type { UnrunWrite } from "../../model/target/unrun-write.ts";

/**
 * Lists the new code blocks that the report must ask the user about, because they may write data and never ran. For a
 * single shard the list is empty, because another shard may have run those blocks.
 */
export function askedWrites({ selections = [], run, routeList }: RunHistory): readonly UnrunWrite[] {
  if (run?.shard) return [];
  const { unrunWrites = [] } = joinedSelection(selections.map(({ selection }) => selection)) ?? {};
  // Do not ask about a code block if all routes that lead to it are new or marked `untested`. The report already asks
  // about each new route.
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
