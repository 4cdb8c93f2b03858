/** Reads a history back for the judge, in one pass. */
import { stat } from "node:fs/promises";
import { Failure, messageOf } from "../core/fail.ts";
import type { ClientEvent, ClientHistory } from "../model/client/client-history.ts";
import type { Event } from "../model/run/event.ts";
import type { RunHistory } from "../model/run/history.ts";
import { HistoryBuilder } from "./history-builder.ts";
import { HistoryGuard } from "./history-guard.ts";
import { type Line, linesOf, textOf } from "./lines.ts";
import { readClientHistory } from "./read-client-history.ts";
import { Format1Upgrade, isFormat1 } from "./upgrade/format-1.ts";

/** This size holds several million attempts. A normal run has thousands, and the longest benchmark about a million. */
const HISTORY_BYTES_MAX = 4 * 1024 ** 3;
/** The most damaged lines to list. The rest are only counted. */
const DAMAGE_LISTED_MAX = 20;
const LINES_PER_NEWS = 4_096;

/** A progress callback that receives the fraction of the file read so far, from 0 to 1. */
type OnShare = (share: number) => void;

/** Like `readAnyHistory`, but throws if the history is from a client test instead of a service test. */
export async function readHistory(path: string, onShare?: OnShare): Promise<RunHistory> {
  const history = await readAnyHistory(path, onShare);
  if ("rounds" in history)
    throw new Failure("usage", `${path}: found the history of a client, expected that of a target`);
  return history;
}

/**
 * Reads a history file, and upgrades it to today's format. Skips damaged lines, and reports them in the result. Throws a
 * `usage` failure if the file is not the history of exactly one run.
 */
export async function readAnyHistory(path: string, onShare?: OnShare): Promise<RunHistory | ClientHistory> {
  const size = await readableSize(path);
  const guard = new HistoryGuard(path);
  const builder = new HistoryBuilder();
  let upgrade: Format1Upgrade | undefined;
  const damage: string[] = [];
  let lines = 0;
  let bytes = 0;
  let damagedLines = 0;
  let lastDamaged = 0;
  const unread = linesOf(path, guard.checkLength);
  for (const line of unread) {
    lines += 1;
    bytes += line.until - line.from + 1;
    if (lines % LINES_PER_NEWS === 0 && bytes <= size) onShare?.(bytes / size);
    const event = guard.eventIn(textOf(line), lines);
    if (event === null) continue;
    if ("type" in event && event.type === "client-run" && event.run instanceof Object) {
      return readClientHistory(event.run as ClientHistory["run"], clientEvents(unread, lines, guard));
    }
    // Forget damage before the run event. Text there, such as a command's banner, is not a lost event.
    if ("type" in event && event.type === "run" && event.run instanceof Object) {
      damagedLines = 0;
      damage.length = 0;
      if (isFormat1(event)) upgrade = new Format1Upgrade();
    }
    try {
      if (event instanceof Error) throw event;
      builder.add(upgrade?.event(event as Event) ?? (event as Event));
    } catch (error) {
      if (error instanceof Failure) throw error;
      damagedLines += 1;
      lastDamaged = lines;
      if (damage.length < DAMAGE_LISTED_MAX) damage.push(`line ${lines}: ${messageOf(error)}`);
    }
  }
  guard.checkEnd();
  if (damagedLines > damage.length) damage.push(`damaged lines that are not listed: ${damagedLines - damage.length}`);
  // If only the last line is damaged, the file was cut there, and nothing before the end is missing.
  const isOnlyCut = damagedLines === 1 && lastDamaged === lines;
  const history = builder.build(damage, damagedLines > 0 && !isOnlyCut);
  return upgrade?.history(history) ?? history;
}

/** Parses the remaining lines as events of a client test. Yields undefined for a damaged line. */
function* clientEvents(
  unread: Iterable<Line>,
  linesRead: number,
  guard: HistoryGuard,
): Generator<ClientEvent | undefined> {
  let number = linesRead;
  for (const line of unread) {
    number += 1;
    const event = guard.eventIn(textOf(line), number);
    if (event !== null) yield event instanceof Error ? undefined : (event as ClientEvent);
  }
}

/**
 * Returns the size of the history, or throws if it cannot be read. Pipes are accepted, as in `zcat history.ndjson.gz |
 * idemproof check /dev/stdin`.
 */
async function readableSize(path: string): Promise<number> {
  const found = await stat(path).catch((error: unknown) => {
    throw new Failure("usage", `${path}: the history cannot be read (${messageOf(error)})`, { cause: error });
  });
  if (found.isDirectory()) throw new Failure("usage", `${path}: found a directory, expected a history.ndjson`);
  if (found.size <= HISTORY_BYTES_MAX) return found.size;
  throw new Failure(
    "usage",
    `${path}: found ${(found.size / 1024 ** 3).toFixed(1)} GiB, expected a history of at most ${HISTORY_BYTES_MAX / 1024 ** 3} GiB: choose fewer scenarios for a run (--only)`,
  );
}
