/**
 * Finds the moment of recovery: from then on, the first requests of new operations succeed within the latency limit
 * again.
 */
import type { Micros } from "../../model/target/operation.ts";

const SLOT_MICROS = 100_000;
/** The service counts as recovered after it has been healthy for a second, and for at least a few requests. */
const SLOTS_MIN = 10;
const REQUESTS_MIN = 5;
const FAILED_SHARE_MAX = 0.01;

interface Slot {
  sent: number;
  open: number;
  failed: number;
}

export class RecoveryWatch {
  readonly #from: Micros;
  readonly #latencyMax: Micros;
  readonly #slots: Slot[] = [];
  /** The earliest slot at which the recovery may have begun. */
  #first = 0;
  #foundMs: number | null = null;

  constructor(from: Micros, latencyMax: Micros) {
    this.#from = from;
    this.#latencyMax = latencyMax;
  }

  /** Call this when a request is sent. Call the returned function when that request has ended. */
  probe(at: Micros): ((isServed: boolean, latency: Micros) => void) | undefined {
    if (this.#foundMs !== null) return undefined;
    const index = Math.max(0, Math.floor((at - this.#from) / SLOT_MICROS));
    const slot = this.#slots[index] ?? { sent: 0, open: 0, failed: 0 };
    this.#slots[index] = slot;
    slot.sent += 1;
    slot.open += 1;
    return (isServed, latency) => {
      slot.open -= 1;
      if (!isServed || latency > this.#latencyMax) slot.failed += 1;
    };
  }

  /** The time from the start of the watch until the service was healthy, or null if it is not healthy yet. */
  recoveredAfterMs(now: Micros): number | null {
    const elapsed = Math.floor((now - this.#from) / SLOT_MICROS);
    while (this.#foundMs === null) {
      const isHealthy = this.#isHealthyFrom(this.#first, elapsed);
      if (isHealthy === null) break;
      if (isHealthy) this.#foundMs = (this.#first * SLOT_MICROS) / 1000;
      else this.#first += 1;
    }
    return this.#foundMs;
  }

  /** Returns null if it is too early to decide. */
  #isHealthyFrom(first: number, elapsed: number): boolean | null {
    if ((this.#slots[first]?.failed ?? 0) > 0) return false;
    let sent = 0;
    let failed = 0;
    for (let index = first; index < elapsed; index += 1) {
      const slot = this.#slots[index];
      if ((slot?.open ?? 0) > 0) return null;
      sent += slot?.sent ?? 0;
      failed += slot?.failed ?? 0;
      if (index + 1 - first >= SLOTS_MIN && sent >= REQUESTS_MIN) return failed <= sent * FAILED_SHARE_MAX;
    }
    return null;
  }
}
