/**
 * The stored state of an idempotency key that stayed blocked until its client stopped retrying. It contains no row
 * contents.
 */
import type { Micros } from "../target/operation.ts";

export interface BlockedKey {
  readonly operation: string;
  /** When the client gave up. Later attempts are the final retries at the end of the run. */
  readonly gaveUpAt: Micros;
  /** Absent if no row of the watched tables contains the key. */
  readonly claim?: Claim;
  /** How far the timestamps in the key's rows were backdated before the final retries. Absent if they were not. */
  readonly agedMs?: number;
}

/** Describes the database rows that contain an idempotency key. */
export interface Claim {
  /** The table of the rows. If one row has an expiry, this is the table of that row. */
  readonly table: string;
  /**
   * The earliest timestamp in the rows that was still in the future at the last retry. `lastsMs` is how far ahead it
   * was when the service wrote it.
   */
  readonly expiry?: { readonly lastsMs: number; readonly at: Micros };
  /** The rows contain a past timestamp. The service may compute a lease from it, although no row shows an expiry. */
  readonly hasStart: boolean;
}
