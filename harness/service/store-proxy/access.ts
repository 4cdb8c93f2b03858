/**
 * Describes which tables a statement reads, locks, and commits. Two statements that do not conflict give the same
 * results in either order.
 */
import { type Catalogue, linkedTables } from "./catalogue.ts";
import type { Step } from "./held-session.ts";
import { lockedBy } from "./statement.ts";

/** Each set holds table names or Redis keys. `*` stands for all of them. */
export interface Access {
  readonly reads: ReadonlySet<string>;
  /** The tables that the step changes or locks, or whose locks it releases. */
  readonly locks: ReadonlySet<string>;
  /** Tables where another session's lock would have changed the step's result, although the step took no lock. */
  readonly avoids: ReadonlySet<string>;
  /** The tables whose changes become visible to other sessions at this step. */
  readonly publishes: ReadonlySet<string>;
}

const ALL = "*";
const NONE: ReadonlySet<string> = new Set();
const USES = ["reads", "locks", "avoids", "publishes"] as const;

export function accessOf(step: Pick<Step, "statement" | "publishes" | "snapshot">, catalogue: Catalogue): Access {
  const { statement, publishes, snapshot } = step;
  const all = statement.touchesAll ? [ALL] : [];
  const takesSnapshot = snapshot === "taken" || (snapshot === "by-default" && catalogue.usesSnapshots);
  const changed = linkedTables(catalogue, "writes", [...lockedBy(statement), ...publishes]);
  const checked = catalogue.links.filter(({ use, table }) => use === "locks" && changed.has(table));
  return {
    reads: linkedTables(catalogue, "reads", [...statement.reads, ...(takesSnapshot ? [ALL] : all)]),
    locks: new Set([...changed, ...checked.map(({ other }) => other)]),
    avoids: NONE,
    publishes: linkedTables(catalogue, "writes", [...publishes, ...all]),
  };
}

/** Replaces all Redis keys in an access with `name`, because keys contain values that differ in each interleaving. */
export function asOneName(access: Access, name: string): Access {
  const renamed = (names: ReadonlySet<string>) => new Set([...names].map((one) => (one === ALL ? ALL : name)));
  return {
    ...access,
    reads: renamed(access.reads),
    locks: renamed(access.locks),
    publishes: renamed(access.publishes),
  };
}

/**
 * Returns the access of a write that changed nothing. If it may lock any table, it is kept, because a trigger may have
 * made changes.
 */
export function withoutChanges(access: Access): Access {
  return access.locks.has(ALL) ? access : { reads: access.reads, locks: NONE, avoids: access.locks, publishes: NONE };
}

/**
 * Whether the order of two statements can matter. A non-locking read conflicts with a write's commit, but not with the
 * write itself.
 */
export function conflicts(one: Access, other: Access): boolean {
  return meetsLocks(one, other) || meetsLocks(other, one) || isSeenBy(one, other) || isSeenBy(other, one);
}

export function isPlainRead({ locks, publishes }: Access): boolean {
  return locks.size === 0 && publishes.size === 0;
}

/** The union of the accesses of all statements that a request has sent. */
export class Footprint implements Access {
  readonly reads = new Set<string>();
  readonly locks = new Set<string>();
  readonly avoids = new Set<string>();
  readonly publishes = new Set<string>();

  add(access: Access): void {
    for (const use of USES) for (const name of access[use]) this[use].add(name);
  }
}

function meetsLocks({ locks, avoids }: Access, other: Access): boolean {
  return meet(locks, other.locks) || meet(avoids, other.locks);
}

function isSeenBy({ publishes }: Access, other: Access): boolean {
  return USES.some((use) => meet(publishes, other[use]));
}

function meet(some: ReadonlySet<string>, others: ReadonlySet<string>): boolean {
  if (some.size === 0 || others.size === 0) return false;
  if (some.has(ALL) || others.has(ALL)) return true;
  for (const name of some) if (others.has(name)) return true;
  return false;
}
