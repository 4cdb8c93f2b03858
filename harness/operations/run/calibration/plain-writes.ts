/** Groups the writes of one fault-free request by the transaction that commits them. */

import type { PlainWrite } from "../../../model/run/plain-write.ts";
import { isOwn, type Sighting, type Sightings } from "../../../service/statements/own-statements.ts";
import type { SeenStatement } from "../../../service/store-proxy/moments.ts";

type Seen = SeenStatement & Pick<Sighting, "facts">;

/** This many characters are enough to recognise a statement. */
const TEXT_CHARACTERS = 120;

/**
 * The request's own statements, plus those to a second SQL database. Such a statement often has neither the key nor the
 * marker, so it counts if both sample requests sent it.
 */
export function ownAndElsewhere({ first, second, idle }: Sightings): readonly Sighting[] {
  const own = new Set(second.filter(isOwn).map((one) => databaseOf(one, second)));
  const has = (all: readonly Sighting[], { name }: Sighting): boolean => all.some((other) => other.name === name);
  const isElsewhere = (one: Sighting): boolean =>
    own.size > 0 && !own.has(databaseOf(one, second)) && !one.statement.namesKeys;
  const all = second.filter((one) => isOwn(one) || (isElsewhere(one) && has(first, one) && !has(idle, one)));
  return plainWritesOf(all, []).length > 0 ? all : second.filter(isOwn);
}

/** Lists the writes in commit order. Empty if the statements do not show which commit belongs to which write. */
export function plainWritesOf(seen: readonly Seen[], effectTables: readonly string[]): readonly PlainWrite[] {
  const commits: Seen[][] = [];
  const open: Seen[] = [];
  for (const [index, one] of seen.entries()) {
    const { kind } = one.statement;
    if (kind === "write" && (one.isPublished || seen[index + 1]?.isSplitCommit)) commits.push([one]);
    else if (kind === "write") open.push(one);
    else if (kind === "rollback") open.length = 0;
    else if (kind === "commit" && one.isPublished && !one.isSplitCommit) {
      // A commit without writes means that two transactions overlapped. Give up, because their writes cannot be told
      // apart.
      if (open.length === 0) return [];
      commits.push(open.splice(0));
    }
  }
  if (open.length > 0) return [];
  const hasSeveral = new Set(seen.map((one) => databaseOf(one, seen))).size > 1;
  return commits.flatMap((writes, index) =>
    writes.map((write) => {
      const database = hasSeveral ? databaseOf(write, seen) : undefined;
      return {
        text: write.name.slice(0, TEXT_CHARACTERS),
        commit: index + 1,
        hasKey: write.hasKey,
        isEffect: write.statement.writes.some((table) => effectTables.includes(table)),
        ...(database !== undefined && { database }),
      };
    }),
  );
}

/** The store's name in the target file, plus the database name if the request uses several databases of that server. */
function databaseOf({ facts }: Seen, seen: readonly Seen[]): string | undefined {
  const isOther = (other: Seen): boolean =>
    other.facts?.database === facts?.database && other.facts?.login !== facts?.login;
  return facts?.login !== undefined && seen.some(isOther) ? `${facts.database} (${facts.login})` : facts?.database;
}

/**
 * Whether an open transaction has written both the key and other data. Both are required: writes without the key may
 * come from a fast worker, and the key alone is often stored right after the response.
 */
export function leavesEffectOpen(seen: readonly SeenStatement[], effectTables: readonly string[]): boolean {
  const open = openWritesOf(seen);
  const tables = new Set(open.flatMap(({ statement }) => statement.writes));
  return open.some(({ hasKey }) => hasKey) && (tables.size > 1 || effectTables.some((one) => tables.has(one)));
}

/** The writes that are neither committed nor rolled back. */
export function openWritesOf(seen: readonly SeenStatement[]): readonly SeenStatement[] {
  const end = seen.findLastIndex(({ isPublished, statement }) => isPublished || statement.kind === "rollback");
  return seen.slice(end + 1).filter(({ statement }) => statement.writes.length > 0);
}
