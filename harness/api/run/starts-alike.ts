/** Do two target files give the same processes, mocks, and recording? Any key that is not named here must be equal. */
import { isDeepStrictEqual } from "node:util";
import type { TargetFile } from "../../model/target/target.ts";
import { rulesOf } from "../../runner/tables/table-rules.ts";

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
      without(one, ["snapshot", "saved", "routes", "logs"]),
    ]),
    tables: { on: tables?.on, isWatched: tables?.watch !== false, ignore: rulesOf(file).ignore },
  };
  // A key without a value equals a missing key.
  return JSON.parse(JSON.stringify(part));
}

function without(map: object | undefined, keys: readonly string[]): object {
  return Object.fromEntries(Object.entries(map ?? {}).filter(([key]) => !keys.includes(key)));
}
