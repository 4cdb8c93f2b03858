/**
 * A "move" is one statement that the scheduler released, with the earliest point at which it was ready. An interleaving
 * is a list of moves.
 */
import { createHash } from "node:crypto";
import type { Side } from "../../model/run/interleaving.ts";
import { type Access, isPlainRead, withoutChanges } from "./access.ts";
import type { Step } from "./held-session.ts";

export interface Move {
  readonly side: Side;
  /** A hash of the statement's kind and tables, which is the same in every interleaving. */
  readonly name: string;
  /** Parallel statements with the same `name` are distinguished by `text`, and then by their order of `arrival`. */
  readonly text: string;
  readonly arrival: number;
  readonly access: Access;
  /**
   * The access that the move could have at another point. It differs from `access` for a write that changed nothing.
   */
  readonly possibleAccess?: Access;
  /** Whether the move was a read that found nothing. */
  readonly isEmpty?: boolean;
  /** Set on the commit of a write that locked rows but changed none. The value is that write's `arrival`. */
  readonly unlocks?: number;
  /** The move's access, with names that are the same in every interleaving. */
  readonly footprint: Access;
  /** The tables that the statement writes, according to its text. */
  readonly writes: readonly string[];
  /** The index of the earliest point at which this move could have been released. */
  readonly since: number;
}

export interface MadeMove extends Move {
  /** Earlier statements that were blocked by a lock, and finished after this statement ran. */
  readonly woken: readonly Move[];
  /**
   * The request that was polling at this point, and so had to let the other request run. Null if neither was polling.
   */
  readonly polling: Side | null;
}

/**
 * Identifies a move in reports as `<request>-<name>`, such as `0-k3f9`. `0-k3f9-1-2` is the second of two parallel
 * statements with that name.
 */
export type MoveId = string;

export function nameOf({ statement, publishes }: Pick<Step, "statement" | "publishes">): string {
  const { text, kind, reads, writes, namesKeys } = statement;
  const tables = namesKeys ? [] : [reads, writes, [...new Set(publishes)].sort()];
  return createHash("sha1")
    .update(JSON.stringify([kind, /\w+/.exec(text)?.[0], tables]))
    .digest("hex")
    .slice(0, 6);
}

/** `ready` has all moves that are possible at the same point, including `move`. */
export function idOf(move: Move, ready: readonly Move[]): MoveId {
  const alike = alikeIn(ready, move);
  return `${move.side}-${move.name}${alike.length > 1 ? `-${alike.indexOf(move)}-${alike.length}` : ""}`;
}

/** Returns null if the move is not ready yet, or if a parallel move with the same name has not arrived. */
export function moveWithId<One extends Move>(id: MoveId, ready: readonly One[]): One | null {
  const [, name = "", index = "0", count = "1"] = id.split("-");
  const alike = alikeIn(ready, { side: sideOf(id), name });
  return alike.length < Number(count) ? null : (alike[Number(index)] ?? null);
}

/** Narrows a move's access according to its result. */
export function afterResult<One extends Move>(move: One, hasChangedNothing: boolean, hasFoundNothing: boolean): One {
  const narrowed = (access: Access): Access => (hasChangedNothing ? withoutChanges(access) : access);
  const access = narrowed(move.access);
  // A read that takes a snapshot (`*`) never counts as empty, because the snapshot affects later reads.
  const isEmpty = hasFoundNothing && isPlainRead(access) && !access.reads.has("*");
  return { ...move, access, isEmpty, footprint: narrowed(move.footprint), possibleAccess: move.access };
}

export function sideOf(id: MoveId): Side {
  return id.startsWith("0") ? 0 : 1;
}

export function otherSide(side: Side): Side {
  return side === 0 ? 1 : 0;
}

function alikeIn<One extends Move>(ready: readonly One[], { side, name }: Pick<Move, "side" | "name">): One[] {
  return ready
    .filter((one) => one.side === side && one.name === name)
    .sort((one, other) => (one.text === other.text ? one.arrival - other.arrival : one.text < other.text ? -1 : 1));
}
