/** Tells the user how to judge the recorded histories, if a command must exit before it has written its reports. */

import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import { ownCommand } from "../api/own-command.ts";
import { shownPath } from "../api/reports/shown-path.ts";
import { escaped } from "../core/escaped.ts";
import { orElse } from "../core/or-else.ts";
import { shellWord } from "../core/shell-word.ts";
import { entriesOf } from "../service/machine/files.ts";

/** `zoo --seeds` and `load` keep their histories this deep in the report folder. */
const DEPTH_MAX = 2;
const LISTED_MAX = 3;

/**
 * Returns the `idemproof check` commands for histories that have no report. It is synchronous, because the process is
 * about to exit.
 */
export function unjudgedLines(reportDir: string): readonly string[] {
  const histories = unjudgedIn(reportDir, 0);
  if (histories.length === 0) return [];
  const commands = histories.slice(-LISTED_MAX).map((path) => {
    const [file, folder] = [path, dirname(path)].map((one) => shellWord(shownPath(one)));
    return escaped(`  ${ownCommand("check")} ${file} --report-dir ${folder}`);
  });
  const more = histories.length - commands.length;
  return [
    "There was no time to write the reports. To judge what was recorded, run:",
    ...commands,
    ...(more > 0 ? [escaped(`  and the same for ${more} more in ${shownPath(reportDir)}`)] : []),
  ];
}

function unjudgedIn(folder: string, depth: number): readonly string[] {
  const isNew = (name: string): boolean => wasWritten(join(folder, name));
  if (depth > DEPTH_MAX || isNew("load.html") || isNew("bench.html")) return [];
  const own = isNew("history.ndjson") && !isNew("report.html") ? [join(folder, "history.ndjson")] : [];
  return [...own, ...foldersIn(folder).flatMap((name) => unjudgedIn(join(folder, name), depth + 1))];
}

/** Whether this command wrote the file, and not an earlier one. */
function wasWritten(path: string): boolean {
  const facts = orElse(() => statSync(path), null);
  return facts !== null && facts.size > 0 && facts.mtimeMs >= performance.timeOrigin;
}

function foldersIn(folder: string): readonly string[] {
  return entriesOf(folder).flatMap((entry) => (entry.isDirectory() ? entry.name : []));
}
