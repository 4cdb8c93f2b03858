/**
 * Earlier releases named routes by other rules, and their names are still in snapshots, answers, known failures, and
 * `--route` options. Such a name can be found only from a recording, so this upgrade runs after each one.
 */

import { plainRoute } from "../../model/target/journeys.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { Exchanged } from "./record-test.ts";
import { type IsIdWord, keyWordsOf, routeOf, VERSION_SUFFIX } from "./route-names.ts";

export interface RequestNames {
  readonly route: string;
  /** Like `route`, but it keeps the word that selects the row, as in `PUT /cart/items/mug`. */
  readonly withItem: string;
  /** The names that the user's files may have for the route, the best first. They may contain a secret token. */
  readonly names: readonly string[];
  /** A second name that selects the route, with secret tokens masked. It equals `route` for most routes. */
  readonly alias: string;
}

/**
 * Adds the former name to today's names of a request. `isIdWord` is the rule that gave `withItem`. `used` has the
 * routes that the user's files name, in the form of `plainRoute`.
 */
export function upgradedNames(
  { request, settled, pathTokens }: Pick<Exchanged, "request" | "settled" | "pathTokens">,
  { route, withItem }: Pick<RequestNames, "route" | "withItem">,
  isIdWord: IsIdWord,
  used: readonly string[],
): RequestNames {
  // At first, each segment that equals a primary key was an id, and a word that selects a row was none.
  const wasId = route === withItem ? keyWordsOf(settled) : isIdWord;
  const first = withoutEnvironment(withFormerIds(route === withItem ? routeOf(request, wasId) : withItem));
  const older = withFormerIds(route);
  if (older !== route && !staysOlder(route, [older, first], used))
    return { route, withItem, names: [route, withoutEnvironment(older)], alias: older };
  return {
    route: older,
    withItem: withFormerIds(withItem),
    names: [older, first],
    alias: withFormerIds(routeOf(request, wasId, pathTokens)),
  };
}

/** The same upgrade for a request of a suite, which got its names when the suite ran. */
export function upgradedSuiteNames(
  { route: older, alias, wordedRoute = older }: NonNullable<Exchanged["inSuite"]>,
  used: readonly string[],
): RequestNames {
  const route = staysOlder(wordedRoute, [older], used) ? older : wordedRoute;
  return { route, withItem: route, names: [route, alias], alias };
}

/** The name that a suite's request has before `upgradedSuiteNames` chooses one. */
export function suiteAliasOf(wordedRoute: string): string {
  return withFormerIds(wordedRoute);
}

/**
 * A route keeps its older name if the user's files use only that. The snapshot describes each state by the names of the
 * routes that lead to it. With a new name, the saved states would no longer match.
 */
function staysOlder(route: string, older: readonly string[], used: readonly string[]): boolean {
  return !used.includes(plainRoute(route)) && older.some((name) => used.includes(plainRoute(name)));
}

/** Releases up to 0.10.0 took a segment for an id if it had a non-ASCII letter or a version, as `café` or `ship-v2`. */
function withFormerIds(route: string): string {
  const wasId = (part: string): boolean => /\P{ASCII}/u.test(part) || VERSION_SUFFIX.test(part);
  return route.replace(/ \S+/, (path) => path.replace(/[^/ ]+/g, (part) => (wasId(part) ? ":id" : part)));
}
