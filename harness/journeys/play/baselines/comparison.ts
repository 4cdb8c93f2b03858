/** Compares the changes of two plays of one route, and learns which values differ by chance. */

import {
  type Changes,
  differencesBetween,
  type StateDifference,
  siteOfDifference,
  type Varying,
} from "../../../model/run/state-changes.ts";
import type { PlaySetting } from "../play.ts";
import { shardedCountersIn } from "./noise.ts";

interface Learning {
  readonly members?: readonly string[];
  readonly only?: (difference: StateDifference) => boolean;
}

export class Comparison {
  readonly #setting: PlaySetting;

  constructor(setting: PlaySetting) {
    this.#setting = setting;
  }

  /** The tables and columns that are ignored in every comparison for this route. */
  get varying(): Varying {
    const { target, requests } = this.#setting;
    return { ...target.noise.ofRoute(requests.main.route), ...target.noise.varying };
  }

  /** For each other route: the extra tables and columns to ignore when a trial also sends a request to that route. */
  get varyingWith(): Readonly<Record<string, Varying>> {
    const { requests } = this.#setting;
    const { noise } = this.#setting.target;
    const ofRoute = (to: string): Varying => ({ ...noise.ofRoute(to), ...noise.ofRoute(requests.main.route, to) });
    return Object.fromEntries(requests.otherRoutesIn([...requests.keys()]).map((route) => [route, ofRoute(route)]));
  }

  /** Compares the changes of two runs of the requests `members`, and ignores nondeterministic values. */
  differences(actual: Changes, expected: Changes, members: readonly string[] = []): readonly StateDifference[] {
    const others = this.#setting.requests.otherRoutesIn(members).map((route) => this.varyingWith[route]);
    return differencesBetween(actual, expected, Object.assign(this.varying, ...others));
  }

  isEqual(one: Changes, other: Changes): boolean {
    return this.differences(one, other).length === 0;
  }

  /** Compares two runs of the request under test, and from now on ignores the columns and expiring keys in which they differ. */
  learnNoise(one: Changes, other: Changes): void {
    const { target, requests } = this.#setting;
    this.learnVarying(one, other);
    target.noise.leaveOutExpiring(requests.main.route, this.differences(one, other), other);
  }

  /** Compares two runs of the request under test only to find sharded counters. */
  learnCounters(one: Changes, other: Changes): void {
    this.learnVarying(one, other, { only: () => false });
  }

  /** Marks the columns that differ between two identical runs as nondeterministic. A readable status column is never marked. */
  learnVarying(one: Changes, other: Changes, { members = [], only = () => true }: Learning = {}): void {
    const { requests, target } = this.#setting;
    const others = requests.otherRoutesIn(members);
    const partners = others.length > 0 ? others : [undefined];
    const learned = partners.map((to) => target.noise.ofRoute(requests.main.route, to));
    for (const place of shardedCountersIn(one, other)) for (const varying of learned) varying[place] ??= "row";
    for (const difference of this.differences(one, other, members).filter(only)) {
      const way = wayOfVarying(difference);
      if (way !== undefined) for (const varying of learned) varying[siteOfDifference(difference)] = way;
    }
  }
}

function wayOfVarying(difference: StateDifference): Varying[string] | undefined {
  if (difference.side !== "other" || difference.actual === null || difference.expected === null) return undefined;
  const { change, column, actual, expected, laterBy } = difference;
  if (laterBy !== undefined) return "time";
  if (/status|state/i.test(column) && !actual.startsWith("[")) return undefined;
  if (![actual, expected].includes(change.was?.[column] ?? "")) return "value";
  // An amount that only one run has changed is a real difference, so only hashed text may be ignored here.
  return actual.startsWith("[") ? "write" : undefined;
}
