/**
 * Estimates the time that `--against` needs after the branch. The merge base builds, starts, and records as the branch
 * did, and then plays each failed trial once.
 */
import type { Event } from "../../model/run/event.ts";

/** The base also checks out its files, plays baselines, and stops. Its migration may lack the cache that the branch had. */
const MARGIN = 1.2;
/** Each failed trial needs a control run too. */
const CONTROL_MS = 1_000;
const SETUP_PHASES = ["start", "recording"];

export class BaseTime {
  readonly #now: () => number;
  readonly #startedMs = new Map<string, number>();
  readonly #scenarioMs = new Map<string, number>();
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
    if (ofScenarios.length === 0) return 0;
    return MARGIN * ofScenarios.reduce((sum, ms) => sum + ms, this.#setupMs + this.#trialsMs);
  }

  beginPhase(title: string): void {
    if (SETUP_PHASES.includes(this.#phase)) this.#setupMs += this.#now() - this.#phaseFrom;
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
}
