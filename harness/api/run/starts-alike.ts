/**
 * Whether two target files give the same processes, mocks, and recording. All keys must be equal, except those excluded
 * below.
 */
import { isDeepStrictEqual } from "node:util";
import type { TargetFile } from "../../model/target/target.ts";
import { rulesOf } from "../../service/stores/changes/table-rules.ts";

export function startsAlike(one: TargetFile, other: TargetFile): boolean {
  return isDeepStrictEqual(decisivePartOf(one), decisivePartOf(other));
}

function decisivePartOf(file: TargetFile): unknown {
  const { start, journeys = {}, dependencies = {}, tables } = file;
  const part = {
    ...without(file, ["contract", "known", "patienceMs"]),
    dependencies,
    start: without(start, ["install", "built", "ready", "readyStatus", "readyMs"]),
    journeys: Object.entries(journeys).map(([name, one]) => [
      name,
      without(one, ["snapshot", "fixedIds", "saved", "routes", "logs", "states"]),
    ]),
    tables: { on: tables?.on, role: tables?.role, isWatched: tables?.watch !== false, ignore: rulesOf(file).ignore },
  };
  // The JSON round trip drops undefined values, so that they equal missing keys.
  return JSON.parse(JSON.stringify(part));
}

function without(map: object | undefined, keys: readonly string[]): object {
  return Object.fromEntries(Object.entries(map ?? {}).filter(([key]) => !keys.includes(key)));
}
