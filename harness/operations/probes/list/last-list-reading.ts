/**
 * Reads the final effects from the list endpoint of an already running service. Each read costs requests to that
 * service.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { GroundTruthReading } from "../../../model/run/event.ts";
import type { Extent } from "../http.ts";
import { spansRun } from "./list-end.ts";
import { LAG_MS_MAX, type PagedList } from "./paged-list.ts";

const PAUSE_MS = 1_000;

interface Reader {
  readonly read: (extent: Extent) => Promise<GroundTruthReading>;
  /** The `${operation}` values of the operations that got a success response, oldest first. */
  readonly acknowledged: readonly string[];
  readonly signal: AbortSignal;
}

/** Polls until the list shows every successfully created object, and has not grown for its measured delay (`lagMs`). */
export async function lastListReading(list: PagedList, reader: Reader): Promise<GroundTruthReading> {
  const { read, acknowledged, signal } = reader;
  const lacks = ({ effects }: GroundTruthReading, markers = acknowledged): boolean => {
    const there = new Set(effects?.map(({ operation }) => operation));
    return markers.some((marker) => !there.has(marker));
  };
  const from = performance.now();
  await sleep(list.lagMs, undefined, { signal });
  let last = await read("unannounced");
  const end = performance.now() + LAG_MS_MAX;
  for (let [turn, isQuiet] = [1, false]; !isQuiet; turn += 1) {
    await sleep(Math.max(turn * PAUSE_MS, list.lagMs), undefined, { signal });
    list.watchedMs = Math.round(performance.now() - from);
    const now = await read("announced");
    const grows = countOf(now) > countOf(last);
    if (countOf(now) >= countOf(last) || isWhole(now)) last = now;
    const isOver = performance.now() > end;
    if (isOver && grows) return { ...last, quiet: true, partial: "the list still got rows of this run at its end" };
    isQuiet = !grows && (isOver || !lacks(last) || last.partial !== undefined);
  }
  if (last.failure !== null || !lacks(last)) return { ...last, quiet: last.failure === null };
  const whole = await read("whole");
  const listed = whole.effects?.map(({ operation }) => operation) ?? [];
  const own = acknowledged.filter((marker) => !list.foreignMarkers.has(marker));
  const isCovered = list.end === "proven" || (list.end === "silent" && spansRun(listed, own));
  const mayBeCut = lacks(whole) && !isCovered;
  const cut = `${list.reader.source.line} lacks objects of this run, and does not show where it ends: ask for a larger page, such as with ?limit=1000`;
  const partial = whole.failure ?? whole.partial ?? (mayBeCut ? cut : undefined);
  return { ...(countOf(whole) >= countOf(last) ? whole : last), quiet: true, ...(partial && { partial }) };
}

function countOf({ effects }: GroundTruthReading): number {
  return effects?.length ?? -1;
}

function isWhole({ failure, partial }: GroundTruthReading): boolean {
  return failure === null && partial === undefined;
}
