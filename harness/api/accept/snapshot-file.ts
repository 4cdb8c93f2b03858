/** Finds and reads the snapshot that an answer changes. */

import { resolve } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import { isMap } from "../../core/json.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import { keysIn } from "../../target-file/edit-setting.ts";
import { parseSnapshot, snapshotTextAt } from "../../target-file/route-snapshot.ts";
import { textIn } from "../../target-file/text/file-text.ts";
import { shownPath } from "../reports/shown-path.ts";
import type { FoundTarget } from "../target/target-of-report.ts";

/**
 * Finds the path of a journey's snapshot file. The path in the target file takes priority, because the run's history
 * has the path only if the snapshot file already existed during the run.
 */
export async function snapshotPathOf({ path, directory }: FoundTarget, { facts: { journey, snapshot } }: RouteGroup) {
  const keys = keysIn(await textIn(path));
  const settings = isMap(keys["journeys"]) && keys["journeys"][journey];
  const given = keys[`journeys.${journey}.snapshot`] ?? (isMap(settings) && settings["snapshot"]);
  return resolve(directory, snapshotNameOf(journey, { snapshot: typeof given === "string" ? given : snapshot?.name }));
}

export function readSnapshot(path: string): string | undefined {
  try {
    const text = snapshotTextAt(path);
    const [problem] = parseSnapshot(text ?? "").problems;
    if (problem !== undefined) throw new Error(`line ${problem}`);
    return text;
  } catch (error) {
    throw new Failure("usage", `${shownPath(path)}: ${messageOf(error)}`, { cause: error });
  }
}
