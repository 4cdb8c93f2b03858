/** Says why a replica is not ready while the run still waits for it. */
import { messageOf } from "../core/fail.ts";
import { warn } from "../core/warning.ts";
import { lastLines } from "./process/reaper.ts";

/** A start that is over by then needs no comment. */
const QUIET_MS = 2_000;
/** Limit for errors whose text keeps changing. */
const WARNINGS_MAX = 3;
const ERROR_LINE = /(error|exception|\bfatal|\bpanic|refused)\b/i;

/** The replica listens, and responds with an error. */
export class NotReadyResponse extends Error {}

/** Returns what to call after each failed check. A port that is still closed is only progress. */
export function readinessNews(name: string, onStep: (step: string) => void) {
  const shown = new Set<string>();
  let warnings = 0;
  let nextAt = performance.now() + QUIET_MS;
  return async (problem: unknown, log: string): Promise<void> => {
    if (performance.now() < nextAt || warnings === WARNINGS_MAX) return;
    nextAt = performance.now() + QUIET_MS;
    const logged = (await lastLines(log)).split("\n").findLast((line) => ERROR_LINE.test(line));
    const news = `${name} is not ready yet: ${messageOf(problem)}${logged ? `; it logged: ${logged.trim()}` : ""}`;
    const text = news.replaceAll(/\p{Cc}/gu, " ");
    if (shown.has(text)) return;
    shown.add(text);
    if (logged === undefined && !(problem instanceof NotReadyResponse)) return onStep(text);
    warnings += 1;
    warn(text);
  };
}
