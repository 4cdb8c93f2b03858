/** The interleaving that shows a violation, with its statements, and how many interleavings there are. */
import type { Explored, History, RunInterleaving } from "../model/run/history.ts";
import type { Violation } from "../model/run/invariant.ts";
import type { Report, ReportedViolation } from "./report.ts";

/** The most statements to list. The report only counts the rest, and the history has them all. */
const STEPS_LISTED_MAX = 60;

/** Returns null if no interleaving shows the violation. */
export function reportedInterleaving(
  history: History,
  violation: Pick<Violation, "attempts" | "key">,
): NonNullable<ReportedViolation["order"]> | null {
  const order = orderOf(history, violation);
  if (order === null) return null;
  const { endpoint, start, number, switches, sides, moves, attempts, steps } = order;
  const explored = history.explored.find((one) => one.endpoint === endpoint && one.start === start);
  const isWhole = explored !== undefined && explored.left === 0;
  return {
    endpoint,
    start,
    number,
    ...(isWhole ? { of: explored.played } : {}),
    switches,
    sides: [...sides],
    ...(moves && { moves: [...moves] }),
    steps: steps.slice(0, STEPS_LISTED_MAX).map(({ attemptId, replica, text, result, hasWaited }) => ({
      request: attempts.indexOf(attemptId),
      replica,
      text,
      result,
      ...(hasWaited ? { hasWaited } : {}),
    })),
    ...(steps.length > STEPS_LISTED_MAX ? { moreSteps: steps.length - STEPS_LISTED_MAX } : {}),
  };
}

/**
 * Finds the interleaving behind a violation. Also matches by operation, because the violation may name only later
 * retries.
 */
export function orderOf(
  { interleavings, attempts }: History,
  violation: Pick<Violation, "attempts" | "key">,
): RunInterleaving | null {
  if (interleavings.length === 0) return null;
  const direct = interleavings.find((order) => order.attempts.some((id) => violation.attempts.includes(id)));
  if (direct !== undefined) return direct;
  const operations = new Set(
    attempts.flatMap(({ attempt }) => (violation.attempts.includes(attempt.id) ? [attempt.operation] : [])),
  );
  const ids = new Set(attempts.flatMap(({ attempt }) => (operations.has(attempt.operation) ? [attempt.id] : [])));
  return interleavings.find((order) => order.attempts.some((id) => ids.has(id))) ?? null;
}

export function reportedInterleavings(histories: readonly History[]): NonNullable<Report["orders"]> {
  return histories.flatMap(({ scenario, explored }) =>
    explored.map(({ endpoint, start, played, left, switches, reason, gaps }: Explored) => ({
      scenario: scenario.id,
      endpoint,
      start,
      played,
      left,
      switches,
      ...(reason === undefined ? {} : { reason }),
      ...(gaps && { gaps: [...gaps] }),
    })),
  );
}
