/** Shortens a long failure for the brief report. */
import type { ReportedViolation } from "../../report.ts";
import type { ReportedTrace, TraceRow } from "../../reported-trace.ts";
import type { ToldCause } from "../failures/told-causes.ts";
import type { Lines } from "./shared-room.ts";
import { type CauseOptions, causeLines } from "./terminal-cause.ts";
import type { Colors } from "./terminal-style.ts";

/** Formats a failure. If it exceeds `room` lines, drops the steps of its trace that are furthest from the harm. */
export function worstLines(cause: ToldCause, room: number, options: CauseOptions, colors: Colors): Lines {
  const failure = cause.recipe?.failure ?? cause.lead;
  let lines = causeLines(cause, options, colors);
  for (const trace of failure.trace ? shorterTraces(failure.trace) : []) {
    if (lines.length <= room) break;
    lines = causeLines(withFailure(cause, { ...failure, trace }), options, colors);
  }
  return lines;
}

function withFailure(cause: ToldCause, failure: ReportedViolation): ToldCause {
  return cause.recipe?.failure ? { ...cause, recipe: { ...cause.recipe, failure } } : { ...cause, lead: failure };
}

export function* shorterTraces(whole: ReportedTrace): Generator<ReportedTrace> {
  let trace = whole;
  yield trace;
  for (const row of leastImportantFirst(whole.rows)) {
    trace = { ...trace, rows: trace.rows.map((one) => (one === row ? { ...one, isFolded: true } : one)) };
    yield trace;
  }
}

/** Leaves out the steps that must stay: faults, steps with a remark, and those to which a remark refers. */
function leastImportantFirst(rows: readonly TraceRow[]): readonly TraceRow[] {
  const remarks = rows.flatMap(({ mark = [], notes = [] }) => [mark, notes].flat()).join(" ");
  const numbers = [...remarks.matchAll(/\bsteps? (\d+)/g)].map(([, number]) => Number(number));
  const vital = rows.flatMap(({ mark, notes, kind }, index) =>
    mark || notes || kind === "fault" || numbers.includes(index + 1) ? index : [],
  );
  return rows
    .map((row, index) => ({ row, distance: Math.min(rows.length, ...vital.map((at) => Math.abs(at - index))) }))
    .filter(({ row, distance }) => distance > 0 && !row.isFolded)
    .sort((one, other) => isStatement(other.row) - isStatement(one.row) || other.distance - one.distance)
    .map(({ row }) => row);
}

function isStatement({ kind }: TraceRow): number {
  return Number(kind === "statement");
}
