/**
 * Puts each keyed route into the situations of its contract. Their attempts go into the history under the ids of their
 * scenarios, where the invariants of operations judge them. Without a contract, the plays only show what the service does.
 */
import type { KeyCheck, KeySituation, RouteKey } from "../../../../model/run/key-checks.ts";
import { isChosen, type ScenarioChoice } from "../../../../model/run/route-choice.ts";
import type { Stage } from "../../../stage.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { keyAt } from "../once-evidence.ts";
import { malformedKey, missingKey, similarKeys, suffixedKeys } from "./form-scenarios.ts";
import { acceptsFreshKey } from "./key-experiments.ts";
import { placeInWords } from "./key-place.ts";
import type { KeyedRoute } from "./key-play.ts";
import type { KeyScenario } from "./key-scenario.ts";
import {
  changedField,
  correctedRequest,
  invalidAtOnce,
  otherPayload,
  otherPayloadInFlight,
} from "./payload-scenarios.ts";
import {
  afterDecline,
  afterFailure,
  inFlight,
  internalHeaders,
  lease,
  longResponse,
  otherSpelling,
  retention,
  retry,
} from "./retry-scenarios.ts";
import { otherCaller, otherQuery, otherRoute } from "./scope-scenarios.ts";

const SCENARIOS: readonly KeyScenario[] = [
  ...[retry, inFlight, otherSpelling, longResponse, internalHeaders],
  ...[otherPayload, otherPayloadInFlight, changedField, correctedRequest, invalidAtOnce],
  ...[missingKey, malformedKey, similarKeys, suffixedKeys],
  ...[otherCaller, otherRoute, otherQuery],
  ...[afterFailure, afterDecline, lease, retention],
];

export class KeyChecks implements Disposable {
  readonly #stage: Stage;
  readonly #choice: ScenarioChoice | undefined;
  /** By route. Of its several requests in a test, the first with a key stands for all. */
  readonly #ofRoutes = new Map<string, { readonly name: string; readonly checks: KeyCheck[]; notChecked?: string }>();
  readonly #started = new Set<KeySituation>();
  /** Why a promised scenario did not run on a route. */
  readonly #skipped = new Map<KeySituation, string>();

  /** Without a choice, no route gets these checks. */
  constructor(stage: Stage, choice: ScenarioChoice | undefined) {
    this.#stage = stage;
    this.#choice = choice;
  }

  /** Undefined: another request stands for its route, or it has no key. */
  of({ request }: JourneyRoute): RouteKey | undefined {
    const { name, ...key } = this.#ofRoutes.get(request.route) ?? { name: undefined, checks: [] };
    return name === request.name ? key : undefined;
  }

  /** After a new recording, it goes on with the scenarios that the route lacks. */
  async play(route: JourneyRoute): Promise<void> {
    const { request, run, contract } = route;
    const { key, onceBy } = request;
    const isAtPlace = contract !== undefined && keyAt(request.request, contract.key) !== undefined;
    if (this.#choice === undefined || key === undefined || !(isAtPlace || onceBy === "header" || onceBy === "field"))
      return;
    const known = this.#ofRoutes.get(request.route) ?? { name: request.name, checks: [] };
    if (known.name !== request.name && known.notChecked === undefined) return;
    const own = { name: request.name, checks: known.checks };
    const keyed: KeyedRoute = { ...route, key, judgedIn: () => undefined };
    const obstacle =
      contract !== undefined && !isAtPlace
        ? `the contract has its key in ${placeInWords(contract.key)}, and this request has not`
        : await obstacleOf(keyed);
    this.#ofRoutes.set(request.route, { ...own, ...(obstacle && { notChecked: obstacle }) });
    if (obstacle !== undefined) return;
    for (const scenario of SCENARIOS) {
      const { id } = scenario;
      const isPromised = contract !== undefined && scenario.isPromised(contract);
      const isDue = isPromised || scenario.isAlwaysShown;
      if (!isDue || !isChosen([id], this.#choice) || own.checks.some((one) => one.scenario === id)) continue;
      const hasFailed = scenario.hasFailed?.(keyed) ?? false;
      const judgedIn = () => (isPromised && !hasFailed ? this.#start(scenario) : undefined);
      const seen = await scenario.play({ ...keyed, judgedIn }, this.#stage.target.contract);
      // An expired token would look like a refusal.
      if ("got" in seen && seen.got.includes("401")) await run.control();
      own.checks.push({ scenario: id, ...seen });
      const reason = "notChecked" in seen ? seen.notChecked : hasFailed && "a trial of this kind has failed";
      if (isPromised && reason) this.#skipped.set(id, `${request.route}: ${reason}`);
    }
  }

  /** Ends the scenarios in the history. */
  [Symbol.dispose](): void {
    const { journal, now } = this.#stage;
    for (const id of this.#started) journal.record({ type: "scenario", at: now(), id, state: "finished" });
    for (const [id, reason] of this.#skipped) {
      const { title } = this.#headingOf(id);
      if (!this.#started.has(id))
        journal.record({ type: "scenario", at: now(), id, state: "skipped", title, reason, kind: "other" });
    }
  }

  /** No fault of the journey reaches its plays, since each has a checkpoint of its own. So its stage is the calm one. */
  #start({ id, exercises }: KeyScenario): KeySituation {
    const { journal, now } = this.#stage;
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

async function obstacleOf(route: KeyedRoute): Promise<string | undefined> {
  const { status } = route.request.response;
  if (status >= 400) return `the test got ${status} there`;
  if (route.run.findings.hasFailedPlainRepeat) return "its plain repeat has failed";
  if (await acceptsFreshKey(route)) return undefined;
  await route.run.control();
  return "the service refuses a copy with a new key, as it does if the key is signed";
}
