/** The changes between two checkpoints in a form that is equal for equal plays, and that holds no secret. */
import { isLargeCell } from "../../../model/run/large-cells.ts";
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import { hashed } from "../../../model/target/personal-data.ts";
import { isSecretOrCardField, isTokenField } from "../../../model/target/secret-names.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { isShortSecret } from "../../../model/target/short-secrets.ts";
import { type ChangedRow, type Checkpoint, changedRows, holds } from "./checkpoint.ts";
import type { Deadlines } from "./deadlines.ts";
import { cellsOf, RANDOM_ID } from "./row-cells.ts";
import { epochMsOf, TIME } from "./stored-times.ts";

/** A word, a recent date, or a mask helps a reader. Any other text may be personal. */
const READABLE = /^([a-z_.-]{0,24}|[A-Z_]{1,24}|<[\w ]+>|20[2-9]\d-\d\d-\d\d)$/;
const STATE = /(status|state)=[a-z_ -]{1,32}$/i;
const DAY_MS = 86_400_000;
/** The days of a mask begin where no usual period ends, and far from the times that a trial makes older. */
const DAY_OFFSET = 0.31;
/** A number that is further from now is no time. */
const DAYS_MAX = 400;

export interface Masks {
  /** When the recording began. */
  readonly beganMs: number;
  readonly secrets: readonly string[];
  /** Without it, times are compared only in days. */
  readonly deadlines?: Deadlines;
  /** The run itself or the clock has changed this row. */
  readonly isLeftOut?: (row: ChangedRow) => boolean;
}

/** Each look at a play meets the same file again. */
let lastFile = { value: "", hash: "" };

export function maskedChanges(
  from: Checkpoint,
  to: Checkpoint,
  { beganMs, secrets, deadlines, isLeftOut }: Masks,
): readonly StateChange[] {
  const mask = (column: string, value: string): string => {
    if (isLargeCell(value)) return hashOfFile(value);
    const text = value
      .replace(RANDOM_ID, (id) => (holds(from, id) ? id : "<new id>"))
      .replace(TIME, (time) => dayOf(time, beganMs));
    const isToken = isTokenField(column) && /^[a-z_.-]+$/i.test(text);
    const isSecret =
      isSecretOrCardField(column) || isToken || isShortSecret(column, text) || redacted(text, secrets) !== text;
    const isReadable = READABLE.test(text) || STATE.test(`${column}=${text}`) || isNumeric(text);
    return isReadable && !isSecret ? text : hashed(text);
  };
  return changedRows(from, to).flatMap((row) => {
    if (isLeftOut?.(row)) return [];
    // A number of ten digits may only look like a time.
    const ahead = Object.entries(deadlines?.in(row, from, to) ?? {}).filter(
      ([, one]) => one.ahead < DAYS_MAX * (DAY_MS / 1000),
    );
    const times = Object.fromEntries(ahead.filter(([column]) => !isSecretOrCardField(column)));
    const change = changeOf(row, mask, Object.keys(times));
    const expires = isInRedis({ table: row.place }) && Boolean((row.after ?? row.before)?.["expires"]);
    return change === null
      ? []
      : { ...change, ...(expires && { expires }), ...(Object.keys(times).length > 0 && { times }) };
  });
}

/** `moved`: the columns that have changed, even if their days are the same. */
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
    // A failed try uses up a number.
    const columns = Object.keys(after).filter(
      (one) => after[one] !== null && !(table.key.join() === one && isNumeric(after[one])),
    );
    return { place, kind: table.dependency === undefined ? "insert" : "call", cells: masked(after, columns) };
  }
  const before = cellsOf(row.before);
  const columns = Object.keys({ ...before, ...after }).filter(
    (one) =>
      moved.includes(one) || (before[one] !== after[one] && masked(before, [one])[one] !== masked(after, [one])[one]),
  );
  if (columns.length === 0) return null;
  return { place, kind: "update", row: mask("", id), cells: masked(after, columns), was: masked(before, columns) };
}

function hashOfFile(value: string): string {
  if (lastFile.value !== value) lastFile = { value, hash: hashed(value) };
  return lastFile.hash;
}

/** A time keeps its distance in days, so that a period which was extended twice still shows. */
function dayOf(time: string, beganMs: number): string {
  const days = Math.floor((epochMsOf(time) - beganMs) / DAY_MS + DAY_OFFSET);
  if (Number.isNaN(days) || (!time.includes(":") && Math.abs(days) > DAYS_MAX)) return time;
  return days === 0 ? "<today>" : days > 0 ? `<in ${days} days>` : `<${-days} days ago>`;
}
