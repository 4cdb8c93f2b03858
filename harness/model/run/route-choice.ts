/** Which routes a run tests, after `--route` and `--shard`, and with which trials. */
import type { Shard } from "./shard.ts";

export interface RouteChoice {
  /** The texts of `--route`. */
  readonly routes?: readonly string[] | undefined;
  readonly shard?: Shard | undefined;
  /** For `init`: only learn what a repeat does, and run no trial. */
  readonly isSurvey?: true;
  /** Left out: all trials, and no checks of a contract. */
  readonly scenarios?: ScenarioChoice;
  /** For `fuzz`: generated sequences replace the listed trials. */
  readonly fuzz?: JourneyFuzz;
}

export interface JourneyFuzz {
  readonly seed: number;
  /** By `performance.now`. */
  readonly endsAt: number;
  /** The search gets this long even after a slow start. */
  readonly leastMs: number;
}

/** `--only` and `--except`, by the ids of scenarios. */
export interface ScenarioChoice {
  readonly only?: readonly string[] | undefined;
  readonly except?: readonly string[] | undefined;
  /** Of the scenarios that a keyed route gets. */
  readonly headings: readonly { readonly id: string; readonly title: string; readonly requirement: string }[];
}

/** `ids`: the scenarios for which a kind of trial stands. `--only` may name any of them, and `--except` the first. */
export function isChosen(ids: readonly string[], choice: Omit<ScenarioChoice, "headings"> = {}): boolean {
  const { only, except = [] } = choice;
  const isNamed = only === undefined || [...ids, "journey"].some((id) => only.includes(id));
  return isNamed && ![ids[0], "journey"].some((id) => id !== undefined && except.includes(id));
}

/** A method with a path names one route, a path names the end of a route, and any other text names a part of it. */
export function namesRoute(text: string, route: string): boolean {
  const [wanted, found] = [comparable(text), comparable(route)];
  // The name of a GraphQL operation follows its path.
  if (/^[a-z]+ \//.test(wanted)) return `${found} `.startsWith(`${wanted} `);
  return `${found} `.includes(wanted.startsWith("/") ? `${wanted} ` : wanted);
}

/** By the name alone: each shard makes its own recording, and parallel tests send their requests in any order. */
export function isInShard(route: string, { index, count }: Shard): boolean {
  const hash = [...route].reduce((sum, letter) => (sum * 131 + letter.charCodeAt(0)) % 1_000_003, 0);
  return hash % count === index - 1;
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
