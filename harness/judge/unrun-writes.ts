/** With `--since`, keeps a run from passing if the service has new code that may write data, and that never ran. */
import type { RunHistory } from "../model/run/history.ts";
import { joinedSelection } from "../model/target/selection.ts";
import type { UnrunWrite } from "../model/target/unrun-write.ts";

/**
 * Lists the new code blocks that may write, never ran, and need a question to the user. The history of a single shard
 * gives an empty list, because another shard may have run those blocks.
 */
export function askedWrites({ selections = [], run, routeList }: RunHistory): readonly UnrunWrite[] {
  if (run?.shard) return [];
  const { unrunWrites = [] } = joinedSelection(selections.map(({ selection }) => selection)) ?? {};
  // Skip a block if each route that leads to it is either new, and so has its own question, or marked `untested`.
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
