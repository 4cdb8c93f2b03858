/**
 * Estimates the time that `--against` needs after the branch. The merge base builds, starts, and records as the branch
 * did, and then plays the baselines of each failed route, and each failed trial once.
 */
import type { Event } from "../../model/run/event.ts";

/** The base also checks out its files, and stops. Its migration may lack the cache that the branch had. */
const MARGIN = 1.2;
/** Each failed trial needs a control run too. */
const CONTROL_MS = 1_000;
const SETUP_PHASES = ["start", "recording"];

export class BaseTime {
  readonly #now: () => number;
  readonly #startedMs = new Map<string, number>();
  readonly #scenarioMs = new Map<string, number>();
  /** The time of each step among the baselines. The first is of the whole test, and each route has another. */
  readonly #baselinesMs: number[] = [];
  #phase = "start";
  #phaseFrom: number;
  #setupMs = 0;
  #trialsMs = 0;

  /** Create this before the branch is built. */
  constructor(now = () => performance.now()) {
    this.#now = now;
    this.#phaseFrom = now();
  }

  /** `failed` has the failed scenarios and routes. Without one, the branch needs its time more than the base does. */
  neededMs(failed: Iterable<string>): number {
    const ofScenarios = [...failed].map((id) => this.#scenarioMs.get(id) ?? 0);
    return ofScenarios.length === 0 ? 0 : this.#timeFor(ofScenarios);
  }

  /** The time for one route. A question or an outdated snapshot starts the base too, but shows only after the trials. */
  get leastMs(): number {
    return this.#timeFor([CONTROL_MS]);
  }

  beginPhase(title: string): void {
    const ms = this.#now() - this.#phaseFrom;
    if (SETUP_PHASES.includes(this.#phase)) this.#setupMs += ms;
    if (this.#phase === "baselines") this.#baselinesMs.push(ms);
    [this.#phase, this.#phaseFrom] = [title, this.#now()];
  }

  addFailedTrial(tookMs = 0): void {
    this.#trialsMs += tookMs + CONTROL_MS;
  }

  onEvent(event: Event): void {
    if (event.type !== "scenario" || event.id === "journey") return;
    if (this.#phase === "start") this.beginPhase("scenarios");
    if (event.state === "started") this.#startedMs.set(event.id, this.#now());
    else this.#scenarioMs.set(event.id, this.#now() - (this.#startedMs.get(event.id) ?? this.#now()));
  }

  /** `ofScenarios` has a time for each scenario or route that the base plays. */
  #timeFor(ofScenarios: readonly number[]): number {
    const ofBaselines = this.#baselinesMs.toSorted((one, other) => other - one).slice(0, ofScenarios.length + 1);
    return MARGIN * [...ofScenarios, ...ofBaselines].reduce((sum, ms) => sum + ms, this.#setupMs + this.#trialsMs);
  }
}
