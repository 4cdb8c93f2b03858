/**
 * A probe for readiness may send a statement that requests send too, such as the lookup of a user. The recorder then
 * takes it for a poll, and no step of its transaction would belong to a request.
 */
import { grouped } from "../../core/grouped.ts";
import type { Recorded } from "../../model/run/history.ts";
import type { Trace, TracedStatement, TracedStep } from "../../model/run/trace.ts";

/** Gives a read back to the requests if each of them has it, nothing else has it, and it comes before any write. */
export function withOwnStatements(trace: Trace, requests: readonly Recorded[]): Trace {
  const statements = trace.steps.filter((step) => step.type === "statement");
  const writtenAt = statements.find(({ writes }) => writes.length > 0)?.at ?? Infinity;
  const served = requests.filter((one) => statements.some((step) => usesData(step) && isDuring(step, one)));
  const isOfRequests = (same: readonly [TracedStatement, ...TracedStatement[]]): boolean =>
    served.length > 1 &&
    same[0].at < writtenAt &&
    same.every((step) => served.some((one) => isDuring(step, one))) &&
    served.every((one) => same.some((step) => isDuring(step, one)));
  const polls = statements.filter((step) => step.isBackground && usesData(step));
  const own = new Set([...grouped(polls, ({ text }) => text).values()].filter(isOfRequests).flat());
  const steps = trace.steps.map((step): TracedStep => {
    if (step.type !== "statement" || !own.has(step)) return step;
    const { isBackground: _, ...ofRequest } = step;
    return ofRequest;
  });
  return { ...trace, steps };
}

function usesData({ kind }: TracedStatement): boolean {
  return kind === "read" || kind === "write";
}

function isDuring({ at, replica, worker }: TracedStatement, { attempt, invokedAt, completedAt }: Recorded): boolean {
  return (
    worker === undefined && attempt.replica === (replica ?? attempt.replica) && invokedAt <= at && at <= completedAt
  );
}
