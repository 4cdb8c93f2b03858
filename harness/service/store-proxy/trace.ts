/**
 * Hashes the statements ("moves") released so far into a signature. Only the order of conflicting statements affects
 * it. Two interleavings with the same signature therefore leave the stores and the requests in the same state.
 */
import { createHash } from "node:crypto";
import type { Side } from "../../model/run/interleaving.ts";
import { conflicts, isPlainRead } from "./access.ts";
import { type Move, otherSide, sideOf } from "./move.ts";

export type Traced = Pick<Move, "access" | "isEmpty" | "arrival" | "side" | "unlocks">;

interface Change {
  readonly move: Traced;
  readonly hash: number;
}

/** Hashes are short, so that the sum of a few is still a safe integer. */
const HASH_BYTES = 6;
const HASHES = 2 ** (8 * HASH_BYTES);

class Trace {
  /** The moves except plain reads. A read's hash already covers the changes before it. */
  #changes: Change[] = [];
  /** How many moves of each id were made. */
  readonly #counts = new Map<string, number>();
  #signature = 0;

  /** The signature that the trace would have after this move. */
  after(id: string, move: Traced): number {
    return (this.#signature + HASHES - (this.#unlockedBy(move)?.hash ?? 0) + this.#hashOf(id, move)) % HASHES;
  }

  add(id: string, move: Traced): void {
    const unlocked = this.#unlockedBy(move);
    this.#signature = this.after(id, move);
    if (unlocked !== undefined) this.#changes = this.#changes.filter((change) => change !== unlocked);
    else if (!isPlainRead(move.access)) this.#changes.push({ move, hash: this.#hashOf(id, move) });
    this.#counts.set(id, (this.#counts.get(id) ?? 0) + 1);
  }

  /**
   * If this move commits a write that only locked rows, returns that write. It has no lasting effect, so it is removed
   * from the signature.
   */
  #unlockedBy({ side, unlocks }: Traced): Change | undefined {
    return unlocks === undefined
      ? undefined
      : this.#changes.find(({ move }) => move.side === side && move.arrival === unlocks);
  }

  /**
   * Hashes a move together with the earlier changes that conflict with it. A statement that found nothing ignores them,
   * because its result is the same in any case.
   */
  #hashOf(id: string, move: Traced): number {
    const isEmpty = move.isEmpty || move.unlocks !== undefined;
    let before = 0;
    for (const change of isEmpty ? [] : this.#changes) {
      if (conflicts(move.access, change.move.access)) before = (before + change.hash) % HASHES;
    }
    const text = `${id} ${this.#counts.get(id) ?? 0} ${isEmpty ? "empty" : before}`;
    return createHash("sha1").update(text).digest().readUIntBE(0, HASH_BYTES);
  }
}

/**
 * Computes signatures for two interchangeable requests. States that differ only by swapping the requests get the same
 * signature.
 */
export class MirroredTrace {
  readonly #plain = new Trace();
  readonly #mirror: Trace | null;

  constructor(isMirrored: boolean) {
    this.#mirror = isMirrored ? new Trace() : null;
  }

  /** The returned `side` is swapped if the signature is that of the mirror image. */
  after(id: string, move: Traced): { readonly state: number; readonly side: Side } {
    const [state, mirrored = Infinity] = [this.#plain.after(id, move), this.#mirror?.after(mirror(id), move)];
    return state <= mirrored ? { state, side: move.side } : { state: mirrored, side: otherSide(move.side) };
  }

  add(id: string, move: Traced): void {
    this.#plain.add(id, move);
    this.#mirror?.add(mirror(id), move);
  }
}

function mirror(id: string): string {
  return `${otherSide(sideOf(id))}${id.slice(1)}`;
}
