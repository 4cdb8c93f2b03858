/** Applies `--since` to one journey, and writes its selection to the history. */
import type { Selection } from "../../../model/target/selection.ts";
import { coveredRecording } from "../../record/covered-recording.ts";
import { type JourneyRequest, withoutJobs } from "../../record/journey-requests.ts";
import type { JourneyRun } from "./journey-run.ts";

export class ChangedRoutes {
  readonly #journey: JourneyRun;
  #selection: Selection | undefined;
  #left: ReadonlySet<string> = new Set();

  constructor(journey: JourneyRun) {
    this.#journey = journey;
  }

  /** Whether `--since` explains that a journey has no route to test. It does not if no request writes. */
  get mayLeaveNoRoute(): boolean {
    return Boolean(this.#selection?.unchanged.length || this.#selection?.changed.length);
  }

  /** Does nothing without `--since`. */
  selectAmong(withJobs: readonly JourneyRequest[]): void {
    // A timed job plays its own races with the changed routes, so it always runs.
    const all = withoutJobs(withJobs);
    const { target, running } = this.#journey.tools.stage;
    const found = target.since?.selectRoutes?.(coveredRecording(all, running.lineHook?.coverage?.read()));
    if (found === undefined) return;
    this.#selection = found.selection;
    this.#left = new Set(
      all.filter(({ route, answer }) => !found.routes.has(route) || answer === "untested").map(({ route }) => route),
    );
    this.#journey.hasNamedRoutes ||= found.selection.unchanged.length > 0;
    this.#record();
  }

  wants({ route }: JourneyRequest): boolean {
    return !this.#left.has(route);
  }

  /** A journey without a route has no row for its obstacles, so they go into the selection. */
  end(): void {
    const { listed, obstacles, lostRoutes } = this.#journey;
    if (listed.length === 0)
      this.#record([...obstacles, ...lostRoutes.map(({ route, reason }) => `${route}: ${reason}`)]);
  }

  #record(withoutRoute?: readonly string[]): void {
    const [{ name, tools }, selection] = [this.#journey, this.#selection];
    if (selection)
      tools.stage.journal.record({
        type: "selected",
        at: tools.stage.now(),
        journey: name,
        selection,
        ...(withoutRoute && { withoutRoute }),
      });
  }
}
