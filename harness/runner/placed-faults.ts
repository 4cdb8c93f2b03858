/** The faults that are at work in a scenario, and when the last one was healed. */

import { AFTERMATH_MS } from "../model/run/tolerances.ts";
import type { Micros } from "../model/target/operation.ts";
import type { PlacedFault } from "./placed-fault.ts";

export class PlacedFaults {
  readonly #now: () => Micros;
  /** Those around the steps that are running. */
  readonly #begun: PlacedFault[] = [];
  /** Requests whose connections are cut, or whose statements are refused, just now. */
  #faultedRequests = 0;
  /** What was sent before this may still be lost to a fault. */
  #healedAt: Micros = -Infinity;
  #begunAt: Micros = 0;

  constructor(now: () => Micros) {
    this.#now = now;
  }

  get areAtWork(): boolean {
    return this.#begun.length > 0;
  }

  /** How long ago the last one was injected. */
  get ageMs(): number {
    return (this.#now() - this.#begunAt) / 1000;
  }

  get hasAnyEnded(): boolean {
    return this.#healedAt > -Infinity;
  }

  /** A replica may end a moment after the fault that made it end. */
  get areFelt(): boolean {
    const isAtWork = this.#begun.length + this.#faultedRequests > 0;
    return isAtWork || this.#now() - this.#healedAt < AFTERMATH_MS * 1000;
  }

  /** Could one of them have lost an attempt that was sent then? */
  mayExplain(sentAt: Micros): boolean {
    return this.areAtWork || sentAt <= this.#healedAt;
  }

  begin(placedFault: PlacedFault): void {
    this.#begun.push(placedFault);
    this.#begunAt = this.#now();
  }

  /** It is healed. */
  end(placedFault: PlacedFault): void {
    this.#begun.splice(this.#begun.indexOf(placedFault), 1);
    this.#healedAt = this.#now();
  }

  /** A single request is struck until the function that this returns is called. */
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

  /** Settles when what is placed at the operation has struck, or could have. Default: all of them. */
  async struck(operation?: string): Promise<void> {
    const awaited = operation === undefined ? this.#begun : this.placedAt(operation);
    await Promise.all(awaited.map((placedFault) => placedFault.struck()));
  }
}
