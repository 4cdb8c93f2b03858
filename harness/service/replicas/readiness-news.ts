/** Says why a replica is not ready while the run still waits for it. */
import { Failure, messageOf } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { lastLines } from "../process/reaper.ts";
import { endOfLog, fixLine } from "../start/likely-fix.ts";

/** Nothing is reported for a start that takes less than this. */
const QUIET_MS = 2_000;
/**
 * A fix is suggested only after this time, because a slow start may log an error or open another port and still
 * succeed.
 */
const FIX_AFTER_MS = 10_000;
/**
 * The most warnings per start. Without a limit, an error whose text keeps changing would be reported again and again.
 */
const WARNINGS_MAX = 3;
const ERROR_LINE = /(error|exception|\bfatal|\bpanic|refused)\b/i;
/** Stack trace lines, which may contain the word "error" without describing one. */
const TRACE_LINE = /^\s*(at |File "|raise |throw |Emitted 'error' event|\(Background on this error)/;

/** Thrown when a replica answers the readiness check with an error status. */
export class NotReadyResponse extends Failure {}

/**
 * Returns a function to call after each failed check. A port that is still closed is shown as progress, not as a
 * warning.
 */
export function readinessNews(name: string, onStep: (step: string) => void, fixIn: (log: string) => string | null) {
  const shown = new Set<string>();
  let warnings = 0;
  const fixAt = performance.now() + FIX_AFTER_MS;
  let nextAt = performance.now() + QUIET_MS;
  return async (problem: unknown, log: string): Promise<void> => {
    if (performance.now() < nextAt || warnings === WARNINGS_MAX) return;
    nextAt = performance.now() + QUIET_MS;
    const logged = (await lastLines(log))
      .split("\n")
      .findLast((line) => ERROR_LINE.test(line) && !TRACE_LINE.test(line));
    // Suggest no fix if the replica responds. Its port is then right, and any startup errors are over.
    const fix = problem instanceof NotReadyResponse || performance.now() < fixAt ? null : fixIn(await endOfLog(log));
    const news = `${name} is not ready yet: ${messageOf(problem)}${logged ? `; it logged: ${logged.trim()}` : ""}`;
    const text = news.replaceAll(/\p{Cc}/gu, " ") + fixLine(fix);
    const isNormal = logged === undefined && fix === null && !(problem instanceof NotReadyResponse);
    const line = isNormal ? `waiting for ${name} to start` : text;
    if (shown.has(line)) return;
    shown.add(line);
    if (isNormal) return onStep(line);
    warnings += 1;
    warn(text);
  };
}
