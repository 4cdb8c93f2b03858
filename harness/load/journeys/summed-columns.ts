/**
 * Decides which columns a load sums (amounts) and groups by (states). It uses the column names and the recorded writes.
 */

import { saysFailed } from "../../journeys/judge/roles/failed-tries.ts";
import { isNamedAsAmount } from "../../journeys/judge/roles/names.ts";
import { isState } from "../../model/run/usual-names.ts";
import type { Journey } from "./journey.ts";
import type { KindOfColumn } from "./sums.ts";

export function summedColumns(journeys: readonly Journey[]): KindOfColumn {
  const shown = new Map<string, "state" | "amount">();
  for (const { evidence } of journeys.flatMap(({ steps }) => steps)) {
    for (const site of evidence?.moved ?? []) shown.set(site, "amount");
    for (const site of evidence?.states ?? []) shown.set(site, "state");
    for (const { place, cells } of evidence?.ofRepeat ?? [])
      for (const [column, value] of Object.entries(cells))
        if (saysFailed({ cells: { [column]: value } })) shown.set(`${place}.${column}`, "state");
  }
  return (place, column) =>
    isState(column) ? "state" : (shown.get(`${place}.${column}`) ?? (isNamedAsAmount(column) ? "amount" : undefined));
}
