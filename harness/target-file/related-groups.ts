/**
 * Looks up the `related` groups and shared setup steps of an operation or delivery. It reads the unvalidated file, so
 * that the validation rules can use it too.
 */

import { isMap } from "../core/json.ts";
import { namesIn } from "../core/placeholder.ts";
import { GROUP_LISTS } from "../model/target/related.ts";
import { type Json, listIn, mapIn, type Path, valueIn } from "./file-value.ts";

export const SECTIONS = ["operations", "deliveries"] as const;

export function groupNamesIn(file: unknown): readonly string[] {
  return Object.keys(mapIn(file, ["related"]));
}

export function membersOf(file: unknown, group: string): readonly string[] {
  return GROUP_LISTS.flatMap((kind) => listIn(file, ["related", group, kind])).filter((one) => typeof one === "string");
}

export function groupsWith(file: unknown, member: string): readonly string[] {
  return groupNamesIn(file).filter((group) => membersOf(file, group).includes(member));
}

/** Returns undefined if the file has no operation or delivery with this name. */
export function pathOfMember(file: unknown, member: string): Path | undefined {
  return SECTIONS.map((section) => [section, member]).find((path) => isMap(valueIn(file, path)));
}

/** Merges the group's setup steps with those of its members. The group's steps come first, and win if names clash. */
export function setupOfGroup(file: unknown, group: string): Json {
  const owners = [["related", group], ...membersOf(file, group).map((member) => pathOfMember(file, member) ?? [])];
  const steps = owners.flatMap((owner) => Object.entries(mapIn(file, [...owner, "setup"])));
  return Object.fromEntries(steps.filter(([name], index) => steps.findIndex(([first]) => first === name) === index));
}

/** Like `setupOfGroup`. The only member of a group may also need the steps of another group that it belongs to. */
export function wholeSetupOf(file: unknown, group: string): Json {
  const own = setupOfGroup(file, group);
  const [member, other] = membersOf(file, group);
  if (member === undefined || other !== undefined) return own;
  const lacking = namesIn(JSON.stringify(mapIn(file, ["operations", member]))).filter((name) => !(name in own));
  const setups = groupsWith(file, member).map((one) => setupOfGroup(file, one));
  const isNeeded = (steps: Json): boolean => Object.keys(own).length === 0 || lacking.some((name) => name in steps);
  return { ...setups.find(isNeeded), ...own };
}

/** The names of the setup steps that a member inherits from its groups. */
export function sharedStepsOf(file: unknown, member: string): readonly string[] {
  return groupsWith(file, member).flatMap((group) => Object.keys(setupOfGroup(file, group)));
}

/** The placeholder names that a setup defines: each step's name, and the names under its `more`. */
export function valuesOfSetup(setup: Json): readonly string[] {
  return Object.entries(setup).flatMap(([name, step]) => [name, ...Object.keys(mapIn(step, ["more"]))]);
}

export function sharedValuesOf(file: unknown, member: string): readonly string[] {
  return groupsWith(file, member).flatMap((group) => valuesOfSetup(setupOfGroup(file, group)));
}

/**
 * Whether the operation has no idempotency key and races only against itself: it is `once`, `scheduled`, or the only
 * member of a `same` group.
 */
export function meetsOnlyItself(file: unknown, operation: string): boolean {
  const { once, scheduled } = mapIn(file, ["operations", operation]);
  const isAlone = (group: string): boolean => listIn(file, ["related", group, "same"]).length === 1;
  return once !== undefined || Boolean(scheduled) || groupsWith(file, operation).some(isAlone);
}

/**
 * Whether an operation is tested only in its groups. It is also tested alone if its own `setup` provides all that it
 * needs. Without a setup, it must need no shared step and no earlier member, and the file must name a contract for its
 * key.
 */
export function isOnlyMember(file: unknown, operation: string): boolean {
  if (meetsOnlyItself(file, operation)) return true;
  if (groupsWith(file, operation).length === 0) return false;
  const own = valuesOfSetup(mapIn(file, ["operations", operation, "setup"]));
  const written = mapIn(file, ["operations", operation]);
  const shared = sharedValuesOf(file, operation);
  if (valueIn(written, ["request", "method"]) === "GET") return true;
  if (own.length === 0) {
    const isLater = groupsWith(file, operation).every((group) => followsAnother(file, group, operation));
    return shared.length > 0 || isLater || valueIn(file, ["contract"]) === undefined;
  }
  return namesIn(JSON.stringify(written)).some((name) => shared.includes(name) && !own.includes(name));
}

/**
 * Returns the setup steps for testing a delivery alone. Returns null if only its group can test it, because it needs an
 * earlier event or only reports on its setup.
 */
export function setupOfDelivery(file: unknown, delivery: string): Json | null {
  const groups = groupsWith(file, delivery);
  if (groups.length === 0) return mapIn(file, ["deliveries", delivery, "setup"]);
  const group = groups.find((one) => membersOf(file, one).length > 1 && !followsAnother(file, one, delivery));
  return group === undefined ? null : setupOfGroup(file, group);
}

function followsAnother(file: unknown, group: string, member: string): boolean {
  return listIn(file, ["related", group, "inOrder"]).indexOf(member) > 0;
}
