/**
 * Earlier releases of `init` wrote a shell pipeline that lists a folder of migrations, and drops each name that looks
 * like an undo file. The command still runs as it is. This finds the files that it applies.
 */
import { orElse } from "../../core/or-else.ts";

const FILTERED_LIST = /\bls (\S+) \| grep -Eiv '([^']+)'(?: \| grep -Fxv((?: -e \S+)+))?/g;

/** Returns the files of each such pipeline, and the commands without the pipelines. `find` expands a pattern. */
export function withoutFilteredLists(commands: string, find: (pattern: string) => readonly string[]) {
  const listed = [...commands.matchAll(FILTERED_LIST)].flatMap(([, pattern = "", filter = "", names = ""]) => {
    const dropped = names.split(" -e ").slice(1).flatMap(find);
    const isFiltered = (path: string) => orElse(() => new RegExp(filter, "i").test(path), false);
    return find(pattern).filter((path) => !isFiltered(path) && !dropped.includes(path));
  });
  return { listed, rest: commands.replaceAll(FILTERED_LIST, "") };
}
