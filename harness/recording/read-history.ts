/** Reads a history back for the judge, in one pass. */
import { stat } from "node:fs/promises";
import { Failure, messageOf } from "../core/fail.ts";
import type { Event } from "../model/run/event.ts";
import type { RunHistory } from "../model/run/history.ts";
import { FirstReleaseEvents } from "./first-release.ts";
import { HistoryBuilder } from "./history-builder.ts";
import { linesOf, textOf } from "./lines.ts";

const FORMAT = 1;
/** Some millions of attempts. A run has thousands, and the longest bench about a million. */
const HISTORY_BYTES_MAX = 4 * 1024 ** 3;
/** Further damaged lines are only counted. */
const DAMAGE_LISTED_MAX = 20;

/** Lines that cannot be read are left out and named in `damage`. Throws a `usage` failure if the file is no history. */
export async function readHistory(path: string): Promise<RunHistory> {
  await checkReadable(path);
  const builder = new HistoryBuilder();
  const firstRelease = new FirstReleaseEvents();
  const damage: string[] = [];
  let lines = 0;
  let filledLines = 0;
  let damagedLines = 0;
  let lastDamaged = 0;
  for (const line of linesOf(path)) {
    lines += 1;
    if (builder.addLine(line)) {
      filledLines += 1;
      continue;
    }
    // Some editors put a byte order mark before the first line.
    const text = lines === 1 ? textOf(line).replace(/^\ufeff/, "") : textOf(line);
    if (text.trim() === "") continue;
    filledLines += 1;
    try {
      builder.add(firstRelease.converted(eventIn(text, path)));
    } catch (error) {
      if (error instanceof Failure) throw error;
      damagedLines += 1;
      lastDamaged = lines;
      if (damage.length < DAMAGE_LISTED_MAX) damage.push(`line ${lines}: ${messageOf(error)}`);
    }
  }
  if (filledLines > 0 && damagedLines === filledLines) {
    throw new Failure("usage", `${path}: found no event in this file, expected a history.ndjson as a run writes it`);
  }
  if (damagedLines > damage.length) damage.push(`damaged lines that are not listed: ${damagedLines - damage.length}`);
  // If only the last line is damaged, the file was cut there, and nothing before the end is missing.
  const isOnlyCut = damagedLines === 1 && lastDamaged === lines;
  return builder.build(damage, damagedLines > 0 && !isOnlyCut);
}

/** A pipe is read like a file, as in `zcat history.ndjson.gz | idemproof check /dev/stdin`. */
async function checkReadable(path: string): Promise<void> {
  const found = await stat(path).catch((error: unknown) => {
    throw new Failure("usage", `${path}: the history cannot be read (${messageOf(error)})`, { cause: error });
  });
  if (found.isDirectory()) throw new Failure("usage", `${path}: found a directory, expected a history.ndjson`);
  if (found.size <= HISTORY_BYTES_MAX) return;
  throw new Failure(
    "usage",
    `${path}: found ${(found.size / 1024 ** 3).toFixed(1)} GiB, expected a history of at most ${HISTORY_BYTES_MAX / 1024 ** 3} GiB: play fewer scenarios in a run (--only)`,
  );
}

function eventIn(text: string, path: string): Event {
  const value: unknown = JSON.parse(text);
  const isEvent = typeof value === "object" && value !== null && "type" in value && "at" in value;
  if (!isEvent || typeof value.at !== "number") throw new Error("valid JSON, but not an event with a type and a time");
  // In another format the same words may mean something else, and a verdict would be a guess.
  if (value.type === "run" && "format" in value && value.format !== FORMAT) {
    throw new Failure(
      "usage",
      `${path}: found a history of format ${String(value.format)}, expected format ${FORMAT}: check it with the version of idemproof that wrote it`,
    );
  }
  return value as Event;
}
