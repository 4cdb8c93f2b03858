/** The faults that are active in a scenario, and when the last one was healed. */

import { AFTERMATH_MS } from "../../../model/run/tolerances.ts";
import type { Micros } from "../../../model/target/operation.ts";
import type { PlacedFault } from "./placed-fault.ts";

export class PlacedFaults {
  readonly #now: () => Micros;
  /** The faults that have begun and not yet ended. */
  readonly #begun: PlacedFault[] = [];
  /** The number of requests whose connections are being cut or whose statements are being refused. */
  #faultedRequests = 0;
  /** When the last fault ended. A request sent before this time may still fail because of a fault. */
  #healedAt: Micros = -Infinity;
  #begunAt: Micros = 0;

  constructor(now: () => Micros) {
    this.#now = now;
  }

  get areAtWork(): boolean {
    return this.#begun.length > 0;
  }

  /** How long ago the latest fault was injected. */
  get ageMs(): number {
    return (this.#now() - this.#begunAt) / 1000;
  }

  get hasAnyEnded(): boolean {
    return this.#healedAt > -Infinity;
  }

  /**
   * Whether a fault is active or was healed very recently. A replica may exit a moment after the fault that caused the
   * exit.
   */
  get areFelt(): boolean {
    const isAtWork = this.#begun.length + this.#faultedRequests > 0;
    return isAtWork || this.#now() - this.#healedAt < AFTERMATH_MS * 1000;
  }

  /** Whether a fault can explain why a request sent at `sentAt` got no response. */
  mayExplain(sentAt: Micros): boolean {
    return this.areAtWork || sentAt <= this.#healedAt;
  }

  begin(placedFault: PlacedFault): void {
    this.#begun.push(placedFault);
    this.#begunAt = this.#now();
  }

  /** Removes a fault from the active list, and remembers when it ended. */
  end(placedFault: PlacedFault): void {
    this.#begun.splice(this.#begun.indexOf(placedFault), 1);
    this.#healedAt = this.#now();
  }

  /** Counts one request as affected by a fault until the returned function is called. */
  injectRequest(): () => void {
    this.#faultedRequests += 1;
    return () => {
      this.#faultedRequests -= 1;
      this.#healedAt = this.#now();
    };
  }

  placedAt(operation: string): readonly PlacedFault[] {
    return this.#begun.filter((placedFault) => placedFault.isPlacedAt(operation));
  }

  /** Resolves when the faults at `operation`, by default all faults, have fired or their waits are over. */
  async untilFired(operation?: string): Promise<void> {
    const awaited = operation === undefined ? this.#begun : this.placedAt(operation);
    await Promise.all(awaited.map((placedFault) => placedFault.untilFired()));
  }
}
