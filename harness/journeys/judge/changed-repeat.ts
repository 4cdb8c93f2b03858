/** Asks about a repeat that has no second effect, but whose response differs from the one in the snapshot. */

import type { Question } from "../../model/run/footprint.ts";
import { type RouteFacts, repeatOf } from "../../model/run/route-facts.ts";

export function changedRepeatQuestion(facts: RouteFacts): Question | undefined {
  const { route, savedRepeat, acceptingLine, snapshot } = facts;
  if (savedRepeat === undefined) return undefined;
  const accept = snapshot ? `set \`${acceptingLine}\` in ${snapshot.name}` : "run with --update-routes";
  return {
    name: `a changed repeat of ${route}`,
    changedRoute: route,
    harms: [],
    message: `a repeat of ${route} ${changeInWords(facts)}. If you intend that, ${accept}`,
    choices: [],
  };
}

/** What the repeat did, what it does now, and the possible harm. */
function changeInWords(facts: RouteFacts): string {
  const { effect, status, firstStatus } = repeatOf(facts) ?? {};
  if (facts.savedRepeat === "server-error") return "got a server error, and now takes effect again";
  if (facts.savedRepeat === "refused")
    return `was refused, and now succeeds with ${status}. A link, a code, or a token for one use may now work again, and a client may take a duplicate for new work`;
  if (effect === "same-response")
    return `got the status of the first response, and now gets ${status} after ${firstStatus}. A client that retries may take its success for another result`;
  const now = effect === "changes-nothing" ? "another body" : status || "no response";
  return `got the first response again, and now gets ${now}. A client that retries may never learn its result, and may send the operation again with a new key`;
}
