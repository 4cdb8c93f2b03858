/** Lists all tables, columns, queries, and routes at which the self-check can plant a defect in a run's history. */

import type { Place, PlaceFinder } from "../../../model/judging/place.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import type { Memory } from "../footprints/memory.ts";
import { callPlaces } from "./call-places.ts";
import { groupPlaces } from "./group-places.ts";
import { queryPlaces } from "./query-places.ts";
import { refundPlaces } from "./refund-places.ts";
import { tablePlaces } from "./table-places.ts";

export function placesOf(recorded: RunHistory, tallied: RunHistory, memory: Memory): readonly Place[] {
  const finders: readonly PlaceFinder[] = [
    queryPlaces,
    callPlaces,
    refundPlaces,
    (history) => tablePlaces(history, memory),
    groupPlaces,
  ];
  return finders.flatMap((find) => find(recorded, tallied));
}
