/** Which routes a run tests, after `--route` and `--shard`, and with which trials. */
import type { SituationId } from "./scorecard.ts";
import type { Shard } from "./shard.ts";
import type { TrialPlan } from "./trial-plan.ts";

/** The routes of one journey that a worker tests. */
interface WorkerShare {
  readonly journey: string;
  readonly routes: readonly string[];
  /** The routes that the other processes test. */
  readonly elsewhere: readonly string[];
  /** The number of processes that share the journey, including the main process. */
  readonly processes: number;
  /** The whole run tests only some of the journey's routes. */
  readonly hasNamedRoutes: boolean;
}

export interface RouteChoice {
  /** The values of the `--route` option. */
  readonly routes?: readonly string[] | undefined;
  readonly shard?: Shard | undefined;
  /** Set in a worker process. */
  readonly share?: WorkerShare;
  /** For `init`: only learn what a duplicate of each request does, without races or faults. */
  readonly isSurvey?: true;
  /** The selected scenarios. If omitted, all trials run, but no contract checks. */
  readonly scenarios?: ScenarioChoice;
  /** Set by `fuzz`, which runs generated sequences instead of the standard trials. */
  readonly fuzz?: JourneyFuzz;
  /** For `again`, and the base of `--against`: the failures of earlier runs replace the listed trials. */
  readonly again?: SavedFailures;
  /** The recipe of one failure: only this recorded request, with its baselines and the given trials. */
  readonly only?: { readonly group: string; readonly trials: readonly TrialPlan[] };
}

export interface SavedFailures {
  /** The failed trials of each failure, with the trial of its headline first. */
  readonly failures: readonly (readonly SavedTrial[])[];
  /** The routes that broke their contract. They get the checks that `scenarios` selects. */
  readonly checkedRoutes: readonly string[];
  /** For `--against`: the routes to test. Each gets its repeat, and all trials of the listed scorecard cells. */
  readonly cells?: readonly { readonly route: string; readonly situations: readonly SituationId[] }[];
  /** The journeys that have any of these routes. */
  readonly journeys: readonly string[];
  /** How often to run a saved trial that passes. */
  readonly times: number;
}

export function routesOfSaved({ failures, checkedRoutes, cells = [] }: SavedFailures): readonly string[] {
  const failed = failures.flat().flatMap(({ route, partners }) => [route, ...partners]);
  return [...failed, ...checkedRoutes, ...cells.map(({ route }) => route)];
}

export interface SavedTrial {
  readonly journey: string;
  readonly route: string;
  /** The name of the recorded request, such as `POST /orders #2`. */
  readonly request: string;
  /** The other routes of the trial. */
  readonly partners: readonly string[];
  readonly plan: TrialPlan;
  /** The stable name of the trial, and what it left wrong. */
  readonly name: string;
  readonly wrong: readonly string[];
  /** For the base of `--against`: the `sites` of the trial's review on the branch. The base looks for each of them. */
  readonly sites?: readonly string[];
  /** The scorecard cell of the trial, and then the cells that failed because of it. */
  readonly cells: readonly SituationId[];
}

export interface JourneyFuzz {
  readonly seed: number;
  /** The deadline of the search, as a `performance.now()` value. */
  readonly endsAt: number;
  /** The minimum duration of the search, even after a slow start. */
  readonly leastMs: number;
}

/** The scenario ids that the user passed to `--only` and `--except`. */
export interface ScenarioChoice {
  readonly only?: readonly string[] | undefined;
  readonly except?: readonly string[] | undefined;
  /** The titles and requirements of the scenarios for routes with an idempotency key. */
  readonly headings: readonly { readonly id: string; readonly title: string; readonly requirement: string }[];
}

/**
 * Whether a kind of trial that covers the scenarios `ids` is selected.
 * `--only` matches any of the ids, and `--except` only the first.
 */
export function isChosen(ids: readonly string[], choice: Omit<ScenarioChoice, "headings"> = {}): boolean {
  const { only, except = [] } = choice;
  const isNamed = only === undefined || [...ids, "journey"].some((id) => only.includes(id));
  return isNamed && ![ids[0], "journey"].some((id) => id !== undefined && except.includes(id));
}

/**
 * Matches a `--route` value: a method with a path must match exactly,
 * a path matches as a suffix, and other text as a substring.
 */
export function namesRoute(text: string, route: string): boolean {
  const [wanted, found] = [comparable(text), comparable(route)];
  // Match a prefix of whole words, because the name of a GraphQL operation may follow the path.
  if (/^[a-z]+ \//.test(wanted)) return `${found} `.startsWith(`${wanted} `);
  return `${found} `.includes(wanted.startsWith("/") ? `${wanted} ` : wanted);
}

export function noSuchRoute(text: string, routes: Iterable<string>): string {
  return `--route: no route that writes matches ${JSON.stringify(text)}. Expected one of: ${[...new Set(routes)].sort().join(", ")}`;
}

function comparable(route: string): string {
  return route
    .trim()
    .replace(/\s+/g, " ")
    .replace(/\?\S*| #\d+$/g, "")
    .replace(/(?<=\/)(:\w+|[^/ ]*\{[^}]+\}[^/ ]*|<[\w:]+>|\*|\d+)(?=[/ ]|$)/g, ":id")
    .replace(/(?<=\w)\/$/, "")
    .toLowerCase();
}
