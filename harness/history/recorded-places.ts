/**
 * Rereads a history file to find the line numbers and full response headers of some attempts. The report shows the line
 * numbers, so that users can look them up.
 */
import { stat } from "node:fs/promises";
import { orElse } from "../core/or-else.ts";
import type { Event } from "../model/run/event.ts";
import type { Headers } from "../model/target/operation.ts";
import { linesOf, textOf } from "./lines.ts";

export interface RecordedPlace {
  /** Line numbers in the history, counted from 1. Null if the attempt has no such line. */
  readonly invokedLine: number | null;
  readonly completedLine: number | null;
  /** All headers of the response. */
  readonly headers: Headers;
}

/** Larger files are not read again, because writing a report should take less than a second. */
const BYTES_MAX = 256 * 1024 * 1024;
/** An attempt's id appears within this many bytes of the start of its line. */
const HEAD_BYTES = 160;
const HEAD = /^\{"type":"(?:invoked|completed)","at":\d+,"attempt(?:Id":|":\{"id":)"([^"]+)"/;

/** Returns an empty map if the file is too large or is a pipe. */
export async function recordedPlaces(
  path: string,
  ids: ReadonlySet<string>,
): Promise<ReadonlyMap<string, RecordedPlace>> {
  const places = new Map<string, RecordedPlace>();
  const found = await stat(path).catch(() => null);
  if (ids.size === 0 || found === null || !found.isFile() || found.size > BYTES_MAX) return places;
  let number = 0;
  for (const line of linesOf(path)) {
    number += 1;
    const head = line.bytes.toString("latin1", line.from, Math.min(line.until, line.from + HEAD_BYTES));
    const [, id] = HEAD.exec(head) ?? [];
    if (id === undefined || !ids.has(id)) continue;
    const known = places.get(id) ?? { invokedLine: null, completedLine: null, headers: {} };
    const event = eventIn(textOf(line));
    if (event?.type === "invoked") places.set(id, { ...known, invokedLine: number });
    if (event?.type !== "completed") continue;
    const headers = event.outcome.kind === "responded" ? event.outcome.headers : {};
    places.set(id, { ...known, completedLine: number, headers });
  }
  return places;
}

/** Returns null for a damaged line, which the judge has already reported. */
function eventIn(text: string): Event | null {
  return orElse(() => JSON.parse(text) as Event, null);
}
