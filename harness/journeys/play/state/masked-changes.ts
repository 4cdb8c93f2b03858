/** Lists the changes between two checkpoints with random ids, times, and secrets masked, so that identical runs compare equal. */

import { DAY_MS } from "../../../core/duration.ts";
import { daysInWords } from "../../../model/run/deadline.ts";
import { isLargeCell } from "../../../model/run/large-cells.ts";
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import { hashed } from "../../../model/target/personal-data.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { isShortSecret } from "../../../model/target/short-secrets.ts";
import { epochMsOf, TIME } from "../../../model/text/dates.ts";
import { RANDOM_ID } from "../../../model/text/ids.ts";
import { isSecretOrCardField, isTokenField } from "../../../model/text/secret-names.ts";
import { type ChangedRow, type Checkpoint, changedRows, holds } from "./checkpoint.ts";
import type { Deadlines } from "./deadlines.ts";
import { referencesAmong } from "./references.ts";
import { cellsOf } from "./row-cells.ts";
import { isMoney, isUnixTime, unixTimeInWords } from "./unix-times.ts";

/** The values that are shown unhashed: a single word, a recent date, or a placeholder. Other text may be personal data. */
const READABLE = /^([a-z_.-]{0,24}|[A-Z_]{1,24}|<[\w ]+>|20[2-9]\d-\d\d-\d\d)$/;
const STATE = /(status|state)=[a-z_ -]{1,32}$/i;
/** Timestamps are rounded to days. This odd fraction keeps the rounding boundary away from usual periods and simulated delays. */
const DAY_OFFSET = 0.31;
/**
 * A number counts as a Unix time if the date that it would represent is within this many days of now.
 * Any other number counts as a time only if its column suggests so, as `expires_at` does.
 */
const DAYS_MAX = 400;

export interface Masks {
  /** When the recording began. */
  readonly beganMs: number;
  readonly secrets: readonly string[];
  /** Tracks future timestamps precisely. If omitted, timestamps are compared only by day. */
  readonly deadlines?: Deadlines;
  /** Selects the rows to ignore, such as expired keys and the writes of a restart. */
  readonly isLeftOut?: (row: ChangedRow) => boolean;
}

/** Caches the hash of the last large value, because every read of the stores sees the same uploaded file. */
let lastFile = { value: "", hash: "" };

export function maskedChanges(
  from: Checkpoint,
  to: Checkpoint,
  { beganMs, secrets, deadlines, isLeftOut }: Masks,
): readonly StateChange[] {
  const mask = (column: string, value: string, row: ChangedRow): string => {
    if (isLargeCell(value)) return hashOfFile(value);
    const text = value
      .replace(RANDOM_ID, (id) => (holds(from, id) ? id : "<new id>"))
      .replace(TIME, (time) => (isMoney(column, value) ? time : dayOf(time, beganMs)));
    const isToken = isTokenField(column) && /^[a-z_.-]+$/i.test(text);
    const isSecret =
      isSecretOrCardField(column) || isToken || isShortSecret(column, text) || redacted(text, secrets) !== text;
    const isReadable = READABLE.test(text) || STATE.test(`${column}=${text}`) || isNumeric(text);
    if (isSecret || !isReadable) return hashed(text);
    return isUnixTime(row, column, text, from) ? unixTimeInWords(text) : text;
  };
  const rows = changedRows(from, to);
  const referencesOf = referencesAmong(rows);
  return rows.flatMap((row) => {
    if (isLeftOut?.(row)) return [];
    // Drop deadlines in the far future, because a ten-digit number may only look like a Unix timestamp.
    const ahead = Object.entries(deadlines?.in(row, from, to) ?? {}).filter(
      ([, one]) => one.ahead < DAYS_MAX * (DAY_MS / 1000),
    );
    const times = Object.fromEntries(ahead.filter(([column]) => !isSecretOrCardField(column)));
    const change = changeOf(row, (column, value) => mask(column, value, row), Object.keys(times));
    const expires = isInRedis({ table: row.place }) && Boolean((row.after ?? row.before)?.["expires"]);
    const refs = referencesOf(row);
    return change === null
      ? []
      : {
          ...change,
          ...(refs && { refs }),
          ...(expires && { expires }),
          ...(Object.keys(times).length > 0 && { times }),
        };
  });
}

/** Masks one changed row. `moved` lists the timestamp columns that count as changed even within the same day. */
function changeOf(
  row: ChangedRow,
  mask: (column: string, value: string) => string,
  moved: readonly string[],
): StateChange | null {
  const { place, table, id } = row;
  const masked = (cells: Row, columns: readonly string[]): Row =>
    Object.fromEntries(columns.map((column) => [column, cells[column] == null ? null : mask(column, cells[column])]));
  if (row.after === undefined) return { place, kind: "delete", row: mask("", id), cells: {} };
  const after = cellsOf(row.after);
  if (row.before === undefined) {
    // Leave out a numeric primary key, because a rolled-back insert uses up a sequence value.
    const columns = Object.keys(after).filter(
      (one) => after[one] !== null && !(table.key.join() === one && isNumeric(after[one])),
    );
    return { place, kind: table.dependency === undefined ? "insert" : "call", cells: masked(after, columns) };
  }
  const before = cellsOf(row.before);
  const written = Object.keys({ ...before, ...after }).filter(
    (one) => moved.includes(one) || before[one] !== after[one],
  );
  const [was, cells] = [masked(before, written), masked(after, written)];
  const columns = written.filter((one) => moved.includes(one) || was[one] !== cells[one]);
  const changed = (all: Row): Row => Object.fromEntries(columns.map((one) => [one, all[one] ?? null]));
  if (columns.length === 0) return null;
  return { place, kind: "update", row: mask("", id), cells: changed(cells), was: changed(was) };
}

function hashOfFile(value: string): string {
  if (lastFile.value !== value) lastFile = { value, hash: hashed(value) };
  return lastFile.hash;
}

/** Masks a time as whole days from `beganMs`, so that two extensions of a period still differ from one. */
function dayOf(time: string, beganMs: number): string {
  const days = Math.floor((epochMsOf(time) - beganMs) / DAY_MS + DAY_OFFSET);
  if (Number.isNaN(days) || (!time.includes(":") && Math.abs(days) > DAYS_MAX)) return time;
  return daysInWords(days);
}
