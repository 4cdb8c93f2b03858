/** Most lists show only the objects of the user who asks. So the user of `--other-user` reads the list too. */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import { describe } from "../../../model/target/operation.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Reading } from "../../../service/stores/reading.ts";
import { type Extent, readList } from "../../probes/http.ts";
import type { ListEnd } from "../../probes/list/list-end.ts";
import type { PagedList } from "../../probes/list/paged-list.ts";
import { textOf } from "../../probes/probe-rows.ts";
import { isSuccess, type Sent } from "../calibration/plain-request.ts";
import type { Setting } from "./experiment.ts";
import { listHeaders, pagedList } from "./open-list.ts";

/** `caller` is set if the rows are those of one user. */
export type ReadRows = (rows: readonly unknown[], caller?: string) => Reading;

interface WholeList {
  readonly end: ListEnd;
  readonly length: number;
}

interface Rows {
  readonly read: ReadRows;
  /** Whether the row shows the object of that request. */
  readonly isOf: (row: unknown, sent: Sent) => boolean;
  /** Whether a response to the caller had the id of the row. */
  readonly isNamedTo: (row: unknown, caller: string) => boolean;
}

/** Returns the function that turns the first user's rows into the effects of all users. */
export async function readerOfUsers(
  setting: Setting,
  target: Target,
  { read, isOf, isNamedTo }: Rows,
): Promise<(rows: readonly unknown[], extent: Extent) => Reading | Promise<Reading>> {
  const [first, second] = Object.keys(target.file.callers);
  const other = second && (await ownListOf(setting, target, second, isOf));
  if (!second || !other) return (rows) => read(rows);
  return async (rows, extent) => {
    const listed = await readList(other, extent);
    // An administrator also sees the first user's rows. But two users may have equal rows, if each counts ids from 1.
    const known = new Set(rows.map((row) => JSON.stringify(row)));
    const own = listed.rows.filter((row) => !known.has(JSON.stringify(row)) || isNamedTo(row, second));
    const [ofFirst, ofSecond] = [read(rows, first), read(own, second)];
    setting.list.foreignMarkers = new Set(ofSecond.rows.map((row) => textOf(row["operation"])));
    const isCut =
      extent === "whole" &&
      mayBeCut({ end: other.end, length: listed.rows.length }, { end: setting.list.end, length: rows.length });
    const cut = isCut ? "the list of --other-user does not show where it ends: ask for a larger page" : undefined;
    const partial = ofFirst.partial ?? ofSecond.partial ?? listed.partial ?? cut;
    return { columns: ofFirst.columns, rows: [...ofFirst.rows, ...ofSecond.rows], ...(partial && { partial }) };
  };
}

/** A list of 10 rows looks like a full page, unless one page of the first user's list is longer. */
export function mayBeCut(other: WholeList, first: WholeList): boolean {
  return other.end === "open" && !(first.end === "silent" && first.length > other.length);
}

/** Creates one object as `caller`, and looks for it. Resolves to undefined if the first user's list shows it. */
async function ownListOf(
  { stage, list, send }: Setting,
  target: Target,
  caller: string,
  isOf: Rows["isOf"],
): Promise<PagedList | undefined> {
  const { line } = list.reader.source;
  const own = pagedList(stage, { http: line, headers: listHeaders(stage, caller) });
  own.reader.rowsAt = list.reader.rowsAt;
  own.reader.idAt = list.reader.idAt;
  // Only the first user may have the right to read the list.
  const page = await own.reader.page(line.slice("GET ".length)).catch(() => undefined);
  if (page) await own.open(page);
  const before = await list.read();
  const sent = await send(target, "other-user", { caller });
  if (!isSuccess(stage, sent))
    throw new Failure(
      "not-ready",
      `--other-user: found ${describe(sent.outcome)} for a plain request, expected a success`,
    );
  const isWanted = (row: unknown): boolean => isOf(row, sent);
  const found = page ? await own.locate(isWanted, stage.signal) : await list.locate(isWanted, stage.signal);
  await sleep(list.lagMs, undefined, { signal: stage.signal });
  const after = await list.read();
  if (after.rows.filter(isWanted).length > before.rows.filter(isWanted).length) return undefined;
  if (page && found.length > 0) return own;
  throw new Error(`${line} shows the object of --other-user to neither user: name a list that has it`);
}
