/**
 * Detects a second execution from responses alone, when effects cannot be counted. A field identifies an operation's
 * result if it differs between operations and is equal in all sequential retries. That excludes request ids and
 * changing states. A service that ignores keys has no such field. There, a response that presents a new object counts.
 */

import { grouped } from "../../../../core/grouped.ts";
import { remembered } from "../../../../core/remembered.ts";
import { bodyFields, fieldText } from "../../../../model/client/request-fields.ts";
import { isFreeze } from "../../../../model/run/fault-nature.ts";
import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { steadyBody, valuesIn, wholeText } from "../../../../model/run/response-values.ts";
import {
  isMarkedReplay,
  isSuccess,
  ownContractOf,
  type RecordedResponse,
  withinRetention,
} from "../../../../model/run/responses.ts";
import { RESULT_SAMPLES_MAX, UNNAMED_ID_VALUES_MIN } from "../../../../model/run/tolerances.ts";
import type { ResponseFields } from "../../../../model/run/trace-ids.ts";
import { OF_A_RESULT, OF_A_STATE, OF_AN_ATTEMPT } from "../../../../model/target/english-words.ts";
import { sameBody } from "../../../../model/target/operation.ts";
import { isDateOrTime } from "../../../../model/text/dates.ts";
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
  if (first === undefined || all.every((one) => isEqual(one, first))) return null;
  const { fields = [], hasSteadyValue = false } = resultFields(history).get(group.endpoint) ?? {};
  if (fields.length === 0) return hasSteadyValue ? null : severalObjects(history, all);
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

function isEqual({ outcome: one }: RecordedResponse, { outcome: other }: RecordedResponse): boolean {
  return sameBody(one.body, other.body) && one.headers["location"] === other.headers["location"];
}

/** Finds successes of one key that each present another new object. */
function severalObjects(history: History, all: readonly RecordedResponse[]): SeveralResults | null {
  const named = all.flatMap((success) => objectIn(history, success).map((object) => ({ ...object, success })));
  const field = named[0]?.field;
  const byId = grouped(
    named.filter((one) => one.field === field),
    ({ id }) => id,
  );
  if (field === undefined || byId.size < 2) return null;
  return { field, successes: [...byId.values()].map(([{ success }]) => success), values: [...byId.keys()] };
}

/**
 * The ids with which a response presents a new object: any id of a "201 Created", or an id beside a value of the
 * request. A 202 promises no object, and the id in a bare 200 may name the attempt.
 */
function objectIn(history: History, success: RecordedResponse): readonly { field: string; id: string }[] {
  const { status, headers } = success.outcome;
  if (status === 202 || isMarkedReplay(history.contract, success)) return [];
  const parentOf = (field: string): string => field.slice(0, field.lastIndexOf("/"));
  const echoes = [...echoesIn(success).keys()].map(parentOf);
  const ids = [...idsIn(success, history.contract)]
    .filter(([field]) => isIdName(field) && (status === 201 || echoes.includes(parentOf(field))))
    .map(([field, id]) => ({ field, id }));
  const location = status === 201 ? headers["location"]?.replace(/^\w+:\/\/[^/]*|\?.*/gs, "") : undefined;
  return location ? [{ field: "the header location", id: location }, ...ids] : ids;
}

/** The fields of a response that have the name and the value of a field of its request. */
export function echoesIn({ attempt: { request }, outcome: { body } }: RecordedResponse): ResponseFields {
  const nameOf = (field: string): string => field.slice(field.lastIndexOf("/"));
  const fields = bodyFields(request.body, request.headers["content-type"] ?? "");
  const sent = new Set([...fields.keys()].map((field) => `${nameOf(field)} ${fieldText(fields, field)}`));
  return new Map([...valuesIn(body)].filter(([field, value]) => sent.has(`${nameOf(field)} ${value}`)));
}

/**
 * The successes of one unmodified request, until its key may expire or a fault may undo its result. Excludes messages,
 * whose sender reads only the status, and jobs, which have their own rules.
 */
export function comparableSuccesses(history: History, group: KeyGroup): readonly RecordedResponse[] {
  const [first, second] = group.attempts;
  if (first === undefined || second === undefined || history.run.isReceiver) return [];
  const plain = group.kinds.find(({ payload }) => payload.kind === "original");
  if (plain === undefined || ownContractOf(history, first)) return [];
  const isPlain = ({ attempt: { payload, fingerprint } }: Recorded): boolean =>
    payload.kind === "original" && fingerprint === plain.fingerprint;
  const undoing = [...history.faults, ...history.otherFaults].filter(
    (one) => !isFreeze(one) && one.fault !== "delay" && one.until >= first.invokedAt,
  );
  const end = Math.min(...undoing.map(({ from }) => from));
  return withinRetention(history.contract, group).filter(
    (one): one is RecordedResponse =>
      isPlain(one) && isSuccess(history, one) && one.completedAt < end && !jobOf(history, one),
  );
}

interface ResultFields {
  readonly fields: readonly string[];
  /** Some other value differs between keys and stays in retries. It may be the id of the result. */
  readonly hasSteadyValue: boolean;
}

const learned = new WeakMap<History["environment"], ReadonlyMap<string, ResultFields>>();

/** The response fields that identify a result, by endpoint. Learned from all scenarios of the environment. */
function resultFields(history: History): ReadonlyMap<string, ResultFields> {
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
    [...seen].map(([endpoint, all]) => {
      const steady = [...all].filter(([, one]) => isSteady(one));
      const fields = steady.flatMap(([field, { isId, repeats }]) => (isId && repeats > 1 ? field : []));
      return [endpoint, { fields, hasSteadyValue: steady.length > 0 }];
    }),
  );
  learned.set(history.environment, found);
  return found;
}

interface Behaviour {
  /** The field's value in the first success of each key. */
  readonly firsts: string[];
  readonly isId: boolean;
  repeats: number;
  changes: number;
}

/**
 * Whether the field differs between keys, and stays in retries. Allows some equal values, because two replicas with separate counters can give
 * two keys the same id.
 */
function isSteady({ firsts, repeats, changes }: Behaviour): boolean {
  return repeats > 0 && changes === 0 && new Set(firsts).size > Math.max(1, firsts.length / 2);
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
    const ids = idsIn(success, history.contract);
    const others = [...ownValues(history, success)].filter(([, value]) => !isDateOrTime(value));
    for (const [field, value] of new Map([...others, ...ids])) {
      const isId = ids.has(field);
      const behaviour = remembered(fields, isId ? field : `value ${field}`, () => ({
        firsts: [],
        isId,
        repeats: 0,
        changes: 0,
      }));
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

/** Without the echo of the request, and without words such as `"replayed": true`. */
export function ownValues(
  { contract }: History,
  { attempt: { reference, key }, outcome }: RecordedResponse,
): ResponseFields {
  const isOwn = (value: string): boolean =>
    /\d/.test(value) && !value.includes(reference) && !value.includes(key ?? reference);
  return new Map([...valuesIn(outcome.body, contract.replay.volatile)].filter(([, value]) => isOwn(value)));
}

function isIdName(field: string): boolean {
  return OF_A_RESULT.test(field) && !OF_A_STATE.test(field);
}
