/** Repairs for duplicates that take effect concurrently. */
import { isConflict, isServerError, name } from "../../../judge/evidence/responses.ts";
import type { FaultWindow } from "../../../model/run/history.ts";
import { apart, bodyOf, CREDENTIAL_SCENARIO, hasUnknownOutcome, isBefore, overlap, statusOf } from "../attempts.ts";
import { effectsFact, executions, freshSuccesses, mayFinishLater, type Pair, raced } from "../executions.ts";
import { destroysState, faultWords, isDuring, triggerOfFault } from "../faults.ts";
import type { Incident } from "../incident.ts";
import type { Repair } from "../repair.ts";
import { ignoresTakenKey, keyWriteFacts } from "../statements.ts";
import { surviveDisconnect } from "./disconnect.ts";
import { cameBetween } from "./interruptions.ts";
import { askTheProvider } from "./provider.ts";

export const handleDuplicateCollision: Repair = {
  id: "handle-duplicate-collision",
  title: "respond to a concurrent duplicate without a server error",
  code: "the request that loses the race gets 409, or the first response",
  text: "The service’s log names the error. Check how the losing request handles a unique violation or a lock conflict.",
  requires:
    "without a fault, only requests with a concurrent duplicate got a 500, and one of the duplicates got a final response",
  recipe: { without: ["fault"], fineWithout: "overlap" },
  evidence(incident) {
    const { history, witnesses, attempts } = incident;
    const failed = witnesses.find((one) => statusOf(one) === 500 && attempts.includes(one));
    if (
      failed === undefined ||
      history.faults.length > 0 ||
      attempts.some(({ attempt }) => attempt.condition === "fails")
    )
      return null;
    const winner = attempts.find(
      (one) =>
        overlap(one, failed) && statusOf(one) !== null && !hasUnknownOutcome(one) && !isConflict(history.contract, one),
    );
    if (winner === undefined || incident.controls.failsAlone()) return null;
    return {
      facts: [
        `${name(failed)} and ${name(winner)} had one key and were in flight together.`,
        "No request without a concurrent duplicate got an unexplained server error.",
      ],
      attempts: [winner, failed],
    };
  },
};

export const releaseOwnClaim: Repair = {
  id: "release-own-claim",
  title: "let a failing request free only a claim that it still holds",
  code: "delete from idempotency_keys where key = $1 and token = $2 and state <> 'completed'",
  text: "Give each claim a new token. A request that fails late must not free the key of the request that took over.",
  requires: "a stalled request failed after its retry had succeeded, and the next retry executed again",
  recipe: { with: ["fault"] },
  explains: [askTheProvider],
  evidence(incident) {
    const { first, faults } = incident;
    const [taker, again] = executions(incident);
    if (taker === undefined || again === undefined || !isServerError(first) || faults.some(destroysState)) return null;
    if (stallOf(incident) === undefined || !overlap(first, taker) || !isBefore(first, again) || !isBefore(taker, again))
      return null;
    return {
      facts: [
        `${name(taker)} executed while ${name(first)} was stalled.`,
        `After ${first.attempt.id} had failed, ${name(again)} got a new response.`,
        effectsFact(incident),
      ],
      attempts: [first, taker, again],
    };
  },
};

export const fenceStalledWork: Repair = {
  id: "fence-stalled-work",
  title: "stop stalled work from committing after a retry has taken over",
  code: "update idempotency_keys set state = 'completed' … where key = $1 and token = $2",
  text: "Give every claim and every takeover a new token, and check it in the transaction of the effect. 0 rows: roll back. No lease is long enough to replace this check.",
  requires: "a retry succeeded while a request or the reconciler was stalled, and both took effect",
  recipe: { with: ["fault"] },
  explains: [askTheProvider],
  evidence(incident) {
    const { first, faults } = incident;
    const reconciler = faults.find(({ fault, phase }) => fault === "delay" && phase === "reconciling");
    const isReconciled =
      reconciler !== undefined &&
      new Set(incident.successes.map(bodyOf)).size > 1 &&
      freshSuccesses(incident).length === 1;
    const stall = isReconciled ? reconciler : stallOf(incident);
    const hasTwoVersions = incident.history.faults.some(({ fault }) => fault === "redeploy");
    if (stall === undefined || hasTwoVersions || faults.some(destroysState) || cameBetween(incident)) return null;
    const pair = raced(incident);
    const taker = isReconciled ? incident.successes[0] : pair?.[0] === first ? pair[1] : undefined;
    if (taker === undefined || taker.invokedAt < stall.from || !isDuring(stall, taker)) return null;
    return {
      facts: [
        `${isReconciled ? "The reconciler" : name(first)} was stalled by ${faultWords(stall)}.`,
        `${name(taker)} came meanwhile, ${apart(first, taker)} after the first request, and succeeded.`,
        effectsFact(incident),
      ],
      attempts: [first, taker],
    };
  },
};

export const atomicTakeover: Repair = {
  id: "atomic-takeover",
  title: "let only one retry take over an unfinished key",
  code: "update idempotency_keys set token = $3, state = 'in_progress' … where key = $1 and token = $2",
  text: "Take the key over in one statement that checks the state that you read. 1 row: do the work. 0 rows: another retry was faster.",
  requires: "after a request failed, two concurrent retries both took effect",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { first } = incident;
    const pair = raced(incident);
    if (pair === null || pair.includes(first) || !hasUnknownOutcome(first) || !isBefore(first, pair[0])) return null;
    // With equal responses, the failed request may have made one of the effects.
    if (executions(incident).length === 0 && first.attempt.condition !== "fails") return null;
    return { facts: [`${name(first)} failed.`, ...raceFacts(incident, pair)], attempts: [first, ...pair] };
  },
};

export const atomicClaim: Repair = {
  id: "atomic-claim",
  title: "let only one of several concurrent duplicates do the work",
  code: "insert into idempotency_keys … on conflict do nothing",
  text: "Decide in one atomic step that all replicas share. Only the request that really inserted the key does the work, and it commits only if it still holds the key. If you use a lock, read the key again after you get it.",
  requires:
    "without a fault, concurrent requests within one lease took effect more than once, and retries in turn did not",
  recipe: { without: ["fault"], fineWithout: "overlap" },
  explains: [atomicTakeover, fenceStalledWork, handleDuplicateCollision, surviveDisconnect],
  evidence(incident) {
    const { attempts, faults, history } = incident;
    const pair = raced(incident) ?? lostRace(incident);
    if (pair === null || faults.length > 0 || attempts.some((one) => hasUnknownOutcome(one) && isBefore(one, pair[0])))
      return null;
    // Another credential or another version can hide a key without any race.
    if (history.scenario.id === CREDENTIAL_SCENARIO || history.faults.some(destroysState)) return null;
    if ((incident.recipe === null && incident.controls.repeatsWithoutFault()) || cameBetween(incident)) return null;
    const { leaseMs } = history.contract;
    const found = {
      facts: [...raceFacts(incident, pair), ...keyWriteFacts(incident)],
      attempts: pair,
      ...(ignoresTakenKey(incident) && { code: "if the insert of the key changed no row: roll back, and replay" }),
    };
    if (leaseMs === "undocumented") return found;
    if (pair[1].invokedAt - pair[0].invokedAt > leaseMs * 1_000) return null;
    const slow = pair.find((one) => one.completedAt - one.invokedAt > leaseMs * 1_000);
    if (slow === undefined) return found;
    const warning = `${name(slow)} took longer than the lease of ${leaseMs} ms, so an expired claim can explain this too.`;
    return { ...found, facts: [...found.facts, warning], rival: fenceStalledWork };
  },
};

/** A request can do the work, and then fail or replay when it finds that the key is taken. */
function lostRace(incident: Incident): Pair | null {
  const { attempts, effects } = incident;
  const [winner] = freshSuccesses(incident);
  if (winner === undefined || mayFinishLater(incident) || executions(incident).length > 0) return null;
  const rivals = attempts.filter((one) => overlap(winner, one));
  const rival = rivals.find(hasUnknownOutcome) ?? rivals[0];
  if (rival === undefined || rivals.length + 1 < (effects?.length ?? 0)) return null;
  return rival.invokedAt < winner.invokedAt ? [rival, winner] : [winner, rival];
}

function stallOf({ faults, first }: Incident): FaultWindow | undefined {
  return faults.find(
    (one) =>
      triggerOfFault(one) === "stall" &&
      isDuring(one, first) &&
      (one.replica ?? first.attempt.replica) === first.attempt.replica,
  );
}

function raceFacts(incident: Incident, [one, other]: Pair): readonly string[] {
  const replicas = [...new Set([one, other].map(({ attempt }) => `replica ${attempt.replica}`))].join(" and ");
  return [
    `${name(one)} and ${name(other)} had one key and were in flight together, on ${replicas}.`,
    effectsFact(incident),
  ];
}
