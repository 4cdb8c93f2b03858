/** What the judge must know about a recorded request, beside its trials. */
import { baseNameOf, isPattern } from "../../../model/run/writes.ts";
import { tablesIn } from "../checkpoints/checkpoint.ts";
import type { Writer } from "./find-writers.ts";
import type { JourneyRequest } from "./journey-requests.ts";

export function factsOf({ request, plays, problem }: Writer, all: readonly JourneyRequest[]) {
  const { route: name, answer, isScheduled, changes } = request;
  const { dependencies = {} } = plays.tools.stage.target.file;
  const { readTables } = plays.target.gate;
  const faultMay = [...tablesIn(all.at(-1)?.after ?? request.after)].flatMap(([place, { dependency = "" }]) => {
    const { atMostOnce, preset, ignoresKeys } = dependencies[dependency] ?? {};
    return atMostOnce === undefined && preset !== "smtp" && !ignoresKeys
      ? []
      : [[place, atMostOnce ? "lose" : "repeat"] as const];
  });
  const isUnread = (place: string) => readTables.size > 0 && !isPattern(place) && !readTables.has(baseNameOf(place));
  return {
    route: name,
    ...(answer && { answer }),
    ...(isScheduled && { isScheduled }),
    ...(isPage(request) && { isPage: true as const }),
    ...(problem !== undefined && { notTested: problem }),
    unread: [...new Set(changes.flatMap(({ place, kind }) => (kind === "insert" && isUnread(place) ? place : [])))],
    faultMay: Object.fromEntries(faultMay),
  };
}

function isPage({ request, response }: JourneyRequest): boolean {
  return request.method === "GET" && response.status === 200 && /html/.test(response.headers["content-type"] ?? "");
}
