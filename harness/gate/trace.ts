/**
 * The signature of the moves made so far. It ignores which of two moves came first unless they conflict, so two
 * interleavings with one signature have left the stores and the requests in the same state.
 */
import { createHash } from "node:crypto";
import { type Access, conflicts, isPlainRead } from "./access.ts";
import type { Move } from "./move.ts";

export type Traced = Pick<Move, "access" | "isEmpty">;

/** A sum of two such hashes is still an exact number. */
const HASH_BYTES = 6;
const HASHES = 2 ** (8 * HASH_BYTES);

export class Trace {
  /** Reads are not among them, since the hash of a read already says which changes came before it. */
  readonly #changes: { readonly access: Access; readonly hash: number }[] = [];
  /** How many moves of each id were made. */
  readonly #counts = new Map<string, number>();
  #signature = 0;

  /** The signature that the trace would have after this move. */
  after(id: string, move: Traced): number {
    return (this.#signature + this.#hashOf(id, move)) % HASHES;
  }

  /** Returns the new signature. */
  add(id: string, move: Traced): number {
    const hash = this.#hashOf(id, move);
    if (!isPlainRead(move.access)) this.#changes.push({ access: move.access, hash });
    this.#counts.set(id, (this.#counts.get(id) ?? 0) + 1);
    this.#signature = (this.#signature + hash) % HASHES;
    return this.#signature;
  }

  /** A read that found nothing tells its request the same, whatever came before it. */
  #hashOf(id: string, { access, isEmpty }: Traced): number {
    let before = 0;
    for (const change of isEmpty ? [] : this.#changes) {
      if (conflicts(access, change.access)) before = (before + change.hash) % HASHES;
    }
    const text = `${id} ${this.#counts.get(id) ?? 0} ${isEmpty ? "empty" : before}`;
    return createHash("sha1").update(text).digest().readUIntBE(0, HASH_BYTES);
  }
}
