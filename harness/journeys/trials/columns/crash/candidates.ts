/** Plans where to kill the service, from the commits and calls that a request makes in its baseline run. */

import { type CandidateRule, implied, impossible } from "../../../../model/run/candidates.ts";
import { type PlannedTrial, settled, toPlay } from "../../../plans/planned-trial.ts";
import { faultTrial, type Handler, loopRuleOf, type ObservedStep } from "../../../plans/route-plans.ts";

const NOTHING_DONE = impossible("kill-before-any-effect", "a kill before the first effect leaves nothing behind");
const ALL_DONE = impossible("kill-after-only-commit", "a kill after the only commit leaves all of the work done");
const AS_ERROR = implied("kill-as-error", "an error at that step has left the same state");
const ONLY_RECORDS = implied("kill-at-records", "that commit has only logs or caches");
const AS_LOST_RESPONSE = implied("kill-as-lost-response", "a kill after the last commit acts as a lost response");

interface KillFacts {
  readonly isOnce: boolean;
  /**
   * The points at which an injected error has already stopped the request. Each is given as the number of commits and
   * calls before that point. A kill there would leave the same state as the error, so `--quick` skips the kill.
   */
  readonly stops: ReadonlySet<number>;
  /**
   * The request's log and cache tables.
   * If a commit writes only these tables, a kill before it and a kill after it leave the same business data.
   */
  readonly records: readonly string[];
  /**
   * Whether the request writes to a store.
   * If so, and no proxy sees its commits, as with SQLite, we must assume that a commit precedes each call.
   */
  readonly hasRows?: boolean;
}

/**
 * Plans trials that kill the process. One kill between two commits or calls is enough, because any moment there leaves
 * the same state. A kill before the first commit or call matters only if the response was already sent. A kill after
 * the last commit or call acts as a lost response, which matters if the request must be idempotent.
 */
export function killTrials(
  { member, points }: Handler,
  isQuick: boolean,
  { isOnce, stops, records, hasRows = false }: KillFacts,
): readonly PlannedTrial[] {
  const isOfRecords = ({ commits = [], at }: ObservedStep): boolean =>
    isQuick && !isOnce && !at.isLate && commits.length > 0 && commits.every((table) => records.includes(table));
  const durable = points.filter((one) => one.isDurable && one.at.statement);
  const effects = durable.filter((one) => !isOfRecords(one));
  const isTried = (effect: ObservedStep): boolean =>
    stops.has(points.filter(({ isDurable }) => isDurable).indexOf(effect));
  const isCall = (one: ObservedStep | undefined): boolean => one?.at.kind === "call";
  // Always kill between a commit and a call, even if an injected error has stopped the request there.
  // The results may differ, because only a kill restarts the service, and the restart may recover the unfinished work.
  const isBesideCall = (one: ObservedStep, index: number): boolean =>
    effects.every(isCall) ? hasRows : index > 0 && isCall(one) !== isCall(effects[index - 1]);
  const ruleOf = (one: ObservedStep): CandidateRule | false => {
    const index = effects.indexOf(one);
    if (index < 0) return ONLY_RECORDS;
    if (!isQuick || one.at.isLate || isBesideCall(one, index)) return loopRuleOf(one, points);
    return index === 0 ? NOTHING_DONE : isTried(one) ? AS_ERROR : loopRuleOf(one, points);
  };
  const before = durable.map((one) =>
    settled(faultTrial(member, { id: "kill", at: one.at, isAfter: false }), ruleOf(one)),
  );
  const needsOneKill = isOnce && toPlay(before).length === 0;
  return [
    ...before,
    // Fail a job's call and then kill the process, because the scheduled retry may exist only in memory.
    ...effects
      .filter(({ at }) => at.isLate && at.kind === "call")
      .map((one) =>
        settled(faultTrial(member, { id: "call-failed", at: one.at, thenKills: true }), loopRuleOf(one, points)),
      ),
    ...effects
      .slice(-1)
      .map(({ at }) =>
        settled(
          faultTrial(member, { id: "kill", at, isAfter: true }),
          isQuick &&
            at.kind !== "call" &&
            !needsOneKill &&
            (effects.length === 1 && !at.isLate ? ALL_DONE : AS_LOST_RESPONSE),
        ),
      ),
  ];
}
