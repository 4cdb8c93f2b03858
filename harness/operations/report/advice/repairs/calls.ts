/** Repairs for calls to dependencies. */
import { counted } from "../../../../core/counted.ts";
import type { Recorded } from "../../../../model/run/history.ts";
import { keyOf, type OutboundCall, siteOf } from "../../../../model/run/outbound.ts";
import { name } from "../../../../model/run/responses.ts";
import { excerpt } from "../../../../model/target/operation.ts";
import { type CallFinding, findingOf } from "../../../judge/ledger/call-findings.ts";
import { isBefore, overlap } from "../attempts.ts";
import { type Incident, inOrder } from "../incident.ts";
import type { Evidence, Repair } from "../repair.ts";

export const keyPerOperation: Repair = {
  id: "provider-key-per-operation",
  title: "give each operation a provider key of its own",
  code: "idempotencyKey: sha256(caller, endpoint, client’s key)   // not the payment’s id alone",
  text: "The provider treats a second call with a used key as a retry: it replays the first result, or refuses the call. Derive the key from everything that tells two operations apart.",
  evidence(incident) {
    const call = found(incident, "shared-key")?.calls.find(({ sharedWith }) => sharedWith !== undefined);
    if (call === undefined) return null;
    const last = during(incident, call) ?? incident.last;
    const other = incident.witnesses.find(({ attempt }) => attempt.operation !== last.attempt.operation);
    return {
      facts: [
        `Two operations called ${siteOf(call)} with the provider key ${excerpt(call.key ?? "")}.`,
        `The call of ${name(last)} was ${call.result === "mismatch" ? "refused" : "not executed"}.`,
      ],
      attempts: inOrder([other, last]),
    };
  },
};

export const noCallOnReplay: Repair = {
  id: "no-call-on-replay",
  title: "make the call only in the request that executes the operation",
  code: "if (claimed) await sendMail(…);   // not for a replay, and not before the claim",
  text: "A dependency without keys executes every call. Claim the key first. A duplicate that loses the claim, waits for it, or replays must make no call. Or write the call to an outbox in the transaction of the effect.",
  recipe: { without: ["fault"] },
  evidence: (incident) => calledOnReplay(incident) ?? calledTogether(incident),
};

export const recordEachCall: Repair = {
  id: "record-each-call",
  title: "record each call that has succeeded, and skip it in the next try",
  code: "for (const to of recipients) if (!sent.has(to)) { await sendMail(to); await markSent(to); }",
  text: "A retry runs the whole job or handler again, and a dependency without keys executes every call. Store each finished call, or give each call a job of its own.",
  evidence(incident) {
    const finding = withoutKeys(incident);
    if (finding?.cut === undefined || finding.followsFault) return null;
    const failed = `A fault had hit only a call to ${siteOf(finding.cut)}.`;
    return { facts: [effectsFact(finding), failed], attempts: incident.attempts.slice(0, 1) };
  },
};

/** Detects a job whose call a fault interrupted, and whose next try repeated the call without a key. */
export function repeatedByJob(incident: Incident): Evidence | null {
  const finding = withoutKeys(incident);
  if (finding?.site?.isAwaited !== false || !finding.followsFault || (incident.effects?.length ?? 0) > 1) return null;
  if (finding.calls.some((call) => keyOf(call) !== null)) return null;
  return {
    facts: [
      `A job called ${siteOf(finding.calls[0])} again after a fault, and no call had a key that the dependency honours.`,
    ],
    attempts: incident.attempts.slice(0, 1),
    text: "A job cannot know whether an interrupted call took effect. Send a key that is the same in every try, such as the id of the job’s row, and declare it as the dependency’s `key`. If the dependency takes no keys, mark the call as made before you make it, and accept that a fault can lose it.",
  };
}

/**
 * Detects calls of one operation with different idempotency keys, in a header that the target file does not declare.
 */
export function changedUndeclaredKey(incident: Incident): Evidence | null {
  const { effects: calls = [], allowed = 1 } = found(incident, "twice") ?? {};
  const keys = new Set(calls.map(({ undeclaredKey }) => undeclaredKey));
  if (calls[0] === undefined || keys.size <= allowed || keys.has(undefined) || (incident.effects?.length ?? 0) > 1)
    return null;
  return {
    facts: [
      `${siteOf(calls[0])} got ${counted(calls.length, "call")} for the operation, with ${keys.size} different keys.`,
    ],
    attempts: incident.witnesses,
  };
}

function calledOnReplay(incident: Incident): Evidence | null {
  const finding = withoutKeys(incident);
  const [success] = incident.successes.toSorted((one, other) => one.completedAt - other.completedAt);
  if (finding === undefined || success === undefined || (incident.effects?.length ?? 0) > 1) return null;
  const retries = incident.attempts.filter((one) => isBefore(success, one));
  if (!finding.site?.isAwaited) return afterEachRetry(incident, finding, success, retries);
  const retry = retries.find((one) => finding.effects.slice(finding.allowed).some((call) => isDuring(call, one)));
  if (retry === undefined || incident.attempts.some((one) => overlap(one, retry) && !retries.includes(one)))
    return null;
  return {
    facts: [
      effectsFact(finding),
      `${name(retry)} began after ${name(success)} had succeeded, and a call came while it ran.`,
    ],
    attempts: [success, retry],
  };
}

function calledTogether(incident: Incident): Evidence | null {
  const finding = withoutKeys(incident);
  const [one, other] = finding?.effects ?? [];
  if (finding === undefined || one === undefined || other === undefined) return null;
  if (!finding.site?.isAwaited || incident.faults.length > 0 || (incident.effects?.length ?? 0) > 1) return null;
  const first = during(incident, one);
  const second = incident.attempts.find((each) => first && overlap(first, each) && isDuring(other, each));
  if (first === undefined || second === undefined) return null;
  return {
    facts: [effectsFact(finding), `${name(first)} and ${name(second)} were in flight together.`],
    attempts: inOrder([first, second]),
  };
}

/**
 * Detects a call that is repeated after each retry. A call after the response cannot be attributed to an attempt, so
 * this compares the numbers of calls and retries. A job that repeats by itself would not match the number of retries.
 */
function afterEachRetry(
  incident: Incident,
  finding: CallFinding,
  success: Recorded,
  retries: readonly Recorded[],
): Evidence | null {
  const [retry] = retries;
  const isInStep = retries.length > 1 && finding.effects.length - finding.allowed >= retries.length;
  if (retry === undefined || !isInStep || incident.faults.length > 0 || incident.attempts.length > retries.length + 1)
    return null;
  const facts = [effectsFact(finding), `${retries.length} retries began after ${name(success)} had succeeded.`];
  return { facts, attempts: [success, retry] };
}

function found({ history, violation }: Incident, kind: CallFinding["kind"]): CallFinding | undefined {
  const finding = findingOf(history, violation);
  return finding?.kind === kind ? finding : undefined;
}

function withoutKeys(incident: Incident): CallFinding | undefined {
  const finding = found(incident, "twice");
  const hasKeys = finding?.honoursKeys || finding?.calls.some(({ undeclaredKey }) => undeclaredKey !== undefined);
  return hasKeys || finding?.isAlwaysRepeated ? undefined : finding;
}

function isDuring({ at }: OutboundCall, { invokedAt, completedAt }: Recorded): boolean {
  return invokedAt <= at && at <= completedAt;
}

function during({ witnesses }: Incident, call: OutboundCall): Recorded | undefined {
  return witnesses.find((one) => isDuring(call, one));
}

function effectsFact({ calls: [call], effects, allowed }: CallFinding): string {
  return `${siteOf(call)} has no keys. It got ${counted(effects.length, "call")} for the operation, and gets ${allowed} without retries.`;
}
