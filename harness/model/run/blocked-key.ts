/** What the stores showed about a key whose client gave up. It holds no text of any row. */
import type { Micros } from "../target/operation.ts";

export interface BlockedKey {
  readonly operation: string;
  /** When its client gave up. Later attempts are the last retries of the run. */
  readonly gaveUpAt: Micros;
  /** Left out if no watched row holds the key. */
  readonly claim?: Claim;
  /** The times in its claim were moved back by this much before the last retries. Left out: they were not. */
  readonly agedMs?: number;
}

/** The rows that hold a key. */
export interface Claim {
  /** That of the expiry, if there is one. */
  readonly table: string;
  /** The first time in them that had not passed at the last retry: how far ahead it was when the service wrote it. */
  readonly expiry?: { readonly lastsMs: number; readonly at: Micros };
  /** They hold a time that has passed. The code may count a lease from it, which no row shows. */
  readonly hasStart: boolean;
}
