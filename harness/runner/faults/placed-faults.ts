/** The faults that are active in a scenario, and when the last one was healed. */

import { AFTERMATH_MS } from "../../model/run/tolerances.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { PlacedFault } from "./placed-fault.ts";

export class PlacedFaults {
  readonly #now: () => Micros;
  /** The faults that enclose the running steps. */
  readonly #begun: PlacedFault[] = [];
  /** Requests whose connections are cut, or whose statements are refused, right now. */
  #faultedRequests = 0;
  /** An attempt that was sent before this time may still be lost to a fault. */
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

  /** Could one of the faults have lost an attempt that was sent at this time? */
  mayExplain(sentAt: Micros): boolean {
    return this.areAtWork || sentAt <= this.#healedAt;
  }

  begin(placedFault: PlacedFault): void {
    this.#begun.push(placedFault);
    this.#begunAt = this.#now();
  }

  /** Notes that the fault is healed. */
  end(placedFault: PlacedFault): void {
    this.#begun.splice(this.#begun.indexOf(placedFault), 1);
    this.#healedAt = this.#now();
  }

  /** Marks a single request as under a fault, until the returned function is called. */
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
