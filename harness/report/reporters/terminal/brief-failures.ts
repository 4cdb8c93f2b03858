/** The findings in the brief report: the worst one with its trace, and three lines for each other one. */
import { sourceText } from "../../../core/source-line.ts";
import type { ReportedViolation } from "../../report.ts";
import type { ReportedTrace, TraceRow } from "../../reported-trace.ts";
import { adviceLines, otherRoutesOf, triggerLines } from "../failures/advice-lines.ts";
import { sourceOf } from "../failures/failure-source.ts";
import { type Line, mainCommandOf, shownFailure } from "../failures/shown-failure.ts";
import type { ToldCause } from "../failures/told-causes.ts";
import { type Lines, wholeBlocks } from "./shared-room.ts";
import { type CauseOptions, causeHeadline, causeLine, causeLines, labelled } from "./terminal-cause.ts";
import type { Colors } from "./terminal-style.ts";

/** If the finding is too long, its trace loses the logs, and then the steps that are furthest from the harm. */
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
  let trace: ReportedTrace = { ...whole, logs: [] };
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

/** If three lines for each do not fit, the last findings get one line, or are only counted. */
export function otherLines(causes: readonly ToldCause[], room: number, options: CauseOptions, colors: Colors): Lines {
  if (causes.length === 0) return [];
  const inThreeLines = Math.floor((room - 1 - causes.length) / 2);
  const blocks = causes.map((cause, index) =>
    index < inThreeLines
      ? [causeHeadline(cause, options, colors), ...labelled([placeOf(cause), remedyOf(cause)])]
      : [causeLine(cause, options, colors)],
  );
  return [...wholeBlocks(blocks, room - 1, "failure"), ""];
}

/** The line of code, or else what triggers the failure. */
function placeOf(cause: ToldCause): Line {
  const source = sourceOf(cause);
  const lines = triggerLines(cause);
  const [label, text] = source ? ["code", sourceText(source)] : (lines[0] ?? ["actual", shownFailure(cause).actual]);
  const others = otherRoutesOf(cause);
  return [label, others.length === 0 ? text : `${text}; also in ${others.join(", ")}`];
}

/** The repair, or else the command that shows the failure again. */
function remedyOf(cause: ToldCause): Line {
  const shown = shownFailure(cause);
  return (
    ((shown.advice ?? (shown.trigger ? undefined : shown.repair)) && adviceLines(shown)[0]) || mainCommandOf(cause.lead)
  );
}
