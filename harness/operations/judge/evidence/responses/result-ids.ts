/**
 * Detects a second execution from responses alone, when effects cannot be counted. A field identifies an operation's
 * result if it differs between operations and is equal in all sequential retries. That excludes request ids and
 * changing states.
 */

import { remembered } from "../../../../core/remembered.ts";
import { bodyFields, fieldText } from "../../../../model/client/request-fields.ts";
import { isFreeze } from "../../../../model/run/fault-nature.ts";
import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { steadyBody, wholeText } from "../../../../model/run/response-values.ts";
import { isSuccess, ownContractOf, type RecordedResponse, withinRetention } from "../../../../model/run/responses.ts";
import { RESULT_SAMPLES_MAX, UNNAMED_ID_VALUES_MIN } from "../../../../model/run/tolerances.ts";
import { OF_A_RESULT, OF_A_STATE, OF_AN_ATTEMPT } from "../../../../model/target/english-words.ts";
import { sameBody } from "../../../../model/target/operation.ts";
import { ID_IN_RESPONSE } from "../../../../model/text/ids.ts";
import { jobOf } from "../effects/jobs.ts";
import { groupsWithOwnKey } from "../keys/key-group.ts";

export interface SeveralResults {
  /** For each distinct result: the first successful attempt that received it. */
  readonly successes: readonly RecordedResponse[];
  /** The JSON pointer of the field that differs. Empty for the whole body. */
  readonly field: string;
  readonly values: readonly string[];
}

type Ids = ReadonlyMap<string, string>;

/** Finds successes of one key that have different result ids. Returns null if there is at most one result. */
export function severalResults(history: History, group: KeyGroup): SeveralResults | null {
  const all = comparableSuccesses(history, group);
  const [first] = all;
  if (first === undefined || all.every(({ outcome }) => sameBody(outcome.body, first.outcome.body))) return null;
  const fields = resultFields(history).get(group.endpoint) ?? [];
  if (fields.length === 0) return null;
  const results: { readonly success: RecordedResponse; readonly ids: Ids }[] = [];
  for (const success of all) {
    const ids = idsIn(success, history.contract);
    const isNew = (other: Ids): boolean => {
      const shared = fields.filter((field) => ids.has(field) && other.has(field));
      // If any id is unchanged, the result is the same, whatever else differs.
      return shared.length > 0 && shared.every((field) => ids.get(field) !== other.get(field));
    };
    if (fields.some((field) => ids.has(field)) && results.every((one) => isNew(one.ids)))
      results.push({ success, ids });
  }
  const field = fields.find(
    (one) => results.every(({ ids }) => ids.has(one)) && results.length >= (isIdName(one) ? 2 : UNNAMED_ID_VALUES_MIN),
  );
  if (field === undefined) return null;
  return {
    field,
    successes: results.map((one) => one.success),
    values: results.flatMap(({ ids }) => ids.get(field) ?? []),
  };
}

/**
 * The successes of one unmodified request, until its key may expire or a fault may undo its result. Excludes messages,
 * whose sender reads only the status, and jobs, which have their own rules.
 */
function comparableSuccesses(history: History, group: KeyGroup): readonly RecordedResponse[] {
  const [first, second] = group.attempts;
  if (first === undefined || second === undefined || history.run.isReceiver) return [];
  const isPlain = group.kinds.every(
    ({ payload, fingerprint }) => payload.kind === "original" && fingerprint === first.attempt.fingerprint,
  );
  if (!isPlain || ownContractOf(history, first)) return [];
  const undoing = [...history.faults, ...history.otherFaults].filter(
    (one) => !isFreeze(one) && one.fault !== "delay" && one.until >= first.invokedAt,
  );
  const end = Math.min(...undoing.map(({ from }) => from));
  return withinRetention(history.contract, group).filter(
    (one): one is RecordedResponse => isSuccess(history, one) && one.completedAt < end && !jobOf(history, one),
  );
}

const learned = new WeakMap<History["environment"], ReadonlyMap<string, readonly string[]>>();

/** The response fields that identify a result, by endpoint. Learned from all scenarios of the environment. */
function resultFields(history: History): ReadonlyMap<string, readonly string[]> {
  const known = learned.get(history.environment);
  if (known !== undefined) return known;
  const seen = new Map<string, Map<string, Behaviour>>();
  for (const one of [history, ...history.environment.filter(({ scenario }) => scenario !== history.scenario)]) {
    for (const group of groupsWithOwnKey(one).slice(0, RESULT_SAMPLES_MAX)) {
      const fields = remembered(seen, group.endpoint, () => new Map<string, Behaviour>());
      observe(history, fields, comparableSuccesses(one, group), group.attempts);
    }
    if (one !== history) one.putAway();
  }
  const found = new Map(
    [...seen].map(([endpoint, fields]) => [
      endpoint,
      [...fields].flatMap(([field, one]) => (namesResult(one) ? field : [])),
    ]),
  );
  learned.set(history.environment, found);
  return found;
}

interface Behaviour {
  /** The field's value in the first success of each key. */
  readonly firsts: string[];
  repeats: number;
  changes: number;
}

/**
 * Whether the field identifies a result. Allows some equal values, because two replicas with separate counters can give
 * two keys the same id.
 */
function namesResult({ firsts, repeats, changes }: Behaviour): boolean {
  return repeats > 1 && changes === 0 && new Set(firsts).size > Math.max(1, firsts.length / 2);
}

function observe(
  history: History,
  fields: Map<string, Behaviour>,
  successes: readonly RecordedResponse[],
  attempts: readonly Recorded[],
) {
  const values = new Map<string, Set<string>>();
  const replicas = new Set<number>();
  for (const success of successes) {
    // Counts a retry only if its replica has responded before, and so knows the key. No earlier response may be lost,
    // because it could have had any value.
    const isInTurn =
      replicas.has(success.attempt.replica) &&
      attempts.every((one) =>
        one.invokedAt < success.invokedAt
          ? one.completedAt < success.invokedAt && successes.includes(one as RecordedResponse)
          : one === success || one.invokedAt > success.completedAt,
      );
    replicas.add(success.attempt.replica);
    for (const [field, value] of idsIn(success, history.contract)) {
      const behaviour = remembered(fields, field, () => ({ firsts: [], repeats: 0, changes: 0 }));
      const earlier = values.get(field);
      if (earlier === undefined) behaviour.firsts.push(value);
      else if (isInTurn) behaviour[earlier.has(value) ? "repeats" : "changes"] += 1;
      values.set(field, (earlier ?? new Set<string>()).add(value));
    }
  }
}

/**
 * The values that could name a result, and that the service chose itself. Where no effect is visible, only its name tells
 * a request id that replays repeat from the id of an object.
 */
export function idsIn(
  { attempt: { request, reference, key }, outcome: { body } }: RecordedResponse,
  contract?: History["contract"],
): Ids {
  const fields = bodyFields(wholeText(steadyBody(body, contract?.replay.volatile))?.trim() ?? "", "");
  const values = [...fields.keys()].map((field) => [field, fieldText(fields, field)] as const);
  const sent = new Set(`${request.path} ${request.body}`.match(/[\w-]+/g));
  const isOwn = (value: string): boolean =>
    !sent.has(value) && !value.includes(reference) && !value.includes(key ?? reference);
  return new Map(
    values.flatMap(([field, value]) =>
      value && isOwn(value) && !OF_AN_ATTEMPT.test(field) && (isIdName(field) || ID_IN_RESPONSE.test(value))
        ? [[field, value]]
        : [],
    ),
  );
}

function isIdName(field: string): boolean {
  return OF_A_RESULT.test(field) && !OF_A_STATE.test(field);
}
