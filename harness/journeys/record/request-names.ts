/** Gives a recorded request the name of its route, and the name under which older files know that route. */

import { type JourneyFile, valueFor } from "../../model/target/journeys.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { Exchanged } from "./record-test.ts";
import { formerIdWords, idWordsOf, itemWordsOf, routeOf, withFormerIds } from "./route-names.ts";

export interface RouteNames {
  readonly route: string;
  /**
   * The route's name in earlier releases, which a saved snapshot may still use.
   * Never print it, because it may contain a secret token.
   */
  readonly formerRoute: string;
  /** The route's name in earlier releases with secret tokens masked, which is safe to print. */
  readonly formerName: string;
}

type Exchange = Pick<Exchanged, "request" | "before" | "settled" | "way" | "pathTokens" | "inSuite">;
type Settings = Pick<JourneyFile, "saved" | "routes" | "sentBy" | "differentRequest" | "deliveryFields">;

/** `withItem` keeps a word that selects a row, such as `mug` in `PUT /cart/items/mug`. */
export function namesOf(one: Exchange, all: readonly Exchange[], file: Settings): RouteNames & { withItem: string } {
  const { request, pathTokens, inSuite } = one;
  if (inSuite) {
    const { route, formerRoute } = inSuite;
    return { route, withItem: route, formerRoute, formerName: formerRoute };
  }
  const isIdWord = idWordsOf(one, all.slice(0, all.indexOf(one)));
  const isItem = itemWordsOf(one, all);
  const route = routeOf(request, (...word) => isIdWord(...word) || isItem(...word), pathTokens);
  const withItem = routeOf(request, isIdWord, pathTokens);
  const wasId = route === withItem ? formerIdWords(one.settled) : isIdWord;
  const older = {
    route: withFormerIds(route),
    withItem: withFormerIds(withItem),
    formerRoute: withoutEnvironment(withFormerIds(route === withItem ? routeOf(request, wasId) : withItem)),
    formerName: withFormerIds(routeOf(request, wasId, pathTokens)),
  };
  // The route keeps a name that the user's files have, because saved states name their steps after it too.
  const staysOlder = !isNamedIn(file, route) && (isNamedIn(file, older.route) || isNamedIn(file, older.formerRoute));
  if (older.route === route || staysOlder) return older;
  return { route, withItem, formerRoute: withoutEnvironment(older.route), formerName: older.route };
}

function isNamedIn({ saved, routes, sentBy, differentRequest, deliveryFields }: Settings, route: string): boolean {
  return [saved, routes, sentBy, differentRequest, deliveryFields].some(
    (one) => valueFor<unknown>(route, one) !== undefined,
  );
}
