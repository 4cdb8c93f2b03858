/** The operations that a load sends, each with its share. */

import { Failure } from "../../core/fail.ts";
import { changeableFields } from "../../model/target/payload.ts";
import { contractOf, type Target, type TargetOperation } from "../../model/target/target.ts";
import { webhooksOf } from "../../model/target/target-dependencies.ts";
import { type LoadGroup, type LoadGroups, loadGroupsOf } from "./load-groups.ts";
import { baselineOf, unknownOperation, whyNoMismatchOf } from "./operation-variants.ts";

export interface MixedOperation {
  readonly name: string;
  /** The operation's share of the load: above 0 and at most 1. */
  readonly share: number;
  /** The field that a mismatch request changes. Null if no mismatch is sent for this operation. */
  readonly changedField: string | null;
  readonly whyNoMismatch: string | null;
  /** Set if the operation represents a group of `related`. */
  readonly group?: LoadGroup;
}

export interface OperationMix {
  /** The target, reduced to the operations of the mix and the baseline. */
  readonly target: Target;
  readonly operations: readonly [MixedOperation, ...MixedOperation[]];
  readonly caller: string;
  /**
   * The name of the baseline: the load's only operation without its idempotency layer. Null if the load has several
   * operations, or the target file has no baseline.
   */
  readonly baseline: string | null;
  /** Report notes on which groups of related requests were not sent, and how the others were judged. */
  readonly notes: readonly string[];
}

/** Weights by the name of an operation or delivery. Only their ratios matter. */
export type Weights = ReadonlyMap<string, number>;

/** Parses `order`, `order,capture`, or `order=70,capture=30`. Throws a `usage` failure for invalid text. */
export function weightsOf(text: string): Weights {
  const weights = new Map<string, number>();
  const parts = text.split(",").map((part) => /^\s*([^\s=:]+)\s*(?:[=:]\s*(\d+(?:\.\d+)?)\s*%?\s*)?$/.exec(part));
  const mistake = (expected: string): Failure =>
    new Failure("usage", `--operation: found ${text}, expected ${expected}`);
  for (const [, name, weight] of parts.map((part) => part ?? [])) {
    if (name === undefined) throw mistake("a name, or names with weights such as order=70,capture=30");
    if (weights.has(name)) throw mistake(`${name} only once`);
    if ((weight === undefined) !== (parts[0]?.[2] === undefined)) throw mistake("a weight for each name, or for none");
    weights.set(name, Number(weight ?? 1));
  }
  const sum = [...weights.values()].reduce((all, weight) => all + weight, 0);
  if (sum === 0 || sum === Infinity) throw mistake("weights that add up to a number above 0");
  return weights;
}

/**
 * Chooses what the load sends from `all`, the parts of a target file. Without `given`, it sends the first operation,
 * the operations with `once`, and the groups. If `whyNoGroups` gives a reason, a group is sent only if `given` names
 * it.
 */
export function operationMixOf(
  all: readonly [Target, ...Target[]],
  given: Weights | undefined,
  whyNoGroups: string | null = null,
): OperationMix {
  const found = loadGroupsOf(all);
  const { groups, keyless, unsendable } = found;
  const [main, other] = found.parts;
  if (main === undefined) {
    const reasons = [...unsendable.values()].map((why) => `\n  ${why}`).join("");
    throw new Failure("usage", `${all[0].file.name}: found nothing that \`load\` can send${reasons}`);
  }
  const [, impossible] = [...unsendable].find(([name]) => given?.get(name)) ?? [];
  if (impossible !== undefined) throw new Failure("usage", `${all[0].file.name}: ${impossible}`);
  const names = found.parts.flatMap(({ file }) => Object.keys(file.operations));
  const { effects, totals } = main.file;
  const whyLeftOut = whyNoGroups ?? ((effects ?? totals) && "`effects` and `totals` describe single operations");
  const keyed = names.filter((name) => !keyless.includes(name)).slice(0, 1);
  // If the file has an operation with a key, the keyless operations are sent under the same conditions as the groups.
  const added = [...groups.map(({ name }) => name), ...(keyed.length > 0 ? keyless : [])];
  const usual = [...(keyed.length > 0 ? keyed : keyless), ...(whyLeftOut ? [] : added)];
  const weights = given ?? new Map(usual.map((name) => [name, 1]));
  const unknown = [...weights.keys()].find((name) => !names.includes(name));
  if (unknown !== undefined) throw unknownOperation(unknown, names);
  const chosen = [...weights].filter(([, weight]) => weight > 0);
  const sum = chosen.reduce((all, [, weight]) => all + weight, 0);
  const sent = groups.filter(({ name }) => weights.get(name));
  const whole = targetWith(main, other, new Set(chosen.map(([name]) => name)));
  const isAdded = added.some((name) => weights.get(name));
  const target = isAdded ? withoutQueries(whole) : whole;
  const [first, ...others] = Object.entries(target.file.operations).map(([name, operation]): MixedOperation => {
    const whyNoMismatch = whyNoMismatchOf(contractOf(target, name), operation, target.remote?.isDirect);
    const changedField = whyNoMismatch === null ? (changeableFields(operation)[0] ?? null) : null;
    const group = sent.find((one) => one.name === name);
    return { name, share: (weights.get(name) ?? 0) / sum, changedField, whyNoMismatch, ...(group && { group }) };
  });
  if (first === undefined) throw new Error("a load sends at least one operation");
  const baseline = others.length === 0 && !keyless.includes(first.name) ? baselineOf(target.file, first.name) : {};
  const why = given ? "--operation does not name it" : (whyLeftOut ?? "");
  return {
    target: { ...target, file: { ...target.file, operations: { ...target.file.operations, ...baseline } } },
    operations: [first, ...others],
    caller: Object.keys(target.file.callers)[0] ?? "",
    baseline: Object.keys(baseline)[0] ?? null,
    notes: [
      ...keyless.filter((name) => !weights.get(name)).map((name) => leftOutNote("operation", name, why)),
      ...groupNotes(found, sent, why),
      ...(isAdded && (effects ?? totals)
        ? [
            `\`effects\` and \`totals\` were not read, because they describe single operations and the load sent ${sent.length > 0 ? "a group" : "one with `once`"}`,
          ]
        : []),
    ],
  };
}

/**
 * Whether other messages follow the operation's request: the other members of its group, or Stripe's webhook events.
 */
export function hasFollowUps({ target }: OperationMix, { group }: MixedOperation): boolean {
  return group !== undefined || webhooksOf(target.file).length > 0;
}

function groupNotes({ groups, unsendable }: LoadGroups, sent: readonly LoadGroup[], why: string): readonly string[] {
  const noteOf = (group: LoadGroup): string => {
    const { name, hasAnyOrder, members } = group;
    if (!sent.includes(group)) return leftOutNote("group", name, why);
    const orders = hasAnyOrder ? "one after another, and at once for an object with a duplicate" : "only in this order";
    return `the group ${name} was sent as ${members.join(", ")}, ${orders}. It was compared with clean objects, so a harm that each of them has does not show: \`idemproof run\` compares the members and their orders`;
  };
  return [...groups.map(noteOf), ...unsendable.values()];
}

function leftOutNote(noun: string, name: string, why: string): string {
  return `the ${noun} ${name} was not sent, because ${why}. --operation ${name} sends it`;
}

function withoutQueries({ file: { effects: _, totals: __, ...file }, ...target }: Target): Target {
  return { ...target, file };
}

/** Does any operation of the load carry a key, or the id of a message? */
export function sendsKeys({ target, operations }: OperationMix): boolean {
  return operations.some(({ name }) => target.keylessContracts?.[name] === undefined);
}

/** Whether the load's mix includes this operation. False for the baseline, which is the request without a key. */
export function isInMix({ operations }: OperationMix, name: string): boolean {
  return operations.some((one) => one.name === name);
}

/**
 * Merges the chosen operations of `main` and deliveries of `other` into one target. If both have the same name, the
 * operation wins.
 */
function targetWith(main: Target, other: Target | undefined, chosen: ReadonlySet<string>): Target {
  const only = <One>(all: Readonly<Record<string, One>> = {}, hidden = {}): Record<string, One> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => chosen.has(name) && !Object.hasOwn(hidden, name)));
  const having = (part: Target, operations: Record<string, TargetOperation>): Target => ({
    ...part,
    file: { ...part.file, operations },
  });
  const [own, delivered] = [only(main.file.operations), only(other?.file.operations, main.file.operations)];
  if (other === undefined || Object.keys(delivered).length === 0) return having(main, own);
  if (Object.keys(own).length === 0) return having(other, delivered);
  const deliveries = only(other.file.deliveries, main.file.operations);
  const slots = other.rows?.slots.filter(({ path }) => Object.hasOwn(delivered, path[1] ?? "")) ?? [];
  const rows = main.rows && { ...main.rows, slots: [...main.rows.slots, ...slots] };
  const both = { ...main, ...(rows && { rows }), file: { ...main.file, deliveries }, deliveryContract: other.contract };
  return having(both, { ...own, ...delivered });
}
