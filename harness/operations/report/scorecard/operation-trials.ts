/** Splits the results of one scenario by operation and by scorecard column. */

import { grouped } from "../../../core/grouped.ts";
import type { Found } from "../../../model/judging/found.ts";
import type { ScenarioVerdict } from "../../../model/judging/judgement.ts";
import { situationOf } from "../../../model/run/contract-checks.ts";
import type { History, OperationRecord } from "../../../model/run/history.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import { SITUATION_IDS, type SituationId } from "../../../model/run/scorecard.ts";
import { requestsOf, type Sequence, sequenceIndexOf } from "../../../model/run/sequence.ts";
import {
  columnOfFault,
  columnOfTrial,
  columnsOfScenario,
  scenariosThatEarn,
} from "../../../report/scenario-columns.ts";
import { throttledOperations } from "../../judge/rate-limit.ts";
import { groupObstacles } from "../../judge/trials/related/related-footprints.ts";

interface Placed {
  /** The scenario id, or the description of a group's trial. */
  readonly name: string;
  readonly situation: SituationId;
  /** The requests really were in the situation. False for a request that the fault did not hit. */
  readonly isReached: boolean;
  readonly group?: RelatedGroup;
  /** The name of the group's request or message that the fault hit. */
  readonly faulted?: string | undefined;
}

export interface OperationTrial extends Placed {
  readonly endpoint: string;
  /** A rate limit kept some requests from reaching their situation. */
  readonly isThrottled: boolean;
  readonly scenario: ScenarioVerdict;
  readonly found: readonly Found[];
  /** Why the trial is undecided. */
  readonly open: string | undefined;
}

/** `violations` must belong to this scenario. */
export function trialsOf(scenario: ScenarioVerdict, violations: readonly Found[]): readonly OperationTrial[] {
  const { history } = scenario;
  const blamed = grouped(
    violations.flatMap((found) => found.violation.attempts.map((id) => ({ id, found }))),
    ({ id }) => id,
  );
  const throttled = throttledOperations(history);
  const placesOf = placer(history);
  const all = history.operations.flatMap((operation) => {
    const places = placesOf(operation);
    const isThrottled = throttled.has(operation);
    return [...new Set(operation.kinds.map(({ endpoint }) => endpoint))].flatMap((endpoint) => {
      const own = blamed.size === 0 ? [] : operation.attempts.filter(({ attempt }) => attempt.endpoint === endpoint);
      const found = own.flatMap(({ attempt }) => blamed.get(attempt.id) ?? []).map((one) => one.found);
      // Shows a violation only in the last column, which has the strongest disturbance.
      return (found.length > 0 ? places.slice(-1) : places).map((place) => ({
        ...place,
        endpoint,
        found,
        isThrottled,
        isReached: place.isReached && !isThrottled && !isBystander(endpoint, place),
      }));
    });
  });
  const placed = new Set(all.flatMap(({ found }) => found));
  const blameless = violations.find((one) => one.state === "broken" && !placed.has(one));
  const reasonFor = openReasons(scenario);
  return [...grouped(all, ({ endpoint, situation, name }) => `${endpoint} ${situation} ${name}`).values()].map(
    (same) => ({
      ...same[0],
      scenario,
      isReached: same.some(({ isReached }) => isReached),
      found: same.flatMap(({ found }) => found),
      open: blameless ? `${blameless.invariant} failed, and names no request` : reasonFor(same[0].group),
    }),
  );
}

function isBystander(endpoint: string, { group, faulted }: Placed): boolean {
  return faulted !== undefined && faulted !== endpoint && group?.members.includes(endpoint) === true;
}

/** Returns why a group is undecided. One group's obstacle does not affect the other groups of its scenario. */
function openReasons({ history, reasons }: ScenarioVerdict): (group: RelatedGroup | undefined) => string | undefined {
  const ofGroups = new Map(history.related?.map((group) => [group, groupObstacles(group).join("; ")]));
  const joined = history.footprints?.obstacles?.join("; ");
  const [ofAll] = reasons.filter((reason) => !joined || !reason.endsWith(joined));
  return (group) => (group ? ofGroups.get(group) || ofAll : reasons[0]);
}

function placer(history: History): (operation: OperationRecord) => readonly Placed[] {
  const name = situationOf(history);
  const columns = columnsOfScenario(name);
  const [first = "retry"] = columns;
  const checksOfRecovery = new Set(history.recoveries.flatMap(({ attempts }) => attempts));
  const ofGroups = new Map(
    history.related?.flatMap((group) => group.trials.map((trial) => [trial.reference, { group, trial }] as const)),
  );
  const reachedBy = (operation: OperationRecord): readonly SituationId[] => {
    const isRecoveryCheck =
      checksOfRecovery.size > 0 && operation.attempts.every(({ attempt }) => checksOfRecovery.has(attempt.id));
    if (isRecoveryCheck || history.related) return [];
    const sequence = history.scenario.batch?.sequences[sequenceIndexOf(operation.operation) ?? -1];
    if (sequence) return [...columnsOfRequests(sequence), ...columnsOfFaults(history, operation)];
    if (columns.length > 1) return columnsOfFaults(history, operation);
    return scenariosThatEarn(first).includes(name) ? columns : [];
  };
  return (operation) => {
    const { group, trial } = ofGroups.get(operation.reference) ?? {};
    if (group && trial) {
      const column = columnOfTrial(group, trial);
      return [
        {
          name: trial.words,
          situation: column ?? first,
          isReached: column !== undefined,
          group,
          faulted: trial.fault?.member,
        },
      ];
    }
    const reached = reachedBy(operation);
    if (reached.length === 0) return history.related ? [] : [{ name, situation: first, isReached: false }];
    // A scenario outside the `lease` column can outlast a lease only if its length is known.
    const endsLease = columns.includes("lease") || typeof history.contract.leaseMs === "number";
    return SITUATION_IDS.filter((one) => reached.includes(one)).map((situation) => ({
      name,
      situation,
      isReached: situation !== "lease" || endsLease,
    }));
  };
}

/** The columns of the faults that fired at this operation, or else of the untargeted faults that fired while it ran. */
function columnsOfFaults({ faults }: History, { operation, attempts }: OperationRecord): readonly SituationId[] {
  const own = faults.filter((one) => one.operation === operation);
  const during = faults.filter(
    (one) =>
      one.operation === null &&
      attempts.some(({ invokedAt, completedAt }) => invokedAt <= one.until && one.from <= completedAt),
  );
  return (own.length > 0 ? own : during).map(({ fault }) => columnOfFault(fault));
}

function columnsOfRequests({ steps, sendsAgain }: Sequence): readonly SituationId[] {
  const requests = steps.flatMap(requestsOf);
  const reuses = (variant: string): boolean =>
    requests.some(
      (one) =>
        one.variant === variant &&
        requests.some((other) => other !== one && other.key === one.key && other.variant === "plain"),
    );
  const bursts = steps.map((step) => requestsOf(step).map(({ key, variant }) => `${key} ${variant}`));
  const has: Partial<Record<SituationId, boolean>> = {
    retry: sendsAgain,
    "at-once": bursts.some((sent) => new Set(sent).size < sent.length),
    payload: reuses("other-payload"),
    user: reuses("other-caller"),
    races: bursts.some((sent) => new Set(sent).size > 1),
  };
  return SITUATION_IDS.filter((one) => has[one]);
}
