/**
 * Reconstructs steps for a scenario that has no trace, from its recorded calls and the statements of an interleaving.
 */

import { callsOf } from "../../model/run/calls-of.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { PROCESSOR } from "../../model/run/outbound.ts";
import type { TracedCall, TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { orderOf } from "../reported-interleaving.ts";
import { deedsOf } from "./deeds.ts";
import type { Deed } from "./timeline.ts";

/** The tolerance for matching the two records of one call, whose timestamps are taken separately. */
const SAME_MICROS = 2_000;

/** A call without a timestamp gets the time `Infinity`. */
export function recordedDeedsOf(history: History, requests: readonly Recorded[]): readonly Deed[] {
  const calls = callStepsOf(history, requests);
  const untimed = calls.filter(({ at }) => at === Infinity);
  return [
    ...deedsOf(
      history,
      calls.filter((call) => !untimed.includes(call)),
      requests,
    ),
    ...untimed.map((step): Deed => ({ step, makers: [], names: step.names, fate: "committed" })),
    ...interleavedDeedsOf(history, requests),
  ];
}

/**
 * Attributes traced calls that have no key or marker. The history's list of calls may have attributed them another way,
 * such as by an id. The two records are matched by route, id, and time.
 */
export function withTies(
  history: History,
  steps: readonly TracedStep[],
  requests: readonly Recorded[],
): readonly TracedStep[] {
  const tied = callStepsOf(history, requests);
  return steps.map((step) => {
    if (step.type !== "call" || step.names.length > 0) return step;
    const isSame = ({ route, id, at }: TracedCall): boolean =>
      route === step.route && id === step.id && Math.abs(at - step.at) < (id === undefined ? SAME_MICROS : Infinity);
    return { ...step, names: tied.find(isSame)?.names ?? [] };
  });
}

function callStepsOf(history: History, requests: readonly Recorded[]): readonly TracedCall[] {
  return [...new Set(requests.map(({ attempt }) => attempt.reference))].flatMap((reference) => {
    const names = requests.flatMap(({ attempt }) => (attempt.reference === reference ? attempt.id : []));
    return callsOf(history, reference).map((call): TracedCall => {
      const { at, dependency, route, noun, key, undeclaredKey, result, id, status } = call;
      const isProcessor = dependency === PROCESSOR;
      return {
        type: "call",
        at: isProcessor ? Infinity : at,
        endedAt: null,
        names,
        route,
        key,
        result,
        dependency: isProcessor ? "processor" : dependency,
        noun: result === "read" ? null : noun,
        ...(undeclaredKey !== undefined && { undeclaredKey }),
        ...(id !== undefined && { id }),
        ...(status !== undefined && { says: { "/status": status } }),
      };
    });
  });
}

/**
 * Converts the statements of an interleaving. The scheduler records each statement's request but not its transaction,
 * so a write counts as committed only if its request later commits without any error.
 */
function interleavedDeedsOf(history: History, requests: readonly Recorded[]): readonly Deed[] {
  const order = orderOf(history, { attempts: requests.map(({ attempt }) => attempt.id), key: null });
  const steps = order?.steps ?? [];
  const late = requests.flatMap(({ attempt }) =>
    (history.footprints?.tallies.get(attempt.reference) ?? []).flatMap(({ site, isLate, isMain }) =>
      isLate && !isMain ? site : [],
    ),
  );
  return steps.map(({ attemptId, at, replica, text, result, hasWaited }, index) => {
    const later = steps.slice(index).filter((one) => one.attemptId === attemptId);
    const isCommitted =
      later.some((one) => one.text === "commit") &&
      !later.some((one) => /^(error|rollback|the connection)/i.test(one.result));
    const [, written] = /\b(?:insert into|update|delete from) ([\w.]+)/.exec(text) ?? [];
    const step: TracedStatement = {
      type: "statement",
      at,
      endedAt: at,
      replica,
      names: [],
      connection: 0,
      transaction: index,
      text,
      result,
      kind: text === "commit" || text === "rollback" ? text : written === undefined ? "read" : "write",
      reads: /\bfrom ([\w.]+)/.exec(text)?.slice(1) ?? [],
      writes: written === undefined ? [] : [written],
      ...(result.startsWith("error") && { hasFailed: true }),
      ...(hasWaited && { hasWaited }),
    };
    return {
      step,
      // Leave a background job's writes unattributed. The scheduler assigns all statements of a replica to its request,
      // including those of jobs.
      makers: late.includes(written ?? "") ? [] : requests.filter(({ attempt }) => attempt.id === attemptId),
      names: [],
      fate: isCommitted ? "committed" : "unknown",
    };
  });
}
