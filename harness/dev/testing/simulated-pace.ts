/**
 * Generates the random latencies of a simulated run. The seed chooses the speed of the network and the database, and
 * occasional messages are much slower. This variation lets events occur in every possible order.
 */

import type { Random } from "../../core/random.ts";
import type { Micros } from "../../model/target/operation.ts";

/** One message in `TAIL_ONE_IN` takes `TAIL_FACTOR` times as long. */
const TAIL_ONE_IN = 50;
const TAIL_FACTOR = 12;

export class Pace {
  readonly #random: Random;
  readonly #network: Micros;
  readonly #statement: Micros;

  constructor(random: Random) {
    this.#random = random;
    this.#network = random.pick([40, 300, 1_500]);
    this.#statement = random.pick([30, 200, 900]);
  }

  /** The delay of one message from the client to a replica, or back. */
  network(): Micros {
    return this.#around(this.#network);
  }

  /** The delay of one message from a replica to the database, or back. */
  statement(): Micros {
    return this.#around(this.#statement);
  }

  /** The delay between two steps of a client. */
  turn(): Micros {
    return 1 + this.#random.below(60);
  }

  work(ms: number): Micros {
    return ms * 1000 * (0.95 + 0.3 * this.#random.next());
  }

  #around(typical: Micros): Micros {
    const factor = this.#random.below(TAIL_ONE_IN) === 0 ? TAIL_FACTOR : 1;
    return typical * factor * (0.2 + 1.6 * this.#random.next());
  }
}
