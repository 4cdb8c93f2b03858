/** What `again` prints: a few lines for each failure, and the verdict. */
import { escapedLines } from "../core/escaped.ts";
import { exitCodeOf } from "../core/exit.ts";
import { type Result, worstOf } from "../model/run/invariant.ts";
import { lastLine } from "../report/reporters/terminal/last-line.ts";
import { colorsOf } from "../report/reporters/terminal/terminal-style.ts";
import { hasColor } from "../terminal/color.ts";
import type { Outcome } from "./again-journeys.ts";

const STATES = {
  fixed: { mark: "+ FIXED", counted: "fixed", result: "pass", isRare: false },
  "still-fails": { mark: "x STILL FAILS", counted: "failed again", result: "fail", isRare: false },
  "fails-otherwise": { mark: "x FAILS IN ANOTHER WAY", counted: "failed in another way", result: "fail", isRare: true },
  unrelated: { mark: "x NEW", counted: "new", result: "fail", isRare: true },
  "cannot-tell": { mark: "! CANNOT TELL", counted: "cannot tell", result: "inconclusive", isRare: false },
} as const;
const INDENT = 15;

export function outcomeText({ state, lines }: Outcome): string {
  return `${`${STATES[state].mark}  `.padEnd(INDENT)}${lines.map(escapedLines).join(`\n${" ".repeat(INDENT)}`)}\n`;
}

export function verdictOf(outcomes: readonly Outcome[]): Result {
  return worstOf(["pass", ...outcomes.map(({ state }) => STATES[state].result)]);
}

export function countsLine(outcomes: readonly Outcome[]): string {
  if (outcomes.length === 0) return "no failure is open";
  const figures = Object.entries(STATES).flatMap(([state, { counted, isRare }]) => {
    const { length } = outcomes.filter((one) => one.state === state);
    return isRare && length === 0 ? [] : `${length} ${counted}`;
  });
  const verdict = verdictOf(outcomes);
  return lastLine({ verdict }, exitCodeOf(verdict), figures.join(", "), colorsOf(hasColor()));
}
