/**
 * A database snapshot must show a key's effect if and only if its record is completed. A snapshot is judged only if
 * nothing could change the key while it was taken.
 */

import type { History, KeyGroup, Observation, Recorded } from "../../../../model/run/history.ts";
import { endpointOf, isServerError, isSuccess } from "../../../../model/run/responses.ts";
import { LAST_STATEMENTS_MS } from "../../../../model/run/tolerances.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import type { Attempt, Micros, Outcome } from "../../../../model/target/operation.ts";
import { faultReach, killedAt } from "../excuses/fault-reach.ts";
import { hasLeftItsKey } from "../excuses/slow-machine.ts";
import { groupsWithOwnKey, keyAsTaken } from "../keys/key-group.ts";
import { oncePerHistory } from "../once.ts";
import { countUntil } from "../spans.ts";

/** The attempts of one key whose markers no other key uses. */
export interface Subject {
  readonly group: KeyGroup;
  readonly references: readonly string[];
  /** The earliest time at which the key may have expired. */
  readonly forgottenAt: Micros;
  /** The index of the first success with the default payload, or Infinity. */
  readonly successIndex: number;
}

/**
 * `endedAt` is when an attempt and all earlier ones had certainly ended. `resumedFrom` is the earliest time at which
 * another process could take over the key.
 */
interface Mark {
  readonly endedAt: Micros;
  readonly resumedFrom: Micros;
}

/** One snapshot of effects and key records, with the records by key. */
export interface Reading {
  readonly from: Micros;
  readonly at: Micros;
  /**
   * True for the final snapshot. It is known to be stable even with requests in flight, because two consecutive reads
   * were equal.
   */
  readonly isLast: boolean;
  readonly effects: NonNullable<Observation["effects"]>;
  readonly states: ReadonlyMap<string, readonly string[]>;
}

/** The effects and key records that a snapshot shows for one key. */
export interface Sight {
  readonly effects: number;
  /** The states of the key's records. Undefined if it has no record. */
  readonly states: readonly string[] | undefined;
  readonly first: Recorded;
  /** A success with the default payload among the attempts before the snapshot, or null. */
  readonly success: Recorded | null;
  /** The number of attempts before the snapshot. */
  readonly made: number;
}

export const subjectsOf = oncePerHistory((history): readonly Subject[] => {
  const { retentionMs } = history.contract;
  const users = groupsByReference(history);
  return groupsWithOwnKey(history).flatMap((group) => {
    const references = [...new Set(group.kinds.map(({ reference }) => reference))];
    const [first] = group.attempts;
    if (first === undefined || group.kinds.some(interferes)) return [];
    if (references.some((reference) => users.get(reference) !== group)) return [];
    const index = group.attempts.findIndex((recorded) => isPlainSuccess(history, recorded));
    return {
      group,
      references,
      forgottenAt: retentionMs === "undocumented" ? Infinity : first.invokedAt + retentionMs * 1000,
      successIndex: index < 0 ? Infinity : index,
    };
  });
});

/**
 * Maps each marker to the only key group that uses it. The value is null if several groups use it, or if it was also
 * sent without a key.
 */
function groupsByReference({ groups, operations }: History): ReadonlyMap<string, KeyGroup | null> {
  const users = new Map<string, KeyGroup | null>();
  for (const { kinds } of operations)
    for (const { key, reference } of kinds) if (key === null) users.set(reference, null);
  for (const group of groups) {
    for (const { reference } of group.kinds) {
      const known = users.get(reference);
      users.set(reference, known === undefined || known === group ? group : null);
    }
  }
  return users;
}

/** Whether the attempt deliberately disrupts the idempotency code, with forged headers or an injected failure. */
function interferes({ forged, condition }: Attempt): boolean {
  return forged || condition === "fails";
}

/**
 * Whether the attempt succeeded with the default payload. A changed payload may have changed the marker by which the
 * effect is found.
 */
function isPlainSuccess(history: History, recorded: Recorded): boolean {
  const { kind } = recorded.attempt.payload;
  return isSuccess(history, recorded) && (kind === "original" || kind === "spelling");
}

const marksIn = oncePerHistory((): Map<KeyGroup, readonly Mark[]> => new Map());

/** Returns the cached end and takeover times for each attempt of the group. The final snapshot does not need them. */
function marksOf(history: History, group: KeyGroup): readonly Mark[] {
  const marks = marksIn(history).get(group) ?? markedAnew(history, group);
  marksIn(history).set(group, marks);
  return marks;
}

function markedAnew(history: History, { attempts }: KeyGroup): readonly Mark[] {
  const marks: Mark[] = [];
  let [endedAt, resumedFrom] = [0, Infinity];
  for (const recorded of attempts) {
    endedAt = Math.max(endedAt, endOf(history, recorded));
    if (isLeftBehind(history, recorded)) resumedFrom = Math.min(resumedFrom, recorded.invokedAt + leaseOf(history));
    marks.push({ endedAt, resumedFrom });
  }
  return marks;
}

/** When the attempt has certainly stopped running. Only a response or the kill of its process proves that. */
function endOf(history: History, recorded: Recorded): Micros {
  if (hasEnded(recorded.outcome)) return recorded.completedAt;
  const killed = killedAt(history, recorded);
  return killed === null ? Infinity : killed + (isPlaced(history, recorded) ? 0 : LAST_STATEMENTS_MS * 1000);
}

function isPlaced({ faults }: History, { attempt, invokedAt }: Recorded): boolean {
  return faults.some(
    ({ fault, operation, phase, firedAt }) =>
      fault === "kill-replica" && phase !== null && operation === attempt.operation && firedAt > invokedAt,
  );
}

/**
 * Whether the handler has certainly stopped. A 502 or 504 comes from a gateway, so the handler may still be running.
 */
function hasEnded(outcome: Outcome): boolean {
  return outcome.kind === "responded" ? outcome.status !== 502 && outcome.status !== 504 : outcome.kind === "refused";
}

/**
 * Whether the attempt may have left its key unfinished. A retry or a background process can then resume the work after
 * the lease expires.
 */
function isLeftBehind(history: History, recorded: Recorded): boolean {
  if (!hasEnded(recorded.outcome) || hasLeftItsKey(history.contract, recorded)) return true;
  return (
    isServerError(recorded) &&
    (endpointOf(history, recorded).isDownstream === true || faultReach(history).lastTouching(recorded) !== null)
  );
}

function leaseOf({ contract: { leaseMs } }: History): Micros {
  return leaseMs === "undocumented" ? 0 : leaseMs * 1000;
}

export function readingsOf(history: History): readonly Reading[] {
  const last = lastReading(history);
  return [
    ...history.observations.flatMap(({ from, at, effects, records }) =>
      effects === null || records === null
        ? []
        : [{ from, at, isLast: false, effects, states: statesIn(history, groupedByKey(records)) }],
    ),
    ...(last === null ? [] : [last]),
  ];
}

export const lastReading = oncePerHistory((history): Reading | null => {
  const { effects, records, lastReadAt: at } = history;
  if (!effects.known || !records.known || at === null) return null;
  return { from: at, at, isLast: true, effects: effects.value, states: statesIn(history, records.value) };
});

function groupedByKey(records: NonNullable<Observation["records"]>): ReadonlyMap<string, readonly string[]> {
  const byKey = new Map<string, string[]>();
  for (const { key, state } of records) byKey.set(key, [...(byKey.get(key) ?? []), state]);
  return byKey;
}

type States = ReadonlyMap<string, readonly string[]>;

/** The records of this history's keys, by normalized key. */
function statesIn({ contract, groups }: History, records: States): States {
  const byTaken = recordsAsTaken(contract, records);
  const states = new Map<string, readonly string[]>();
  for (const { key } of groups) {
    const taken = keyAsTaken(contract, key);
    const found = byTaken.get(taken);
    if (found !== undefined) states.set(taken, found);
  }
  return states;
}

const takenOf = new WeakMap<States, { readonly contract: Contract; readonly byTaken: States }>();

/**
 * Groups the records by normalized key. The result is cached, because all scenarios of an environment share the final
 * snapshot.
 */
function recordsAsTaken(contract: Contract, records: States): States {
  const known = takenOf.get(records);
  if (known?.contract === contract) return known.byTaken;
  const byTaken = new Map<string, readonly string[]>();
  for (const [key, found] of records) {
    const taken = keyAsTaken(contract, key);
    const others = byTaken.get(taken);
    byTaken.set(taken, others === undefined ? found : [...others, ...found]);
  }
  takenOf.set(records, { contract, byTaken });
  return byTaken;
}

/**
 * Returns what the snapshot shows for one key. Returns null if the key's rows may have changed during the snapshot, or
 * if the key may have expired.
 */
export function sightOf(history: History, subject: Subject, reading: Reading): Sight | null {
  const { group, forgottenAt, successIndex, references } = subject;
  const { attempts } = group;
  if (reading.at >= forgottenAt) return null;
  const made = reading.isLast ? attempts.length : countUntil(attempts, reading.at, ({ invokedAt }) => invokedAt);
  const [first] = attempts;
  if (first === undefined || made === 0) return null;
  const success = successIndex < made ? (attempts[successIndex] ?? null) : null;
  if (!reading.isLast && mayBeMoving(history, group, { made, success }, reading)) return null;
  let effects = 0;
  for (const reference of references) effects += reading.effects.get(reference)?.length ?? 0;
  return {
    effects,
    states: reading.states.get(keyAsTaken(history.contract, group.key)),
    first,
    success,
    made,
  };
}

/** Whether the key's rows may have changed during the snapshot. After a success, no work is left to resume. */
function mayBeMoving(
  history: History,
  group: KeyGroup,
  { made, success }: Pick<Sight, "made" | "success">,
  { from, at }: Reading,
): boolean {
  const mark = marksOf(history, group)[made - 1];
  return mark === undefined || mark.endedAt >= from || (success === null && mark.resumedFrom <= at);
}

/** Returns when all attempts that were sent before the snapshot had ended. Infinity if unknown. */
export function endedBefore(history: History, { group }: Subject, { made }: Sight): Micros {
  return marksOf(history, group)[made - 1]?.endedAt ?? Infinity;
}
