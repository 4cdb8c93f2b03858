/** Repairs for duplicates that take effect concurrently. */

import type { FaultWindow } from "../../../../model/run/history.ts";
import { isServerError, name } from "../../../../model/run/responses.ts";
import { destroysState, isDuring, triggerOfFault } from "../../../../report/failures/active-faults.ts";
import { faultWords } from "../../../../report/failures/fault-words.ts";
import { apart, bodyOf, CREDENTIAL_SCENARIO, hasUnknownOutcome, isBefore, overlap } from "../attempts.ts";
import { effectsFact, executions, freshSuccesses, mayFinishLater, type Pair, raced } from "../executions.ts";
import { isFineWithout } from "../experiment.ts";
import type { Incident } from "../incident.ts";
import { type Bypass, bypassOf } from "../key-steps.ts";
import { possibleExecutions } from "../proof.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted } from "../statements.ts";
import { completesClaimLate } from "../transactions.ts";
import { claimBeforeWriting, handleDuplicateCollision } from "./collisions.ts";
import { surviveDisconnect } from "./disconnect.ts";
import { cameBetween, commitKeyWithEffect, findEarlierEffect } from "./interruptions.ts";
import { askTheProvider } from "./provider.ts";

export const releaseOwnClaim: Repair = {
  id: "release-own-claim",
  title: "free a key only if this request holds it and has not completed it",
  code: "delete from idempotency_keys where key = $1 and token = $2 and state <> 'completed'",
  text: "Give each claim a new token, and put the token and the unfinished state into the condition of the delete. An error does not prove that the work was rolled back, or that the key is still yours.",
  explains: [askTheProvider, findEarlierEffect],
  evidence(incident) {
    const { first, faults } = incident;
    const bypass = bypassOf(incident);
    if (bypass?.how === "removed") {
      const fact = `${whoOf(bypass)} removed the key with ${quoted(bypass.text)}, when it was completed or held by another request.`;
      return { facts: [fact, effectsFact(incident)], attempts: [...possibleExecutions(incident), bypass.by ?? first] };
    }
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
  statement: "last-write",
  needsKeyBesideEffect: true,
  explains: [askTheProvider],
  evidence(incident) {
    const { first, faults } = incident;
    if (faults.length === 0) return tookOver(incident);
    const rival = completesClaimLate(incident) && { rival: commitKeyWithEffect };
    const reconciler = faults.find(({ fault, phase }) => fault === "delay" && phase === "reconciling");
    const isReconciled =
      reconciler !== undefined &&
      // Later replays would show which response was stored. Minimised failures, and clients that stop at a success,
      // have no such replays.
      (incident.recipe !== null ||
        incident.successes.length === 1 ||
        new Set(incident.successes.map(bodyOf)).size > 1) &&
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
      ...rival,
    };
  },
};

export const atomicTakeover: Repair = {
  id: "atomic-takeover",
  title: "let only one retry take over an unfinished key",
  code: "update idempotency_keys set token = $3, state = 'in_progress' … where key = $1 and token = $2",
  text: "Take the key over in one statement that checks the state that you read. 1 row: do the work. 0 rows: another retry was faster.",
  statement: "first-write",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { first } = incident;
    const pair = raced(incident);
    if (pair === null || pair.includes(first) || !hasUnknownOutcome(first) || !isBefore(first, pair[0])) return null;
    // Unless the responses prove two executions, one effect may come from the failed request instead of a second
    // takeover.
    if (executions(incident).length === 0 && first.attempt.condition !== "fails") return null;
    return { facts: [`${name(first)} failed.`, ...raceFacts(incident, pair)], attempts: [first, ...pair] };
  },
};

export const atomicClaim: Repair = {
  id: "atomic-claim",
  title: "let only one of several concurrent duplicates do the work",
  code: "insert into idempotency_keys … on conflict do nothing",
  text: "Decide in one atomic step that all replicas share. Only the request that really inserted the key does the work, and it commits only if it still holds the key. If you use a lock, read the key again after you get it.",
  statement: "first-use",
  recipe: { without: ["fault"], fineWithout: "overlap" },
  explains: [atomicTakeover, fenceStalledWork, claimBeforeWriting, handleDuplicateCollision, surviveDisconnect],
  evidence(incident) {
    const { attempts, faults, history } = incident;
    const pair = raced(incident) ?? lostRace(incident);
    if (pair === null || faults.length > 0 || attempts.some((one) => hasUnknownOutcome(one) && isBefore(one, pair[0])))
      return null;
    // Skips changed credentials, restarts, and deployments, which can make the service miss a key without any race.
    if (history.scenario.id === CREDENTIAL_SCENARIO || history.faults.some(destroysState)) return null;
    if ((incident.recipe === null && incident.controls.repeatsWithoutFault()) || cameBetween(incident)) return null;
    const { leaseMs } = history.contract;
    const { fact, ...text } = gapOf(incident);
    const found = { facts: [...(fact ? [fact] : []), ...raceFacts(incident, pair)], attempts: pair, ...text };
    // Names an alternative repair, because a lease that expires before the key is completed also admits a duplicate.
    if (completesClaimLate(incident)) return { ...found, rival: commitKeyWithEffect };
    if (leaseMs === "undocumented") return found;
    if (pair[1].invokedAt - pair[0].invokedAt > leaseMs * 1_000) return null;
    const slow = pair.find((one) => one.completedAt - one.invokedAt > leaseMs * 1_000);
    if (slow === undefined) return found;
    const warning = `${name(slow)} took longer than the lease of ${leaseMs} ms, so an expired claim can explain this too.`;
    return { ...found, facts: [...found.facts, warning], rival: fenceStalledWork };
  },
};

/** Describes what is missing in the way this service claims a key. */
function gapOf(incident: Incident): { readonly fact?: string; readonly text?: string } {
  if (isFineWithout(incident.recipe, "second-replica"))
    return {
      fact: "Concurrent duplicates took effect once when they went to the same replica.",
      text: "What keeps duplicates apart seems to live in one process, such as a mutex or a map. Decide in the store that all replicas share: write a unique key before the effect or in its transaction, and replay if it exists.",
    };
  const bypass = bypassOf(incident);
  if (bypass === null) return {};
  const [who, statement] = [whoOf(bypass), quoted(bypass.text)];
  switch (bypass.how) {
    case "read-before-lock":
      return {
        fact: `${who} ran ${statement} before it had its lock, and not after.`,
        text: "Read the key again after you get the lock. Another request may have completed it while this one waited.",
      };
    case "ignored":
      return {
        fact: `${who} could not write the key with ${statement}, and committed its effect anyway.`,
        text: "The store already tells the request that it lost. Write the key before the effect or in its transaction. If that changes no row, roll back and replay.",
      };
    case "found":
      return {
        fact: `${who} found the key with ${statement}, and did the work anyway.`,
        text: "The store already shows that another request holds the key. If a key is claimed and has no response yet, respond 409 or wait for that response. Do the work only after this request has claimed the key.",
      };
    case "not-unique":
      return {
        fact: `Both requests inserted the key with ${statement}.`,
        text: "Give the key a unique constraint, and insert it before the effect or in its transaction. The request that loses must roll back and replay.",
      };
    default:
      return {};
  }
}

/** Detects a takeover from a first request that was slow without any fault. */
function tookOver(incident: Incident): Evidence | null {
  const bypass = bypassOf(incident);
  const pair = raced(incident);
  if (bypass?.how !== "taken-over" || pair === null || pair[0] !== incident.first || cameBetween(incident)) return null;
  const fact = `${whoOf(bypass)} took the key over with ${quoted(bypass.text)} while the other request still ran.`;
  return { facts: [fact, ...raceFacts(incident, pair)], attempts: pair };
}

function whoOf({ by }: Bypass): string {
  return by === undefined ? "A request" : name(by);
}

/** Detects a race whose loser did the work, and only then failed or replayed because the key was taken. */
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
