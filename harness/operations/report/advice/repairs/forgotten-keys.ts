/** Repairs for a retry that executes again after the first request has succeeded. */

import { counted } from "../../../../core/counted.ts";
import type { FaultWindow, Recorded } from "../../../../model/run/history.ts";
import { isSuccess, name } from "../../../../model/run/responses.ts";
import { destroysState, triggerOfFault } from "../../../../report/failures/active-faults.ts";
import { faultWords } from "../../../../report/failures/fault-words.ts";
import { addedHeaders } from "../../../../report/failures/request-difference.ts";
import { CREDENTIAL_SCENARIO, hasOtherCredential, isBefore, isSameRequest, isSameResponse } from "../attempts.ts";
import { effectsFact, executions, type Pair, repeatedAfterSuccess } from "../executions.ts";
import { isFineWithout } from "../experiment.ts";
import type { Incident } from "../incident.ts";
import { tracesNoKey } from "../key-steps.ts";
import { missesRetry } from "../preconditions.ts";
import type { Evidence, Repair } from "../repair.ts";
import { writesNoKey } from "../statements.ts";
import { talliesOf } from "../tallies.ts";
import { comparePayloads } from "./identity.ts";
import { commitKeyWithEffect } from "./interruptions.ts";
import { countOnce, keepThePromise } from "./promises.ts";
import { stableProviderKey, storeTheDecline } from "./provider.ts";
import { atomicClaim, releaseOwnClaim } from "./races.ts";

const NO_KEY = "No write of a fault-free request was seen to contain the client’s key.";

export const stripInternalHeaders: Repair = {
  id: "strip-internal-headers",
  title: "remove internal headers from the requests of clients",
  code: "delete each header of contract.internalHeaders at the edge",
  text: "A client must not be able to switch the key check off.",
  recipe: { with: ["other-request"], without: ["fault", "overlap"] },
  evidence(incident) {
    const pair = faultFreeRepeat(incident);
    if (pair === null || !pair[1].attempt.forged || executions(incident).length === 0) return null;
    const { request } = pair[1].attempt;
    const headers = addedHeaders(pair[0].attempt.request, request).map((one) => `${one}: ${request.headers[one]}`);
    return headers.length === 0 ? null : withControl(incident, pair, `The retry added ${headers.join(", ")}.`);
  },
};

export const scopeByAccount: Repair = {
  id: "scope-by-account",
  title: "tie keys to the account, not to its token",
  code: "find the record by (account, endpoint, key)",
  text: "A client may renew its token between two attempts. Look the key up with the account that the token proves.",
  statement: "first-use",
  recipe: { with: ["other-request"], without: ["fault", "overlap"] },
  evidence(incident) {
    const pair = faultFreeRepeat(incident);
    if (pair === null || !hasOtherCredential(...pair)) return null;
    return withControl(incident, pair, "The retry had another credential of the same account.");
  },
};

export const keysSurviveDeployment: Repair = {
  id: "keys-survive-deployment",
  title: "let a new version find the keys of the old one",
  code: "select … from idempotency_keys where key = $1",
  text: "Clients retry across a deployment. Both versions must look a key up in the same place and under the same name.",
  statement: "first-use",
  recipe: { with: ["fault"] },
  explains: [comparePayloads],
  evidence: (incident) => afterFault(incident, ({ fault }) => fault === "redeploy"),
};

export const durableKeys: Repair = {
  id: "durable-keys",
  title: "detect retries by a record that is as durable as the effect",
  code: "a unique key in a logged table of the database that holds the effects",
  text: "Memory, a cache, an unlogged table, or an asynchronous replica can lose a key while its effect stays. A key that is missing there must not start the work again.",
  statement: "first-use",
  recipe: { with: ["fault"] },
  explains: [keysSurviveDeployment],
  evidence(incident) {
    const found = afterFault(incident, (fault) => destroysState(fault) && fault.fault !== "skewed-clock");
    const isRestart = incident.faults.every((fault) => triggerOfFault(fault) !== "store-loss");
    return isRestart ? inMemory(incident, found, "A restart loses them. Store each key with its effect.") : found;
  },
};

const GAPS = { "other-key": "other key comes", wait: "time passes" };

export const keepKeysLonger: Repair = {
  id: "keep-keys-longer",
  title: "keep a key for as long as a retry can come",
  code: "one record for each key; delete it only where expires_at < now()",
  text: "Remove or overwrite a key only when its retention ends, not when its job ends or when newer keys arrive.",
  statement: "first-write",
  recipe: { without: ["fault", "other-request"] },
  evidence(incident) {
    const gap = (["other-key", "wait"] as const).find((one) => isFineWithout(incident.recipe, one));
    if (gap !== undefined && incident.violation.harm !== "twice") return null;
    if (gap !== undefined) return proved(incident, `The same retry is replayed if no ${GAPS[gap]} in between.`);
    const pair = plainRepeat(incident);
    if (pair === null) return null;
    const [original, retry] = pair;
    const early = replayBetween(incident, pair);
    if (early !== undefined) {
      const fact = `An earlier retry to the same replica, ${name(early)}, still got the first response.`;
      return { facts: [...repeatFacts(incident, pair), fact], attempts: [original, early, retry] };
    }
    const newer = keysBetween(incident, original, retry);
    const { effects, operations } = incident.history;
    const [, control] =
      operations.find(({ reference, attempts: [one, other] }) => {
        if (!one || !other || !effects.known || effects.value.get(reference)?.length !== 1) return false;
        const isAlike =
          one.attempt.endpoint === original.attempt.endpoint && isElsewhere([one, other]) === isElsewhere(pair);
        return (
          isAlike &&
          isBefore(original, one) &&
          isBefore(one, other) &&
          isBefore(other, retry) &&
          isSuccess(incident.history, other)
        );
      })?.attempts ?? [];
    if (control === undefined) return null;
    const fact = `${counted(newer, "newer key")} came in between. A sooner retry of one of them, ${name(control)}, added no effect.`;
    return { facts: [...repeatFacts(incident, pair), fact], attempts: pair };
  },
};

/** The repairs whose symptoms also appear in a service that does not recognise plain retries. */
const SYMPTOMS = [
  atomicClaim,
  releaseOwnClaim,
  durableKeys,
  keepKeysLonger,
  scopeByAccount,
  stripInternalHeaders,
  commitKeyWithEffect,
  stableProviderKey,
  storeTheDecline,
  countOnce,
  keepThePromise,
];

export const shareKeys: Repair = {
  id: "share-keys",
  title: "keep the keys where every replica sees them",
  code: "insert into idempotency_keys … on conflict do nothing",
  text: "A retry can reach any replica or region. One store must decide about a key for all of them.",
  statement: "first-use",
  recipe: { without: ["fault", "overlap", "other-key"], fineWithout: "second-replica" },
  explains: SYMPTOMS,
  evidence(incident) {
    const found =
      incident.recipe === null
        ? (oncePerReplica(incident) ?? unknownElsewhere(incident))
        : proved(incident, "The same requests do not fail if they go to one replica.");
    return inMemory(incident, found, "A retry can reach any replica. Keep the keys in a store that all of them share.");
  },
};

const WITHOUT_KEY =
  "No write of the service holds the key. If your clients send one, store it with the effect under a unique constraint, and replay the first response. If they send none, put that constraint on what identifies the action.";
const WITHOUT_MESSAGE_ID =
  "No write of the service holds the id of the message. Insert that id, or the id of its object, under a unique constraint in the transaction of the effect. If it is already there, skip the work and acknowledge the message.";

export const recogniseRetries: Repair = {
  id: "recognise-retries",
  title: "replay a completed key instead of doing the work again",
  code: "insert into idempotency_keys … on conflict do nothing",
  text: "Check that the service reads the key where the client sends it, and that nothing in its lookup changes between attempts. For a completed key, send the first response and skip the work.",
  statement: "first-use",
  recipe: { without: ["fault", "overlap", "other-request", "other-key", "second-replica", "wait"] },
  explains: [...SYMPTOMS, comparePayloads],
  precondition: missesRetry,
  evidence(incident) {
    if (incident.invariant === "totals-count-once") return addedWithoutKey(incident);
    const { successes, effects, controls, first } = incident;
    if (plainRepeat(incident) === null || effects?.length !== successes.length) return null;
    const { failed = 0, tries = 1 } = incident.recipe ?? {};
    const isAlways = failed === tries || writesNoKey(incident);
    const retry = successes.find((one) => isBefore(first, one) && !isElsewhere([first, one]));
    if (retry === undefined || (!isAlways && controls.harmlessRetry(first.attempt.endpoint, false))) return null;
    const fact = `Each of the ${successes.length} successful requests made an effect.`;
    const found = { facts: [...repeatFacts(incident, [first, retry]), fact], attempts: [first, retry] };
    return writesNoKey(incident) || tracesNoKey(incident) ? { ...found, ...keylessAdvice(incident) } : found;
  },
};

function keylessAdvice({ history }: Incident): Pick<Evidence, "title" | "text"> {
  return history.run.isReceiver
    ? { title: "store the id of each message with its effect, and skip a known id", text: WITHOUT_MESSAGE_ID }
    : { title: "store what identifies the request under a unique constraint", text: WITHOUT_KEY };
}

function oncePerReplica(incident: Incident): Evidence | null {
  const { successes, effects, controls, first } = incident;
  const pair = plainRepeat(incident);
  const replicas = new Set(successes.map(({ attempt }) => attempt.replica)).size;
  if (pair === null || !isElsewhere(pair) || effects?.length !== replicas || successes.length <= replicas) return null;
  const local = successes.filter(({ attempt }) => attempt.replica === first.attempt.replica);
  const isReplayedLocally =
    local.length > 1 && (executions(incident).length === 0 || local.every((one) => isSameResponse(first, one)));
  const isReplayedElsewhere =
    executions(incident).length > 0 && successes.some((one) => !local.includes(one) && isSameResponse(first, one));
  if (!isReplayedLocally || isReplayedElsewhere || controls.harmlessRetry(first.attempt.endpoint, true)) return null;
  const fact = `${successes.length} requests to ${replicas} replicas made as many effects as there are replicas.`;
  return { facts: [...repeatFacts(incident, pair), fact], attempts: pair };
}

/**
 * Detects a used key at a replica that never sees the keys of other replicas. That explains any wrong handling of the
 * key.
 */
function unknownElsewhere({ first, witnesses, successes, faults, controls, violation }: Incident): Evidence | null {
  const later = witnesses.find((one) => isBefore(first, one) && isElsewhere([first, one]));
  if (later === undefined || faults.length > 0 || !successes.includes(first)) return null;
  if (!controls.knowsKeysOnOneReplica(first.attempt.endpoint)) return null;
  const facts = [
    `${violation.message}.`,
    `${name(later)} went to another replica than ${name(first)}. In this run, retries made one effect for each replica.`,
  ];
  return { facts, attempts: [first, later] };
}

/** Adds advice about keys in memory, if the service remembers keys for a while but never writes one. */
function inMemory(incident: Incident, found: Evidence | null, advice: string): Evidence | null {
  if (found === null || !writesNoKey(incident)) return found;
  return {
    ...found,
    facts: [...found.facts, NO_KEY],
    text: `The keys seem to live in the memory of one replica. ${advice}`,
  };
}

/** Builds the evidence when a control experiment shows what makes the service forget a key. */
function proved(incident: Incident, control: string): Evidence | null {
  const { first, attempts, violation } = incident;
  const retry = attempts.at(-1);
  if (retry === undefined || !isBefore(first, retry)) return null;
  return { facts: [`${violation.message}.`, control], attempts: [first, retry] };
}

function faultFreeRepeat(incident: Incident): Pair | null {
  return incident.history.faults.length + incident.faults.length === 0 ? repeatedAfterSuccess(incident) : null;
}

/** Detects a retry that increments a total again while no write has the key. The row count stays 1 in that case. */
function addedWithoutKey(incident: Incident): Evidence | null {
  const { history, violation, attempts, successes, first, faults } = incident;
  if (violation.harm !== "twice" || faults.length > 0 || !writesNoKey(incident)) return null;
  if (!attempts.every((one) => isSameRequest(first, one))) return null;
  const retry = successes.find((one) => isBefore(first, one) && !isElsewhere([first, one]));
  if (retry === undefined || !successes.includes(first)) return null;
  // Rules out a service that recognises a retry by its payload and skips the main write, even without keys.
  const main = talliesOf(history, first).find(({ isMain }) => isMain);
  if (isSameResponse(first, retry) && (main?.most ?? 1) < 2) return null;
  const facts = [`${violation.message}.`, NO_KEY];
  return { facts, attempts: [first, retry], ...keylessAdvice(incident) };
}

function plainRepeat(incident: Incident): Pair | null {
  const { attempts, first } = incident;
  const isPlain = first.attempt.scenario !== CREDENTIAL_SCENARIO && attempts.every((one) => isSameRequest(first, one));
  return isPlain ? faultFreeRepeat(incident) : null;
}

function afterFault(incident: Incident, isMeant: (fault: FaultWindow) => boolean): Evidence | null {
  const pair = repeatedAfterSuccess(incident);
  const fault =
    pair &&
    incident.faults.find((one) => isMeant(one) && one.from <= pair[1].invokedAt && one.until >= pair[0].completedAt);
  if (!pair || !fault || incident.controls.repeatsWithoutFault()) return null;
  return { facts: [...repeatFacts(incident, pair), `The retry came after ${faultWords(fault)}.`], attempts: pair };
}

function withControl(incident: Incident, pair: Pair, difference: string): Evidence | null {
  const control =
    replayBetween(incident, pair) ?? incident.controls.harmlessRetry(pair[0].attempt.endpoint, isElsewhere(pair));
  if (control === undefined) return null;
  return {
    facts: [...repeatFacts(incident, pair), difference, `Another retry, ${name(control)}, added no effect.`],
    attempts: pair,
  };
}

function replayBetween(incident: Incident, [original, retry]: Pair): Recorded | undefined {
  if (executions(incident).length === 0) return undefined;
  return incident.successes.find(
    (one) =>
      isBefore(original, one) && isBefore(one, retry) && isSameResponse(original, one) && !isElsewhere([one, retry]),
  );
}

function keysBetween({ history }: Incident, original: Recorded, retry: Recorded): number {
  return history.groups.filter(({ attempts: [one] }) => one && isBefore(original, one) && isBefore(one, retry)).length;
}

function isElsewhere([one, other]: Pair): boolean {
  return one.attempt.replica !== other.attempt.replica;
}

function repeatFacts(incident: Incident, [original, retry]: Pair): readonly string[] {
  return [
    `${name(original)} had succeeded on replica ${original.attempt.replica} before ${name(retry)} went to replica ${retry.attempt.replica}.`,
    effectsFact(incident),
  ];
}
