/**
 * Selects the routes of one journey to which `--since` gives all trials, and writes that selection to the history.
 *
 * 1. The changed code selects some routes, right after the recording.
 * 2. Each other route gets its plain repeat. If a change may affect any route, each also gets the first pass.
 * 3. A difference from the snapshot, or a new failure in those trials, selects the route too.
 *
 * With `--against`, a failure adds the route to the report, but gives it no further trials. A new failure already
 * blocks the pull request, and an old one says nothing about the change.
 */
import { isDeepStrictEqual } from "node:util";
import { grouped } from "../../../core/grouped.ts";
import type { Selection } from "../../../model/target/selection.ts";
import { coveredRecording } from "../../record/covered-recording.ts";
import { type JourneyRequest, withoutJobs } from "../../record/journey-requests.ts";
import { PHASES } from "../columns/list.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { isPhaseChosen } from "./chosen-phases.ts";
import type { JourneyRun } from "./journey-run.ts";
import { FIRST_PASS, type RouteList } from "./route-list.ts";
import type { UnrunWrites } from "./unrun-writes.ts";

export class ChangedRoutes {
  readonly #journey: JourneyRun;
  readonly #unrun: UnrunWrites;
  #selection: Selection | undefined;
  #recorded: object | undefined;
  #isDone = false;
  /** The routes that the target file leaves out. */
  #untested: ReadonlySet<string> = new Set();
  /** For each route that is not selected: the trial lists, one for each of its requests. */
  readonly #unselected = new Map<string, readonly RouteList[]>();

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
    const { file, service, agenda } = this.#journey;
    const { selectRoutes } = service.target.since ?? {};
    if (selectRoutes === undefined) return;
    const recording = coveredRecording(all, file, service);
    const { selection, routes } = selectRoutes(recording);
    this.#unrun.add(recording);
    const hasFirstPass = Boolean(selection.firstPass?.length);
    const openings = PHASES.filter(({ hasOpening, situation }) => hasOpening && FIRST_PASS.includes(situation));
    const isPassPartial = hasFirstPass && openings.some((one) => !isPhaseChosen(one, agenda.choice));
    this.#selection = { ...selection, ...(isPassPartial && { isPassPartial }) };
    this.#untested = new Set(all.flatMap(({ route, answer }) => (answer === "untested" ? route : [])));
    for (const [route, requests] of grouped(all, (one) => one.route)) {
      if (routes.has(route)) continue;
      const lists = requests.map(({ name }) => agenda.listOf(name));
      for (const list of lists) list.depth = hasFirstPass ? "first-pass" : "repeat";
      this.#unselected.set(route, lists);
    }
    agenda.selectMore = () => this.selectMore();
    this.#journey.hasNamedRoutes ||= selection.unchanged.length > 0;
    this.#record();
  }

  /** Whether the request gets any trial. */
  wants({ route }: JourneyRequest): boolean {
    return !this.#untested.has(route);
  }

  isSelected(route: string): boolean {
    return !this.#untested.has(route) && !this.#unselected.has(route);
  }

  /** Selects the routes that have failed their repeat or first pass, or whose repeat does not match the snapshot. */
  selectMore(): void {
    for (const [route, lists] of this.#unselected) {
      const difference = this.#differenceOf(route);
      const reason = this.#failureOf(route, lists) ?? difference;
      if (reason === undefined || this.#selection === undefined) continue;
      const keepsDepth = difference === undefined && this.#journey.service.target.since?.asksBase;
      for (const list of lists)
        if (keepsDepth) list.isListed = true;
        else list.depth = "all";
      this.#unselected.delete(route);
      const { changed, unchanged } = this.#selection;
      this.#selection = {
        ...this.#selection,
        changed: [...changed, { route, reasons: [reason] }],
        unchanged: unchanged.filter((one) => one !== route),
      };
    }
  }

  /**
   * Updates the `--since` selection in the history. Call this whenever the trials end. They may have selected further
   * routes, and run some of the new code.
   */
  update(isDone: boolean): void {
    this.#isDone = isDone;
    this.selectMore();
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

  #failureOf(route: string, lists: readonly RouteList[]): string | undefined {
    const failed = lists.map(({ findings }) => findings).filter(({ failureCount }) => failureCount > 0);
    const { target, trialWatch } = this.#journey.service;
    const isKnown = target.knownRoutes?.includes(route) && trialWatch?.hasNewFailure?.(route) === false;
    if (failed.length === 0 || isKnown) return undefined;
    const isOfPass = lists[0]?.depth === "first-pass" && failed.some((one) => !one.hasFailed("repeat"));
    return isOfPass ? "it fails the first pass" : "its repeat fails";
  }

  #differenceOf(route: string): string | undefined {
    const all = this.#journey.played.flatMap(({ request, run }) => (request.route === route ? run.facts : []));
    if (all.some(({ wasSafe, savedRepeat }) => wasSafe || savedRepeat)) return "its repeat differs from the snapshot";
    return all.some(({ isUnsaved }) => isUnsaved) ? "its repeat is not in the snapshot" : undefined;
  }

  /** The progress of the unselected routes. One that cannot be replayed lacks trials even after the journey ends. */
  get #progress(): { readonly repeated: string[]; readonly unfinished: string[] } {
    const { agenda, begun } = this.#journey;
    const unselected = begun.filter(({ request }) => this.#unselected.has(request.route));
    const lacksTrials = ({ run }: JourneyRoute): boolean => PHASES.some((one) => agenda.listOf(run.name).needs(one));
    const routesOf = (some: readonly JourneyRoute[]) => [...new Set(some.map(({ request }) => request.route))];
    const unfinished = this.#isDone ? [] : routesOf(unselected.filter(lacksTrials));
    const finished = routesOf(unselected.filter((one) => !lacksTrials(one)));
    return { repeated: finished.filter((route) => !unfinished.includes(route)), unfinished };
  }

  /** Writes the selection to the history, unless it is there already. */
  #record(withoutRoute?: readonly string[]): void {
    if (this.#selection === undefined) return;
    const { name, service } = this.#journey;
    const { repeated, unfinished } = this.#progress;
    const entry = {
      selection: { ...this.#selection, repeated, ...this.#unrun.left },
      ...(withoutRoute && { withoutRoute }),
      ...(unfinished.length > 0 && { unfinished }),
    };
    if (isDeepStrictEqual(entry, this.#recorded)) return;
    this.#recorded = entry;
    service.journal.record({ type: "selected", at: service.now(), journey: name, ...entry });
  }
}
