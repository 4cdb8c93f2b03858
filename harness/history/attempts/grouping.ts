/** Groups attempts by operation, and by idempotency key within its scope (caller, endpoint, and query). */
import type { History, KeyGroup, OperationRecord, Recorded } from "../../model/run/history.ts";
import type { Attempt } from "../../model/target/operation.ts";

export type GroupedAttempts = Pick<History, "attempts" | "groups" | "operations">;

/** The mutable form of a group, used while attempts are added. */
type Growing<Group> = Omit<Group, "attempts" | "kinds" | "lastAt"> & {
  readonly attempts: Recorded[];
  readonly kinds: Attempt[];
  lastAt: number;
};
type GrowingKeyGroup = Growing<KeyGroup>;
type GrowingOperation = Growing<OperationRecord>;

/** `kinds`: the number of each attempt's kind. Attempts of one kind differ only in id, replica, times, and outcome. */
export function grouped(attempts: readonly Recorded[], kinds: readonly number[]): GroupedAttempts {
  const groups: GrowingKeyGroup[] = [];
  const operations = new Map<string, GrowingOperation>();
  const byKey = new Map<string, GrowingKeyGroup[]>();
  // All attempts of one kind belong to the same groups, so these are looked up once for each kind.
  const groupOfKind: (GrowingKeyGroup | null)[] = [];
  const operationOfKind: GrowingOperation[] = [];
  attempts.forEach((recorded, index) => {
    const kind = kinds[index] ?? 0;
    let operation = operationOfKind[kind];
    let group = groupOfKind[kind];
    if (operation === undefined || group === undefined) {
      const { attempt } = recorded;
      operation = operationWithKind(operations, attempt);
      group = groupWithKind(groups, byKey, attempt);
      operationOfKind[kind] = operation;
      groupOfKind[kind] = group;
    }
    add(operation, recorded);
    if (group !== null) add(group, recorded);
  });
  return { attempts, groups, operations: [...operations.values()] };
}

function add(group: GrowingKeyGroup | GrowingOperation, recorded: Recorded): void {
  const { invokedAt, completedAt } = recorded;
  group.attempts.push(recorded);
  group.lastAt = Math.max(group.lastAt, completedAt === Infinity ? invokedAt : completedAt);
}

/** Finds or creates the attempt's operation, and adds the attempt's kind to it. */
function operationWithKind(operations: Map<string, GrowingOperation>, attempt: Attempt): GrowingOperation {
  const { operation, reference } = attempt;
  const known = operations.get(operation);
  if (known !== undefined) {
    known.kinds.push(attempt);
    return known;
  }
  const begun: GrowingOperation = { operation, reference, attempts: [], kinds: [attempt], lastAt: -Infinity };
  operations.set(operation, begun);
  return begun;
}

/**
 * Finds or creates the group of the attempt's key, and adds the attempt's kind to it. Returns null if the attempt has
 * no key.
 */
function groupWithKind(
  groups: GrowingKeyGroup[],
  byKey: Map<string, GrowingKeyGroup[]>,
  attempt: Attempt,
): GrowingKeyGroup | null {
  const { key, caller, endpoint, query } = attempt;
  if (key === null) return null;
  const withKey = byKey.get(key);
  const known = withKey?.find((one) => one.caller === caller && one.endpoint === endpoint && one.query === query);
  if (known !== undefined) {
    known.kinds.push(attempt);
    return known;
  }
  const group: GrowingKeyGroup = { key, caller, endpoint, query, attempts: [], kinds: [attempt], lastAt: -Infinity };
  if (withKey === undefined) byKey.set(key, [group]);
  else withKey.push(group);
  groups.push(group);
  return group;
}
