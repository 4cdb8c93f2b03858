/**
 * The signature of the moves made so far. It ignores which of two moves came first unless they conflict, so two
 * interleavings with one signature have left the stores and the requests in the same state.
 */
import { createHash } from "node:crypto";
import { type Access, conflicts, isPlainRead } from "./access.ts";

interface Entry {
  readonly access: Access;
  /** Of its id, and of the earlier entries that it conflicts with. */
  readonly hash: number;
}

/** A sum of two such hashes is still an exact number. */
const HASH_BYTES = 6;
const HASHES = 2 ** (8 * HASH_BYTES);

export class Trace {
  readonly #all: Entry[] = [];
  /** Most statements are plain reads, which need no comparison with each other. */
  readonly #changes: Entry[] = [];
  #signature = 0;

  /** The signature that the trace would have after this move. */
  after(id: string, access: Access): number {
    return (this.#signature + this.#hashOf(id, access)) % HASHES;
  }

  /** Returns the new signature. */
  add(id: string, access: Access): number {
    const entry = { access, hash: this.#hashOf(id, access) };
    this.#all.push(entry);
    if (!isPlainRead(access)) this.#changes.push(entry);
    this.#signature = (this.#signature + entry.hash) % HASHES;
    return this.#signature;
  }

  #hashOf(id: string, access: Access): number {
    let before = 0;
    for (const entry of isPlainRead(access) ? this.#changes : this.#all) {
      if (conflicts(access, entry.access)) before = (before + entry.hash) % HASHES;
    }
    return createHash("sha1").update(`${id} ${before}`).digest().readUIntBE(0, HASH_BYTES);
  }
}
