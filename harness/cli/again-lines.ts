/** What `again` prints: a few lines for each failure, the questions, and the verdict. */

import { hasColor } from "../api/terminal/color.ts";
import { escaped, escapedLines } from "../core/escaped.ts";
import { exitCodeOf } from "../core/exit.ts";
import { type Result, worstOf } from "../model/run/invariant.ts";
import { questionLines } from "../report/reporters/questions.ts";
import { lastLine } from "../report/reporters/terminal/last-line.ts";
import { OUTPUT_LINES_MAX, wholeBlocks } from "../report/reporters/terminal/shared-room.ts";
import { colorsOf } from "../report/reporters/terminal/terminal-style.ts";
import type { RunSummary } from "../report/run-summary-schema.ts";
import type { Outcome } from "./again-journeys.ts";

const STATES = {
  fixed: { mark: "+ FIXED", counted: "fixed", result: "pass", isRare: false },
  "still-fails": { mark: "x STILL FAILS", counted: "failed again", result: "fail", isRare: false },
  "fails-otherwise": { mark: "x FAILS IN ANOTHER WAY", counted: "failed in another way", result: "fail", isRare: true },
  unrelated: { mark: "x NEW", counted: "new", result: "fail", isRare: true },
  "cannot-tell": { mark: "! CANNOT TELL", counted: "cannot tell", result: "inconclusive", isRare: false },
} as const;
const INDENT = 15;

/** After this many lines, a fixed failure is only counted, and any other gets one line. */
const FULL_LINES_MAX = 50;
/** After this many lines, every failure is only counted. That leaves room for the questions. */
const OUTCOME_LINES_MAX = 80;

/** Formats each outcome as it arrives. Without `isWhole`, all of them and the end take at most `OUTPUT_LINES_MAX`. */
export function againText(isWhole: boolean) {
  let [used, hidden] = [0, 0];
  return {
    outcome(outcome: Outcome): string {
      const all = outcomeText(outcome).split(/(?<=\n)/);
      const isListed = outcome.state !== "fixed" && used < OUTCOME_LINES_MAX;
      const lines = isWhole || used + all.length <= FULL_LINES_MAX ? all : all.slice(0, Number(isListed));
      used += lines.length;
      hidden += Number(lines.length === 0);
      return lines.join("");
    },
    end(outcomes: readonly Outcome[], questions: RunSummary["questions"]): string {
      const more = hidden === 0 ? [] : [`… and ${hidden} more. --verbose lists all open failures`];
      const blocks = questions.map(({ text, answers }) =>
        questionLines({ message: text, choices: answers }).map(escaped),
      );
      const room = isWhole ? Infinity : OUTPUT_LINES_MAX - used - more.length - 1;
      return `${[...more, ...wholeBlocks(blocks, room, "question"), countsLine(outcomes)].join("\n")}\n`;
    },
  };
}

function outcomeText({ state, lines }: Outcome): string {
  return `${`${STATES[state].mark}  `.padEnd(INDENT)}${lines.map(escapedLines).join(`\n${" ".repeat(INDENT)}`)}\n`;
}

export function verdictOf(outcomes: readonly Outcome[]): Result {
  return worstOf(["pass", ...outcomes.map(({ state }) => STATES[state].result)]);
}

function countsLine(outcomes: readonly Outcome[]): string {
  if (outcomes.length === 0) return "no failure is open";
  const figures = Object.entries(STATES).flatMap(([state, { counted, isRare }]) => {
    const { length } = outcomes.filter((one) => one.state === state);
    return isRare && length === 0 ? [] : `${length} ${counted}`;
  });
  const verdict = verdictOf(outcomes);
  return lastLine({ verdict }, exitCodeOf(verdict), figures.join(", "), colorsOf(hasColor()));
}
