/**
 * Checks each route that has an idempotency key against the contract, one scenario at a time. Requests are recorded
 * under the scenario's id, so the invariants for hand-written operations judge them too. Without a contract, the
 * results only describe what the service does.
 */

import type { Event } from "../../../model/run/event.ts";
import type { KeyCheck, KeySituation, RouteKey, Seen } from "../../../model/run/key-checks.ts";
import { isChosen, type ScenarioChoice } from "../../../model/run/route-choice.ts";
import type { SavedKeyChecks } from "../../../model/run/saved-progress.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { keyAt } from "../../record/once-evidence.ts";
import { earlierWorkOn } from "../earlier-work.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { malformedKey, missingKey, similarKeys, suffixedKeys } from "./form-scenarios.ts";
import { acceptsFreshKey, replays } from "./key-experiments.ts";
import { placeInWords } from "./key-place.ts";
import { type KeyedRoute, withItsKey } from "./key-play.ts";
import { gotAll, type KeyScenario } from "./key-scenario.ts";
import {
  changedField,
  correctedRequest,
  invalidAtOnce,
  otherPayload,
  otherPayloadInFlight,
} from "./payload-scenarios.ts";
import { afterFailure, inFlight, internalHeaders, longResponse, otherSpelling, retry } from "./retry-scenarios.ts";
import { otherCaller, otherQuery, otherRoute } from "./scope-scenarios.ts";

const SCENARIOS: readonly KeyScenario[] = [
  ...[retry, inFlight, otherSpelling, longResponse, internalHeaders],
  ...[otherPayload, otherPayloadInFlight, changedField, correctedRequest, invalidAtOnce],
  ...[missingKey, malformedKey, similarKeys, suffixedKeys],
  ...[otherCaller, otherRoute, otherQuery],
  afterFailure,
];

export class KeyChecks implements Disposable {
  readonly #service: RunContext;
  readonly #choice: ScenarioChoice | undefined;
  /** The results by route. If the test calls a route several times, only the first usable request with a key is checked. */
  readonly #ofRoutes = new Map<string, { readonly name: string; readonly checks: KeyCheck[]; notChecked?: string }>();
  /** By request name: the idempotency key scenarios that were judged, each with its start and end time. */
  readonly #judged = new Map<string, SavedKeyChecks["judged"]>();
  readonly #started = new Set<KeySituation>();
  /** The reason why a scenario that the contract covers was skipped, by scenario id. */
  readonly #skipped = new Map<KeySituation, string>();

  /** `choice` selects the scenarios to run. If it is undefined, no scenario runs. */
  constructor(service: RunContext, choice: ScenarioChoice | undefined) {
    this.#service = service;
    this.#choice = choice;
  }

  /**
   * Returns the results of the key checks for this request.
   * Undefined if it has no key, or if another request to its route was checked.
   */
  of({ request }: JourneyRoute): RouteKey | undefined {
    const { name, ...key } = this.#ofRoutes.get(request.route) ?? { name: undefined, checks: [] };
    return name === request.name ? key : undefined;
  }

  savedOf(route: JourneyRoute): SavedKeyChecks | undefined {
    const [key, { name, route: own }] = [this.of(route), route.request];
    const skipped = [...this.#skipped].filter(([, reason]) => reason.startsWith(`${own}: `));
    return key && { route: own, key, judged: this.#judged.get(name) ?? [], skipped };
  }

  /** Reuses the key checks that earlier runs have finished for a request. */
  adopt(name: string, { route, key, judged, skipped }: SavedKeyChecks): void {
    this.#ofRoutes.set(route, { ...key, name, checks: [...key.checks] });
    this.#judged.set(name, judged);
    for (const scenario of SCENARIOS) if (judged.some(({ id }) => id === scenario.id)) this.#start(scenario);
    for (const [id, reason] of skipped) this.#skipped.set(id, reason);
  }

  /** Copies a worker's report that a scenario was started or skipped. Only the main process marks it as finished. */
  adoptState(event: Extract<Event, { type: "scenario" }>): void {
    const scenario = SCENARIOS.find(({ id }) => id === event.id);
    if (scenario && event.state === "started") this.#start(scenario);
    if (scenario && event.state === "skipped") this.#skipped.set(scenario.id, event.reason);
  }

  /** Runs the scenarios that the route has not had yet, so a call after a new recording resumes where the last one stopped. */
  async play(route: JourneyRoute, { withFaults }: { readonly withFaults: boolean }): Promise<void> {
    const keyed = this.#choice && (await keyedRoute(route));
    const checks = keyed && (await this.#checksOf(keyed));
    if (keyed === undefined || checks === undefined) return;
    const { contract, run } = keyed;
    const lacksReplays = run.hasFailed("repeat") && !(await replays(keyed));
    for (const scenario of SCENARIOS.filter(({ injectsFault = false }) => injectsFault === withFaults)) {
      const { id } = scenario;
      const isPromised = contract !== undefined && scenario.isPromised(contract);
      const isWanted = (isPromised || scenario.isAlwaysShown) && isChosen([id], this.#choice);
      if (!isWanted || checks.some((one) => one.scenario === id)) continue;
      const hasFailed =
        (lacksReplays && !scenario.hasNoRepeat) || (scenario.families ?? []).some((one) => run.hasFailed(one));
      const judgedIn = () => (isPromised && !hasFailed ? this.#start(scenario) : undefined);
      const from = this.#service.now();
      const seen = await scenario.play({ ...keyed, judgedIn }, this.#service.target.contract);
      // A 401 may come from an expired token, so check that the recorded request still works.
      if ("got" in seen && seen.got.includes("401")) await run.control();
      if (this.#started.has(id))
        this.#judged.set(run.name, [...(this.#judged.get(run.name) ?? []), { id, from, until: this.#service.now() }]);
      checks.push({ scenario: id, ...(("notChecked" in seen && seenInTrials(route, scenario)) || seen) });
      const reason = "notChecked" in seen ? seen.notChecked : hasFailed && "a trial of this kind has failed";
      if (isPromised && reason) this.#skipped.set(id, `${route.request.route}: ${reason}`);
    }
  }

  /**
   * Returns the route's results so far.
   * Undefined if this request cannot be checked, or if another request to its route was chosen.
   */
  async #checksOf(keyed: KeyedRoute): Promise<KeyCheck[] | undefined> {
    const { name, route } = keyed.request;
    const known = this.#ofRoutes.get(route);
    if (known?.name === name) return known.notChecked === undefined ? known.checks : undefined;
    if (known !== undefined && known.notChecked === undefined) return undefined;
    const notChecked = await obstacleOf(keyed);
    this.#ofRoutes.set(route, { name, checks: [], ...(notChecked && { notChecked }) });
    return this.#checksOf(keyed);
  }

  /** Records each scenario as finished or skipped in the history. */
  [Symbol.dispose](): void {
    const { journal, now } = this.#service;
    for (const id of this.#started) journal.record({ type: "scenario", at: now(), id, state: "finished" });
    for (const [id, reason] of this.#skipped) {
      const { title } = this.#headingOf(id);
      if (!this.#started.has(id))
        journal.record({ type: "scenario", at: now(), id, state: "skipped", title, reason, kind: "other" });
    }
  }

  /**
   * Records the start of a scenario. It counts as fault-free (`calm`), because each run restores a checkpoint and so is
   * isolated from the faults of other trials.
   */
  #start({ id, exercises }: KeyScenario): KeySituation {
    const { journal, now } = this.#service;
    const facts = { ...this.#headingOf(id), exercises: exercises ? [exercises] : [], stage: "calm" } as const;
    if (!this.#started.has(id)) journal.record({ type: "scenario", at: now(), state: "started", ...facts });
    this.#started.add(id);
    return id;
  }

  #headingOf(id: KeySituation) {
    const heading = this.#choice?.headings.find((one) => one.id === id);
    if (heading === undefined) throw new Error(`there is no scenario ${id}`);
    return heading;
  }
}

/**
 * Falls back on the status codes from similar trials when a scenario could not run.
 * They are informational, so they are not used if the contract makes a promise for the scenario.
 */
function seenInTrials({ run, contract }: JourneyRoute, scenario: KeyScenario): Seen | undefined {
  if (contract !== undefined && scenario.isPromised(contract)) return undefined;
  const trials = [...earlierWorkOn(run).groups, run]
    .flatMap((one) => one.trials)
    .filter(({ kind, end }) => kind === "variation" && end.identity?.family === scenario.families?.[0]);
  return trials.length === 0
    ? undefined
    : gotAll(trials.map(({ end }) => String(end.responses.at(-1)?.status || "no response")));
}

/**
 * Returns the route with its idempotency key, if it has one.
 * A webhook's event id counts only if the contract declares it as the key.
 */
async function keyedRoute(route: JourneyRoute): Promise<KeyedRoute | undefined> {
  const { key, onceBy } = route.request;
  const isKeyed = key !== undefined && (onceBy === "header" || onceBy === "field" || hasKeyOfContract(route));
  return isKeyed ? withItsKey(route, key) : undefined;
}

function hasKeyOfContract({ request, contract }: JourneyRoute): boolean {
  return contract !== undefined && keyAt(request.request, contract.key) !== undefined;
}

async function obstacleOf(route: KeyedRoute): Promise<string | undefined> {
  if (route.contract !== undefined && !hasKeyOfContract(route))
    return `it is not in ${placeInWords(route.contract.key)}, where the contract has it`;
  if (route.request.response.status >= 400) return `the test got ${route.request.response.status} there`;
  if (await acceptsFreshKey(route)) return undefined;
  await route.run.control();
  return "the service refuses a copy with a new key, as it does if the key is signed";
}
