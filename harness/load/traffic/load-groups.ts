/**
 * Turns each group in `related` into one operation of a load. One member, the leader, is the operation's request and
 * gets the retries. The other members are sent as follow-up messages.
 */
import { type GroupKind, kindOfGroup } from "../../model/target/related.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";
import { whyNotSent, withKeyless } from "./keyless-operations.ts";

const NOUNS = {
  same: "group",
  inOrder: "group",
  once: "operation",
  scheduled: "scheduled run",
  race: "race",
  journey: "journey",
} as const;
const WHY_NOT: Partial<Record<GroupKind, string>> = {
  scheduled: "each run handles whatever is due, so the runs of a load would take each other's items",
  race: "what it may leave depends on its winners, and a load expects the same effects of each operation",
};
const SAME_NAME = "an operation or a delivery has the same name";

export interface LoadGroup {
  readonly name: string;
  readonly kind: GroupKind;
  /** The members in the declared order, including the leader. */
  readonly members: readonly string[];
  readonly leader: string;
  /** True if the other members may arrive before the leader. The leader must still succeed. */
  readonly hasAnyOrder: boolean;
  /** The part of the target file that has all members. */
  readonly target: Target;
}

export interface LoadGroups {
  /**
   * The parts of the target file. Each group becomes an operation of the same name, in the part that holds its leader.
   */
  readonly parts: readonly Target[];
  readonly groups: readonly LoadGroup[];
  /**
   * The names of the operations with `once`, which have no idempotency key. They are added to the first entry of
   * `parts`.
   */
  readonly keyless: readonly string[];
  /** For each group that a load cannot send, a sentence with the reason. */
  readonly unsendable: ReadonlyMap<string, string>;
}

export function loadGroupsOf(all: readonly Target[]): LoadGroups {
  const related = all.find(({ isRelated }) => isRelated);
  let parts = all.filter((part) => part !== related);
  const [groups, unsendable] = [[] as LoadGroup[], new Map<string, string>()];
  if (related === undefined) return { parts, groups, keyless: [], unsendable };
  const keyless: Record<string, TargetOperation> = {};
  for (const [name, written] of Object.entries(related.file.related ?? {})) {
    const kind = kindOfGroup(related.file, written);
    const isAlone = kind === "once" && related.file.deliveries?.[`${written.same}`] === undefined;
    const found = WHY_NOT[kind] ?? (isAlone ? operationOf(name, related) : groupOf(name, related, parts));
    if (typeof found === "string")
      unsendable.set(name, `a load does not send the ${NOUNS[kind]} ${name}: ${found}. \`idemproof run\` tests it`);
    else if ("request" in found) keyless[name] = found;
    else {
      groups.push(found);
      parts = parts.map((part) => withGroup(part, found));
    }
  }
  return { parts: withKeyless(parts, related, keyless), groups, keyless: Object.keys(keyless), unsendable };
}

/** Returns the only member of this group with its setup, or a string that says why a load cannot send it. */
function operationOf(name: string, target: Target): TargetOperation | string {
  const { related, operations } = target.file;
  const { same, setup = {} } = related?.[name] ?? {};
  const operation = operations[`${same}`];
  if (operation === undefined || (name !== `${same}` && Object.hasOwn(operations, name))) return SAME_NAME;
  return whyNotSent(target, operation) ?? { ...operation, ...(Object.keys(setup).length > 0 && { setup }) };
}

/** Returns the group, or a string that says why a load cannot send it. */
function groupOf(name: string, target: Target, parts: readonly Target[]): LoadGroup | string {
  const { related, operations, deliveries = {} } = target.file;
  const { same, inOrder = [] } = related?.[name] ?? {};
  const members = same ?? inOrder;
  const keyed = (same ?? inOrder.slice(0, 1)).filter((one) => parts.some(({ file }) => file.operations[one]));
  const leader = keyed.find((one) => deliveries[one]?.queue) ?? keyed.find((one) => deliveries[one]) ?? keyed[0];
  if (Object.hasOwn(operations, name)) return SAME_NAME;
  if (leader === undefined)
    return `${same ? "none of its members is a" : "its first member is no"} delivery or operation with an idempotency key, so a load cannot judge its retries`;
  const queued = members.find((one) => one !== leader && deliveries[one]?.queue !== undefined);
  if (queued !== undefined) return `${queued} comes from a queue, and is not its leading member`;
  const hasAnyOrder = same !== undefined && deliveries[leader] !== undefined;
  return { name, kind: same ? "same" : "inOrder", members, leader, hasAnyOrder, target };
}

function withGroup(part: Target, { name, leader, target }: LoadGroup): Target {
  const { operations, deliveries } = part.file;
  const [operation, delivery] = [operations[leader], deliveries?.[leader]];
  if (operation === undefined) return part;
  const { setup = {} } = target.file.related?.[name] ?? {};
  const ofGroup = Object.keys(setup).length > 0 && { setup };
  const file = { ...part.file, operations: { ...operations, [name]: { ...operation, ...ofGroup } } };
  if (delivery === undefined) return { ...part, file };
  const delivered = { ...file, deliveries: { ...deliveries, [name]: { ...delivery, ...ofGroup } } };
  const hasClients = Object.keys(target.file.operations).some((one) => target.file.deliveries?.[one] === undefined);
  if (!hasClients || part.setupContract !== undefined) return { ...part, file: delivered };
  // Adds a caller for the group's client requests. The deliveries must not get that caller's headers.
  const callers = Object.fromEntries(Object.entries(target.file.callers).slice(0, 1));
  return { ...part, file: { ...delivered, callers }, setupContract: target.contract };
}
