/**
 * Derives the phases of an operation from the statements of one request. So faults can be placed in an operation that
 * has no failpoints. A phase that these statements do not show is left out.
 */
import type { Statement } from "./statement.ts";
import { type Position, shortName } from "./statement-watch.ts";

export interface SeenStatement {
  readonly name: string;
  readonly statement: Statement;
  /** Whether the client's idempotency key is among the statement's values. */
  readonly hasKey: boolean;
  /** Whether this statement makes writes visible to other sessions. In Redis, every write does. */
  readonly isPublished: boolean;
  /** Whether this is the separate commit of a write outside a transaction. */
  readonly isSplitCommit: boolean;
}

/**
 * A point at which a fault can fire: right before a statement, or after it ran but before the client gets the response.
 */
export interface Moment {
  readonly position: Position;
  readonly name: string;
  /** Which occurrence of this statement name in the request, counted from 1. */
  readonly pass: number;
  /** Whether other requests can see the claim of the key, or the key is stored elsewhere. */
  readonly isPublished: boolean;
  /** Whether this is the request's last statement. */
  readonly isLast: boolean;
  /** A description for reports, such as "after `insert into ledger`". */
  readonly words: string;
}

export type Moments = ReadonlyMap<string, Moment>;

/**
 * Finds the phases of the first request with a key. `effectTables` lists the tables that hold the operation's effects.
 */
export function momentsOfFirstUse(seen: readonly SeenStatement[], effectTables: readonly string[]): Moments {
  const at = (position: Position, index: number | undefined): Moment | null => momentAt(seen, position, index);
  const writes = indexesOf(seen, ({ statement }) => statement.kind === "write");
  const published = indexesOf(seen, ({ isPublished }) => isPublished);
  const [first] = writes;
  if (first === undefined) return new Map();
  const last = writes.at(-1);
  const effect = writes.find((index) => seen[index]?.statement.writes.some((name) => effectTables.includes(name)));
  // If no write contains the key, it is claimed elsewhere, such as in Redis, before the first write here.
  const isClaimedHere = writes.some((index) => seen[index]?.hasKey);
  const claimed = published.find((index) => index < (effect ?? seen.length - 1)) ?? first;
  const isAlone = seen[claimed + 1]?.isSplitCommit ?? false;
  // In Redis, hold the next statement instead of the response to the claim. A replica's requests may share one
  // connection, so holding that response would block them all.
  const isPublishedAtOnce = writes.includes(claimed) && published.includes(claimed);
  const isHeldAtNext = isAlone || (isPublishedAtOnce && effect === claimed + 1);
  const commit = seen.findLastIndex(({ statement }) => statement.kind === "commit");
  const completion = { "before-completion": last !== first && last !== effect ? at("before", last) : null };
  // List the phases in the order in which they occur. A key in Redis is marked as completed only after the effect's
  // commit.
  const isCompletedLater = (last ?? 0) > commit;
  return new Map(
    Object.entries({
      "before-claim": isClaimedHere ? at("before", first) : null,
      claimed: !isClaimedHere ? at("before", first) : isHeldAtNext ? at("before", claimed + 1) : at("after", claimed),
      "before-effect": effect !== first ? at("before", effect) : null,
      ...(isCompletedLater ? {} : completion),
      "before-commit": at("before", commit),
      ...(isCompletedLater ? completion : {}),
      committed: at("after", published.at(-1)),
    }).flatMap(([phase, moment]) => (moment === null ? [] : [[phase, moment]])),
  );
}

/** Finds the moment at which a retry of a finished operation reads the stored response. */
export function momentsOfReplay(seen: readonly SeenStatement[]): Moments {
  const last = momentAt(
    seen,
    "before",
    seen.findLastIndex(({ statement }) => statement.kind !== "commit"),
  );
  return new Map(last === null ? [] : [["replaying", last]]);
}

/**
 * Finds where a retry takes over an expired key: at its first write that is not in `firstUse`, the statements of a
 * request with a new key.
 */
export function momentsOfTakeover(seen: readonly SeenStatement[], firstUse: readonly SeenStatement[]): Moments {
  const known = new Set(firstUse.map(({ name }) => name));
  const writes = indexesOf(seen, ({ statement }) => statement.kind === "write");
  const own = writes.find((index) => !known.has(seen[index]?.name ?? ""));
  const moment = momentAt(seen, "before", own ?? writes[0]);
  return new Map(moment === null ? [] : [["taking-over", moment]]);
}

function momentAt(seen: readonly SeenStatement[], position: Position, index: number | undefined): Moment | null {
  const found = index === undefined ? undefined : seen[index];
  if (found === undefined) return null;
  const { name } = found;
  const pass = seen.slice(0, index).filter((one) => one.name === name).length + 1;
  const isPublished = position === "before" || found.isPublished;
  return {
    position,
    name,
    pass,
    isPublished,
    isLast: index === seen.length - 1,
    words: `${position} ${shortName(name)}`,
  };
}

function indexesOf(seen: readonly SeenStatement[], is: (one: SeenStatement) => boolean): readonly number[] {
  return seen.flatMap((one, index) => (is(one) ? [index] : []));
}
