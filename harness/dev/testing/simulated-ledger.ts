/** The ledger of the simulated server. It stores the effects, each with a unique id. */
import type { Effect } from "../../model/run/event.ts";
import type { Order } from "./simulated-order.ts";

export class SimulatedLedger {
  readonly #effects: Effect[] = [];
  #created = 0;

  get effects(): readonly Effect[] {
    return [...this.#effects];
  }

  /** A new effect, which is not in the ledger yet. */
  effectOf({ reference, ...columns }: Order): Effect {
    this.#created += 1;
    return { operation: reference, columns: { id: String(this.#created), ...columns } };
  }

  add(effect: Effect): void {
    this.#effects.push(effect);
  }
}
