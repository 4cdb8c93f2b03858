/** Divides the time of `explore` between the target's start, the orders, the repeats of a failing order, and the end. */
import type { Scenario } from "../model/run/scenario.ts";

/** Ending the lab and judging take this time, and longer on a machine that took long to load this program. */
const END_MS = 2_000;
/** The repeats take this time, beside as much as the first start took. */
const REPEATS_MS = 2_000;
/** Time is kept for repeats only if so much is left for the orders, and more than the repeats take. */
const BESIDE_REPEATS_MS = 8_000;
/** With less time than this no scenario begins. */
const SCENARIO_MS_MIN = 300;
/** If the start leaves less than `least` of a budget that the user did not choose, the orders get `granted`. */
const ORDERS_MS = { least: 4_000, granted: 10_000 };

export class ExploreBudget {
  readonly #ms: number;
  readonly #isChosen: boolean;
  readonly #now: () => number;
  readonly #loadedAt: number;
  /** When the first scenario was planned. */
  #readyAt: number | null = null;

  /** `isChosen`: the user gave `--budget`. `now`: milliseconds since the command began. */
  constructor(ms: number, isChosen: boolean, now = () => performance.now()) {
    this.#ms = ms;
    this.#isChosen = isChosen;
    this.#now = now;
    this.#loadedAt = now();
  }

  /** The same scenario, which ends in time. */
  limit(scenario: Scenario): Scenario {
    return {
      ...scenario,
      plan: (context) => {
        const { orders } = context;
        if ("skip" in orders) return orders;
        const endsAt = orders.only === undefined ? this.ordersEndAt() : this.#endsAt;
        const ms = endsAt - this.#now();
        if (ms < SCENARIO_MS_MIN) return { skip: "no time was left (--budget)" };
        return scenario.plan({ ...context, orders: { ...orders, ms, endsAt } });
      },
    };
  }

  /** The first call marks the end of the target's start. */
  ordersEndAt(): number {
    this.#readyAt ??= this.#now();
    if (this.#isShort) return this.#isChosen ? this.#endsAt : this.#readyAt + ORDERS_MS.granted;
    const earlyAt = this.#endsAt - this.#repeatsMs;
    return earlyAt - this.#readyAt >= Math.max(BESIDE_REPEATS_MS, this.#repeatsMs) ? earlyAt : this.#endsAt;
  }

  get hasTimeForRepeats(): boolean {
    return this.#now() + this.#repeatsMs < this.#ms;
  }

  /** What the user should know about a slow start. */
  get notes(): readonly string[] {
    if (this.#readyAt === null || !this.#isShort) return [];
    const start = `the target was ready after ${seconds(this.#readyAt)} s`;
    const advice = `--budget ${seconds(2 * (this.#readyAt + ORDERS_MS.granted))}s plays more`;
    return this.#isChosen
      ? [`${start}, and the budget of ${seconds(this.#ms)} s includes its start; ${advice}`]
      : [`${start}, so the orders got ${seconds(ORDERS_MS.granted)} s from then on; ${advice}`];
  }

  get #endsAt(): number {
    return this.#ms - END_MS - this.#loadedAt;
  }

  get #isShort(): boolean {
    return this.#endsAt - (this.#readyAt ?? 0) < ORDERS_MS.least;
  }

  get #repeatsMs(): number {
    return (this.#readyAt ?? Infinity) + REPEATS_MS;
  }
}

function seconds(ms: number): number {
  return Math.round(ms / 1_000);
}
