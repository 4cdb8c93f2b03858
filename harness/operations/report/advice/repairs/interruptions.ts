/** Repairs for an effect that is duplicated or lost when a request fails halfway. */

import { hasResponse, isMarkedReplay, isMismatch, isRejected, name } from "../../../../model/run/responses.ts";
import { isWorkFault } from "../../../../model/run/work.ts";
import { isFile } from "../../../../model/run/writes.ts";
import { destroysState, isDuring, triggerOfFault } from "../../../../report/failures/active-faults.ts";
import { faultWords, workerIn } from "../../../../report/failures/fault-words.ts";
import { bodyOf, hasUnknownOutcome, isBefore, isSameRequest, isSameResponse, overlap } from "../attempts.ts";
import { effectsFact, freshSuccesses, mayFinishLater, type Pair, repeatedAfterFailure } from "../executions.ts";
import type { Incident } from "../incident.ts";
import { isOfJob } from "../ingredients.ts";
import { bypassOf, storedTooEarly } from "../key-steps.ts";
import { staysInOneDatabase } from "../preconditions.ts";
import type { Evidence, Repair } from "../repair.ts";
import { lockOf, quoted, repeatedWriteOf } from "../statements.ts";
import { keyCommitOf } from "../transactions.ts";
import { surviveDisconnect } from "./disconnect.ts";
import { failedAndRefused, refusedForProvider } from "./refusals.ts";
import { wrongSitesOf } from "./stores.ts";

export const findEarlierEffect: Repair = {
  id: "find-earlier-effect",
  title: "let a repeated execution find the effect of the first one",
  code: "insert into … (operation_id, …) values ($1, …) on conflict (operation_id) do nothing",
  text: "An error or a lost connection does not prove a rollback. Whatever repeats the write must find the first one: a retry of the client, a retry loop, or a second worker. Give the effect a unique id that is derived from the key, and respond with the effect that exists.",
  evidence: (incident) =>
    repeatedAlone(incident) ?? (incident.invariant === "totals-count-once" ? null : failedAndRepeated(incident)),
};

export const resumeAfterFailure: Repair = {
  id: "resume-after-failure",
  title: "let a retry finish what the failed request began",
  code: "retry: find what exists for this key, do the rest, and respond with the result",
  text: "A stored key, a message id, or other data of a failed request does not prove that its work was committed. Resume from that data, or remove it when the request fails.",
  statement: "first-write",
  recipe: { with: ["fault"] },
  evidence(incident) {
    if (incident.violation.harm === "lost") return failedAndSkipped(incident);
    return (
      refusedForProvider(incident) ?? (incident.invariant === "refusal-is-true" ? failedAndRefused(incident) : null)
    );
  },
};

export const commitKeyWithEffect: Repair = {
  id: "commit-key-with-effect",
  title: "commit the key and the effect in one transaction",
  code: "begin; insert the effect; complete the key; commit",
  text: "Then a failure leaves both or neither. Commit only if the request still holds the key. After an error, free only a key that is not completed.",
  needsKeyBesideEffect: true,
  explains: [findEarlierEffect, resumeAfterFailure, surviveDisconnect],
  precondition: staysInOneDatabase,
  evidence(incident) {
    const {
      violation,
      history: { records, observations, run },
      last,
    } = incident;
    if (wrongSitesOf(incident).some(isFile)) return null;
    const commit = keyCommitOf(incident);
    // True if the effect was already committed when the key check refused the request.
    const isTooLate = violation.kind === "effect-of-refused-request" && commit.when === "after";
    const isRefused = isRefusedForKey(incident) || isRefusedForOwnEffect(incident);
    if (violation.kind === "effect-of-refused-request" && !(isTooLate && isRefused)) return null;
    if (violation.harm === undefined || isTooLate)
      return "fact" in commit ? { facts: [`${violation.message}.`, commit.fact], attempts: [last] } : null;
    const isLost = violation.harm === "lost";
    const found = isLost ? failedAndSkipped(incident) : (failedAndRepeated(incident) ?? cameBetween(incident));
    if (found === null) return null;
    const early = isLost ? storedTooEarly(incident, incident.first) : undefined;
    if (early !== undefined) {
      const fact = `${name(incident.first)} ran ${quoted(early)}. That stayed when its effect was rolled back.`;
      const text =
        "This write tells a retry that the work is done. Make it in the transaction of the effect, or only after that has committed.";
      return { ...found, facts: [fact, ...found.facts], text };
    }
    if ("fact" in commit)
      return isLost && commit.when === "after" ? null : { ...found, facts: [...found.facts, commit.fact] };
    const { key } = last.attempt;
    // In a slow run, the record may have expired before the last snapshot.
    const earlier = observations
      .flatMap((one) => one.records ?? [])
      .flatMap((one) => (one.key === key ? one.state : []));
    const states = [...earlier, ...(records.known ? (records.value.get(key ?? "") ?? []) : [])];
    const isCompleted = states.some((state) => run.completedStates.includes(state));
    // A replayed response proves that the failed request stored its response.
    const isStored = found.attempts.some((one) => hasResponse(one) && isMarkedReplay(run.contract, one));
    if (!isLost || commit.when !== "unknown" || !isCompleted || !isStored) return null;
    return {
      ...found,
      facts: [...found.facts, "The key’s completed record and its response were committed without the effect."],
    };
  },
};

export const confirmAfterCommit: Repair = {
  id: "confirm-after-commit",
  title: "confirm only work that can no longer be lost",
  code: "await commit; then respond",
  text: "Respond with an error if a write or the commit fails. If a worker does the work later, keep its task stored until the effect is committed, and give the time until its retry as work.comesBackMs.",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { first, successes, effects, faults, witnesses, violation } = incident;
    const fault = faults.find(
      (one) => ["error", "crash"].includes(triggerOfFault(one)) && one.fault !== "processor" && one.link !== "client",
    );
    if (fault === undefined || !successes.includes(first) || hasLostStore(incident)) return null;
    // The first request's effect can be lost even if an effect exists, because a retry may have created one with
    // another id.
    const isOwnLost = violation.kind === "missing-effect" && witnesses.every((one) => one === first);
    const isPartLost = violation.harm === "lost" && isWorkFault(fault.fault);
    if (effects?.length !== 0 && !isOwnLost && !isPartLost) return null;
    // If different payloads succeeded, the success may be a replay for another payload, which is a different defect.
    if (successes.some(({ attempt }) => attempt.fingerprint !== first.attempt.fingerprint)) return null;
    return {
      facts: [
        `${name(first)} reported success ${isDuring(fault, first) ? "under" : "before"} ${faultWords(fault, [], workerIn(incident.history))}.`,
        effects?.length === 0 ? effectsFact(incident) : `${violation.message}.`,
      ],
      attempts: isDuring(fault, first) ? [first] : [first, incident.attempts.at(-1) ?? first],
    };
  },
};

/** Detects a write of a single request that a retry loop or a second worker repeated. */
function repeatedAlone(incident: Incident): Evidence | null {
  const { attempts, successes, effects, faults, history, first } = incident;
  const fresh = freshSuccesses(incident);
  // Retries that are referred to the first request's job start no new work.
  const hasOneJob = history.jobs.some((job) => fresh.every(({ attempt }) => job.attempts.includes(attempt.id)));
  const idle = hasOneJob || nameOneEffect(incident) ? fresh.slice(1) : [];
  // Lists the attempts that may have executed. That includes concurrent ones that got a replay, because they may have
  // executed first.
  const able = attempts.filter((one) =>
    successes.includes(one)
      ? (fresh.includes(one) && !idle.includes(one)) || overlap(first, one) || one === first
      : one.outcome.kind !== "refused",
  );
  const isPart = incident.invariant === "totals-count-once";
  const isTwice = isPart ? incident.violation.harm === "twice" : (effects?.length ?? 0) > 1;
  // Without a fault, or for a secondary write, a replay may have written too. Those cases need a single attempt.
  const isAlone = attempts.length === 1;
  // Skips writes of background jobs, which have their own repairs in work.ts.
  if (isAlone && isOfJob(incident)) return null;
  if (able.length !== 1 || !isTwice || ((faults.length === 0 || isPart) && !isAlone)) return null;
  const others =
    attempts.length === 1
      ? "No other request had its key."
      : "Every other request with its key was a replay, or never connected.";
  return {
    facts: [
      `Only ${name(able[0] ?? first)} can have executed. ${others}`,
      isPart ? `${incident.violation.message}.` : effectsFact(incident),
    ],
    attempts: able,
    ...(isPart && perTryText(incident)),
  };
}

/** Specific advice for when only a call failed, so that no commit was in doubt. */
function perTryText(incident: Incident): Pick<Evidence, "text"> | null {
  const { faults } = incident;
  const write = repeatedWriteOf(incident);
  if (write === undefined || faults.length === 0 || faults.some(({ fault }) => fault !== "processor")) return null;
  return {
    text: `When a call fails, the service tries the work again and repeats ${quoted(write)}. Make this write only with the final change of state, when the work is done or given up, and not for each try.`,
  };
}

function failedAndRepeated(incident: Incident): Evidence | null {
  const pair = repeatedAfterFailure(incident);
  if (pair === null || incident.controls.repeatsWithoutFault() || (incident.effects?.length ?? 0) < 2) return null;
  // After a data loss, requires proof of separate commits, because a store that lost a completed key shows the same
  // symptoms.
  if (hasLostStore(incident) && !("fact" in keyCommitOf(incident))) return null;
  return { facts: [retryFact(pair), effectsFact(incident)], attempts: pair };
}

/**
 * Detects a duplicate that arrived between the commits of the effect and of the key, despite a lock or during a fault.
 */
export function cameBetween(incident: Incident): Evidence | null {
  const { faults, effects, attempts, first, recipe, controls } = incident;
  if (keyCommitOf(incident).when !== "after" || (effects?.length ?? 0) < 2 || hasLostStore(incident)) return null;
  const other = attempts.find((one) => overlap(first, one));
  if (other === undefined || (recipe === null && controls.repeatsWithoutFault())) return null;
  const fault = faults.find(({ phase }) => phase === "before-completion" || phase === "effect-committed");
  const lock = faults.length === 0 ? lockOf(incident) : undefined;
  const bypass = bypassOf(incident);
  if (bypass?.how === "taken-over") {
    const fact = `${name(bypass.by ?? other)} took the unfinished key over with ${quoted(bypass.text)}.`;
    return { facts: [fact, effectsFact(incident)], attempts: [first, bypass.by ?? other] };
  }
  if (fault === undefined && lock === undefined) return null;
  const fact = fault
    ? `${name(other)} came while ${name(first)} was hit by ${faultWords(fault)}.`
    : `${name(first)} and ${name(other)} were in flight together, although a request runs ${quoted(lock ?? "")}.`;
  return { facts: [fact, effectsFact(incident)], attempts: [first, other] };
}

export function failedAndSkipped(incident: Incident): Evidence | null {
  const {
    first,
    successes: [retry],
    effects,
    faults,
  } = incident;
  const hasFailed = hasUnknownOutcome(first) || isRejected(incident.history, first);
  if (retry === undefined || !hasFailed || effects?.length !== 0 || mayFinishLater(incident)) return null;
  // Rules out a retry that did the work and then lost it to a second fault.
  const hasOwnFault = faults.some(
    (one) => isDuring(one, retry) && (one.firedAt > retry.invokedAt || (one.operation === null && !destroysState(one))),
  );
  return hasOwnFault ? null : { facts: [retryFact([first, retry]), effectsFact(incident)], attempts: [first, retry] };
}

/** Whether a fault hit the first request, and all successes return the id of the same effect. */
function nameOneEffect({ first, successes, effects, faults }: Incident): boolean {
  const ids = (effects ?? []).map(({ columns }) => columns["id"]);
  const named = /"id":\s*"?([\w-]+)/.exec(bodyOf(first))?.[1];
  if (named === undefined || ids.filter((id) => id === named).length !== 1) return false;
  const isAlone = successes.every((one) => one === first || (isBefore(first, one) && isSameResponse(first, one)));
  return isAlone && faults.some((fault) => isDuring(fault, first));
}

/** Whether the last request was refused because its key belongs to another payload. */
function isRefusedForKey({ history, last, successes }: Incident): boolean {
  return isMismatch(history.contract, last) || (isRejected(history, last) && successes.length > 0);
}

/** Whether a request failed after its effect, and its retry was refused as if the work were still to do. */
function isRefusedForOwnEffect({ first, last, effects }: Incident): boolean {
  return hasUnknownOutcome(first) && isBefore(first, last) && isSameRequest(first, last) && effects?.length === 1;
}

function hasLostStore({ faults }: Incident): boolean {
  return faults.some((fault) => triggerOfFault(fault) === "store-loss");
}

export function retryFact([failed, retry]: Pair): string {
  return `${name(failed)} failed, and its retry ${name(retry)} reported success.`;
}
