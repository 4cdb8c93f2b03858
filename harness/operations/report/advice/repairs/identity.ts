/** Repairs for a service that treats different requests as the same, or the same request as different ones. */

import { mainWritesOf } from "../../../../model/run/calls-of.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isMismatch, isSuccess, name } from "../../../../model/run/responses.ts";
import { excerpt, OTHER_RESOURCE } from "../../../../model/target/operation.ts";
import { changedFields, isRounded } from "../../../../report/failures/request-difference.ts";
import { isBefore, isSameRequest, isSameResponse, overlap } from "../attempts.ts";
import type { Pair } from "../executions.ts";
import type { Incident } from "../incident.ts";
import type { Evidence, Repair } from "../repair.ts";

export const compareExactNumbers: Repair = {
  id: "compare-exact-numbers",
  title: "compare numbers as they were sent",
  code: "fingerprint = sha256(method, path, canonical body)",
  text: "Compare the digits of a number, or a decimal. A float or a rounded value loses the difference.",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence(incident) {
    const pair = changedPayload(incident);
    const fields = pair && changedFields(pair[0].attempt.request, pair[1].attempt.request);
    return pair !== null && fields?.length && fields.every(isRounded) ? changeEvidence(pair) : null;
  },
};

export const comparePayloads: Repair = {
  id: "compare-payloads",
  title: "refuse a used key when the payload differs",
  code: "fingerprint = sha256(method, path, canonical body)",
  text: "Compare every field that affects the outcome with the first request of the key. Refuse a difference, and change nothing.",
  recipe: { with: ["other-request"], without: ["fault"] },
  explains: [compareExactNumbers],
  evidence(incident) {
    const pair = changedPayload(incident);
    return pair === null ? null : changeEvidence(pair);
  },
};

export const compareBeforeTakeover: Repair = {
  id: "compare-before-takeover",
  title: "let only the same payload take over an unfinished key",
  code: "update keys set … where key = $1 and lease_end < now() and fingerprint = $2",
  text: "The first request may have done a part of its work. Another payload must not continue it.",
  statement: "first-write",
  recipe: { with: ["fault"] },
  evidence({ attempts, successes, faults, history }) {
    if (!history.calls.known) return null;
    const hasCalled = ({ attempt }: Recorded): boolean => mainWritesOf(history, attempt.reference).length > 0;
    const second = successes.find((one) => !hasCalled(one));
    const first = attempts.find(
      (one) =>
        second !== undefined &&
        one.invokedAt < second.invokedAt &&
        one.attempt.caller === second.attempt.caller &&
        one.attempt.fingerprint !== second.attempt.fingerprint &&
        faults.some(({ operation }) => operation === one.attempt.operation) &&
        hasCalled(one),
    );
    if (first === undefined || second === undefined) return null;
    if (successes.some(({ attempt }) => attempt.fingerprint === first.attempt.fingerprint)) return null;
    return {
      facts: [
        `${name(first)} was hit by a fault and never succeeded. The provider got a call for its payload.`,
        `${name(second)} used its key with another payload, for which the provider got no call.`,
      ],
      attempts: [first, second],
    };
  },
};

export const scopeByCaller: Repair = {
  id: "scope-by-caller",
  title: "make the caller part of the key",
  code: "find the record by (caller, endpoint, key)",
  text: "Two customers may choose the same key. Look it up together with the account that the credentials prove.",
  statement: "first-use",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence: (incident) => sharedScope(incident, ({ attempt }) => `from ${attempt.caller}`),
};

export const scopeByEndpoint: Repair = {
  id: "scope-by-endpoint",
  title: "keep the keys of each endpoint apart",
  code: "find the record by (endpoint, key)",
  text: "One key or event id can reach several endpoints. Each endpoint must process it, even if another one has already seen it. If only the query differs, put it into the fingerprint.",
  statement: "first-use",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence: (incident) =>
    sharedScope(incident, ({ attempt: { endpoint, query } }) =>
      query === "" || query === OTHER_RESOURCE ? `to ${endpoint}` : `to ${endpoint} with ${query}`,
    ),
};

export const scopeByResource: Repair = {
  id: "scope-by-resource",
  title: "make the resource part of the request that a key stands for",
  code: "fingerprint = sha256(method, path with its ids, canonical body)",
  text: "A route such as /payments/:id/capture is the same for every payment. Put the id into the fingerprint or into the scope of the key.",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence: (incident) =>
    sharedScope(incident, ({ attempt }) =>
      attempt.query === OTHER_RESOURCE ? "on the second resource" : "on the first resource",
    ),
};

function sharedScope(incident: Incident, scopeOf: (one: Recorded) => string): Evidence | null {
  const { successes, witnesses, last, violation, history, faults } = incident;
  const isLost = violation.harm === "lost";
  const ownerFor = (other: Recorded) =>
    successes.find((one) => scopeOf(one) !== scopeOf(other) && !isBefore(other, one));
  const victim = (isLost ? witnesses.find(ownerFor) : undefined) ?? last;
  const owner = ownerFor(victim);
  if (owner === undefined || faults.length > 0) return null;
  const isRefused: boolean = isMismatch(history.contract, victim) && !incident.controls.confusesUnlikeKeys();
  if (violation.harm === undefined && !isRefused) return null;
  const result = isLost
    ? "is confirmed, but has no effect of its own"
    : isRefused
      ? "was refused as a mismatch"
      : violation.harm === "fails-for-good"
        ? "got a server error at each try"
        : "got the response to the other";
  return {
    facts: [
      `${name(owner)} ${scopeOf(owner)} and ${name(victim)} ${scopeOf(victim)} had the same key.`,
      `One of them ${result}.`,
    ],
    attempts: [owner, victim],
  };
}

/** Returns a successful attempt and a later one that succeeded with the same key but a different payload. */
function changedPayload({ successes, witnesses, faults, attempts, history, controls }: Incident): Pair | null {
  // The contract lets the service replay any payload, so it need not compare them.
  if (history.contract.fingerprint === "none") return null;
  const [owner] = successes;
  if (owner === undefined || faults.length > 0) return null;
  const { caller, endpoint, query, fingerprint } = owner.attempt;
  if (
    attempts.some(
      ({ attempt }) => attempt.caller !== caller || attempt.endpoint !== endpoint || attempt.query !== query,
    )
  )
    return null;
  const other = successes.find((one) => witnesses.includes(one) && one.attempt.fingerprint !== fingerprint);
  if (other === undefined) return null;
  // If the service refused this payload earlier, it does compare payloads, so the repair does not apply.
  const isRefused = (one: Recorded): boolean => isSameRequest(one, other) && isMismatch(history.contract, one);
  if (attempts.some((one) => isBefore(one, other) && isRefused(one))) return null;
  // Requires evidence that the replica found the key. Otherwise it had no stored payload to compare.
  const isAtOwner = (one: Recorded): boolean =>
    isSameRequest(one, other) && isBefore(owner, one) && one.attempt.replica === owner.attempt.replica;
  const hasFoundKey = successes.some(isAtOwner) || (isSameResponse(owner, other) && isOfOneKey(history, owner));
  if (!hasFoundKey && !controls.harmlessRetry(endpoint, true)) return null;
  // Rules out a race. Concurrent successes with different responses say nothing about how payloads are compared.
  const hasRaced = successes.some((one) => overlap(owner, one) && !isSameResponse(owner, one));
  return hasRaced || !isBefore(owner, other) ? null : [owner, other];
}

/** Whether this response is unique to its key, so that only the key's record can reproduce it. */
function isOfOneKey(history: History, owner: Recorded): boolean {
  const { key, endpoint } = owner.attempt;
  const others = history.attempts.filter(
    (one) => one.attempt.key !== key && one.attempt.endpoint === endpoint && isSuccess(history, one),
  );
  return others.length > 0 && !others.some((one) => isSameResponse(owner, one));
}

function changeEvidence([owner, other]: Pair): Evidence {
  const fields = changedFields(owner.attempt.request, other.attempt.request) ?? [];
  const change = excerpt(fields.map((field) => `${field.name} ${field.to} instead of ${field.from}`).join(", "));
  return {
    facts: [
      `${name(other)} used the key of ${name(owner)} with ${change || "another payload"}.`,
      isSameResponse(owner, other) ? "Both got the same response." : "Both got a success.",
    ],
    attempts: [owner, other],
  };
}
