/** An interleaving as data: the steps that the scheduler released, and from when each of them could have been released. */
import { createHash } from "node:crypto";
import type { Side } from "../model/run/interleaving.ts";
import { type Access, isPlainRead, withoutChanges } from "./access.ts";
import type { Step } from "./held-session.ts";

export interface Move {
  readonly side: Side;
  /** The same for this step in every interleaving. Steps of one kind on the same tables share it. */
  readonly name: string;
  /** Distinguishes parallel steps of one name: first by their text, then by the number of their arrival. */
  readonly text: string;
  readonly arrival: number;
  readonly access: Access;
  /**
   * The access that the move could have at another point. It differs from `access` for a write that changed nothing.
   */
  readonly possibleAccess?: Access;
  /** Whether the move was a read that found nothing. */
  readonly isEmpty?: boolean;
  /** For the commit of a write that has only locked rows: the `arrival` of that write. */
  readonly unlocks?: number;
  /** The move's access, with names that are the same in every interleaving. */
  readonly footprint: Access;
  /** The tables that the statement writes, according to its text. */
  readonly writes: readonly string[];
  /** The index of the earliest point at which this move could have been released. */
  readonly since: number;
}

export interface MadeMove extends Move {
  /** Earlier moves that had waited for a lock, and ended after this one. */
  readonly woken: readonly Move[];
  /** The side that had to let the other one go first, because it was polling. */
  readonly polling: Side | null;
}

/** A move as reports store it, such as `0-k3f9`. `0-k3f9-1-2` is the second of two parallel steps of one name. */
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
  // A snapshot matters to later reads, even if this one found nothing.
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
