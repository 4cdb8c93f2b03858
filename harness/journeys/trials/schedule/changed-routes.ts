/** Applies `--since` to one journey, and writes its selection to the history. */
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
   * Whether `--since` is a valid reason for a journey to have no route to test. It is not if no request writes at all.
   */
  get mayLeaveNoRoute(): boolean {
    return Boolean(this.#selection?.unchanged.length || this.#selection?.changed.length);
  }

  /** Selects the changed routes among the recorded requests. It does nothing without `--since`. */
  selectAmong(withJobs: readonly JourneyRequest[]): void {
    // Leave timed jobs out of the selection. They always run, because they race with the changed routes.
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

  /** Records the selection again, because trials may have run new code. Call this whenever the trials end. */
  update(): void {
    this.#record();
  }

  /**
   * Records the final selection. If no route is left, it also stores the obstacles, which would otherwise have no row.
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
