/** Divides the time of `explore` between the target's start, the interleavings, the faults in jobs, the repeats, and the end. */
import { FLOOR_MS_MAX } from "../../model/run/interleaving.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";
import type { ViolationWatch } from "./early-stop.ts";

/**
 * The time reserved for stopping the target and judging. The load time of this program is added, to allow for slow
 * machines.
 */
const END_MS = 2_000;
/** The repeats take this long, plus the duration of the first start. */
const REPEATS_MS = 2_000;
/** Without `--budget`, a failing interleaving is always repeated if the repeats are expected to fit in this time. */
const SHORT_REPEATS_MS = 15_000;
/**
 * The first check for a violation comes within these times after the start, and early enough to leave time for the
 * repeats.
 */
const FIRST_LOOK_MS = { least: 3_000, most: 10_000, beforeRepeats: 2_000 };
/** A scenario starts only if at least this much time is left. */
const SCENARIO_MS_MIN = 300;
/** If the start leaves less than `least` of the default budget, the interleavings get `granted`. */
const SEARCH_MS = { least: 4_000, granted: 10_000 };
/** Finding the background jobs of a service takes about this long. */
const JOBS_MS_MIN = 5_000;

const NO_TIME = { skip: "no time was left (--budget)", kind: "no-time" } as const;

export class ExploreBudget {
  readonly #ms: number;
  readonly #isChosen: boolean;
  readonly #now: () => number;
  readonly #loadedAt: number;
  /** The time at which the target was ready and the first scenario was planned. */
  #readyAt: number | null = null;

  /** `isChosen`: the user gave `--budget`. `now`: milliseconds since the command began. */
  constructor(ms: number, isChosen: boolean, now = () => performance.now()) {
    this.#ms = ms;
    this.#isChosen = isChosen;
    this.#now = now;
    this.#loadedAt = now();
  }

  /** Wraps the scenario so that it ends within the budget. It gets all the time that earlier scenarios left. */
  limit(scenario: Scenario, watch: ViolationWatch): Scenario {
    return {
      ...scenario,
      plan: (context) => {
        const { interleavings } = context;
        if ("skip" in interleavings) return interleavings;
        if (interleavings.only !== undefined) {
          return scenario.plan({
            ...context,
            interleavings: { ...interleavings, ...(this.#isChosen && { endsAt: this.#endsAt }) },
          });
        }
        if (watch.hasSeenViolation) return { skip: "left out, because a violation was found", kind: "left-out" };
        const endsAt = this.searchEndsAt();
        const ms = endsAt - this.#now();
        const floor = this.#isChosen ? { floorMs: ms, floorEndsAt: endsAt } : { floorMs: FLOOR_MS_MAX };
        const plan = scenario.plan({
          ...context,
          interleavings: { ...interleavings, ...floor, ms, endsAt, earlyStop: watch },
        });
        if (ms >= SCENARIO_MS_MIN || !("length" in plan)) return plan;
        return plan.some(hasFloor)
          ? { lacking: `the time ran out before the first interleaving; they need about ${this.#advice}` }
          : NO_TIME;
      },
    };
  }

  /**
   * Limits a scenario with faults in jobs. Without time, the run does not search for jobs. It reports the lack of time
   * only if there is a sign of jobs.
   */
  ifTimeIsLeft(scenario: Scenario, hasSignOfJobs: boolean): Scenario {
    if (this.searchEndsAt() - this.#now() >= JOBS_MS_MIN) return scenario;
    return { ...scenario, usesWork: false, ...(hasSignOfJobs && { needs: [], plan: () => NO_TIME }) };
  }

  /**
   * When the search must end. Without `--budget`, the required minimum of interleavings may run longer. The first call
   * marks the end of the target's start.
   */
  searchEndsAt(): number {
    this.#readyAt ??= this.#now();
    return this.#isShort && !this.#isChosen ? this.#readyAt + SEARCH_MS.granted : this.#endsAt;
  }

  /** When to check for a violation first, so that there is still time to repeat it. */
  get firstLookAt(): number {
    const { least, most, beforeRepeats } = FIRST_LOOK_MS;
    const readyAt = this.#readyAt ?? Infinity;
    return Math.min(Math.max(this.#endsAt - this.#repeatsMs - beforeRepeats, readyAt + least), readyAt + most);
  }

  get hasTimeForRepeats(): boolean {
    return this.#now() + this.#repeatsMs < this.#ms || (!this.#isChosen && this.#repeatsMs <= SHORT_REPEATS_MS);
  }

  /** Notes for the report if the service started so slowly that little of the budget was left. */
  get notes(): readonly string[] {
    if (this.#readyAt === null || !this.#isShort) return [];
    const start = `the service was ready after ${seconds(this.#readyAt)} s`;
    return this.#isChosen
      ? [`${start}, and the budget of ${seconds(this.#ms)} s includes its start; ${this.#advice} runs more`]
      : [
          `${start}, so the interleavings got ${seconds(SEARCH_MS.granted)} s from then on, or more to finish those with one switch`,
        ];
  }

  get #advice(): string {
    return `--budget ${seconds(2 * ((this.#readyAt ?? 0) + SEARCH_MS.granted))}s`;
  }

  get #endsAt(): number {
    return this.#ms - END_MS - this.#loadedAt;
  }

  get #isShort(): boolean {
    return this.#endsAt - (this.#readyAt ?? 0) < SEARCH_MS.least;
  }

  get #repeatsMs(): number {
    return (this.#readyAt ?? Infinity) + REPEATS_MS;
  }
}

function hasFloor(step: Step): boolean {
  return step.do === "interleavings" && step.cases.some(({ isSymmetric }) => isSymmetric);
}

function seconds(ms: number): number {
  return Math.round(ms / 1_000);
}
