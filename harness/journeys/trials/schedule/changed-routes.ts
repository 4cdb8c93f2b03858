/** Selects the routes of one journey that `--since` tests, and writes that selection to the history. */
import { isDeepStrictEqual } from "node:util";
import type { Selection } from "../../../model/target/selection.ts";
import { coveredRecording } from "../../record/covered-recording.ts";
import { type JourneyRequest, withoutJobs } from "../../record/journey-requests.ts";
import type { JourneyRun } from "./journey-run.ts";
import type { UnrunWrites } from "./unrun-writes.ts";

export class ChangedRoutes {
  readonly #journey: JourneyRun;
  readonly #unrun: UnrunWrites;
  #selection: Selection | undefined;
  #recorded: object | undefined;
  #left: ReadonlySet<string> = new Set();

  constructor(journey: JourneyRun, unrun: UnrunWrites) {
    this.#unrun = unrun;
    this.#journey = journey;
  }

  /**
   * Whether the journey may end without testing any route, because `--since` can skip them all. False if none of the
   * journey's requests writes data, because the test itself then offers nothing to check.
   */
  get mayLeaveNoRoute(): boolean {
    return Boolean(this.#selection?.unchanged.length || this.#selection?.changed.length);
  }

  /** Selects the recorded routes that the code changes affect. It does nothing without `--since`. */
  selectAmong(withJobs: readonly JourneyRequest[]): void {
    // Leave timed jobs out of the selection. `--since` always tests them, because they may race with a changed route.
    const all = withoutJobs(withJobs);
    const { file, tools } = this.#journey;
    const { selectRoutes } = tools.stage.target.since ?? {};
    if (selectRoutes === undefined) return;
    const recording = coveredRecording(all, file, tools.stage);
    const found = selectRoutes(recording);
    this.#unrun.add(recording);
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

  /**
   * Updates the `--since` selection in the history. Call this whenever the trials end. The selection lists the new code
   * that never ran, and the trials may have run some of that code.
   */
  update(): void {
    this.#record();
  }

  /**
   * Records the final selection. Problems that prevent a pass, such as a missing snapshot, are normally stored with
   * each route. If no route is left to test, they are stored with the selection.
   */
  end(): void {
    const { listed, obstacles, lostRoutes } = this.#journey;
    const lost = lostRoutes.map(({ route, reason }) => `${route}: ${reason}`);
    this.#record(listed.length === 0 ? [...obstacles, ...lost] : undefined);
  }

  /** Writes the selection to the history, unless it is there already. */
  #record(withoutRoute?: readonly string[]): void {
    if (this.#selection === undefined) return;
    const { name, tools } = this.#journey;
    const entry = { selection: { ...this.#selection, ...this.#unrun.left }, ...(withoutRoute && { withoutRoute }) };
    if (isDeepStrictEqual(entry, this.#recorded)) return;
    this.#recorded = entry;
    tools.stage.journal.record({ type: "selected", at: tools.stage.now(), journey: name, ...entry });
  }
}
