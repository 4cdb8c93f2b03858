/** Prints the questions of the brief report. If nothing has failed, the first likely defect also gets its trace. */
import type { Report } from "../../report.ts";
import { traceLines } from "../failures/trace-text.ts";
import { askedLines, evidenceLines, questionsOf, type Warning } from "../questions.ts";
import { shorterTraces } from "./brief-failures.ts";
import { type Lines, wholeBlocks } from "./shared-room.ts";

/** Limits the lines of a trace, so that the scorecard still fits into the brief report. */
const TRACE_LINES_MAX = 24;
const TABLE_LINES = { least: 3, most: 14 };

export function briefQuestions(report: Report, room: number, hasFailure: boolean): Lines {
  const all = questionsOf(report);
  const table = all.find(({ repeat, joins }) => repeat && joins);
  const tableIn = (lines: number): Lines =>
    table
      ? askedLines(
          report,
          table,
          wholeBlocks(
            evidenceLines(table).map((line) => [line]),
            lines,
            "route",
          ),
        )
      : [];
  const blocks = all.filter((one) => one !== table).map((one) => askedLines(report, one, []));
  // Reserve lines for the table of routes that execute a repeated request again, because the `--accept-repeats` command
  // below that table answers most questions. Only the first question has priority over the table.
  const left = room - tableIn(TABLE_LINES.least).length;
  const spare = left - (blocks[0]?.length ?? 0) - 1;
  if (table && spare < 0) return wholeBlocks([...blocks, tableIn(TABLE_LINES.least)], room, "question");
  const [first] = all;
  if (first?.repeat?.likely && !hasFailure)
    blocks[0] = askedLines(report, first, traceIn(first, Math.min(TRACE_LINES_MAX, spare)));
  const shown = wholeBlocks(blocks, left, "question");
  return [...shown, ...tableIn(Math.min(TABLE_LINES.most, TABLE_LINES.least + left - shown.length))];
}

function traceIn({ repeat }: Warning, room: number): Lines {
  for (const trace of repeat?.likely?.trace ? shorterTraces(repeat.likely.trace) : []) {
    const lines = traceLines(trace);
    if (lines.length <= room) return lines;
  }
  return [];
}
