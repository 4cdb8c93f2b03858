/** Guesses mock responses for a webhook receiver that asks its provider for the state of an object. */

import { distinct, ranked } from "../../http/samples/sample.ts";
import { GUESSED_BODY } from "../../model/target/target-dependencies.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { documentedResponse } from "./documented-responses.ts";
import { handlersIn } from "./handlers.ts";

/** Limits the responses to try, because each needs a start of the service. */
const RESPONSES_MAX = 3;
/** Matches comparisons such as `payment.status === "paid"` and `payment["state"] != "done"`. */
const COMPARED = /(\w*(?:status|state))["'\])]*\s*[!=]==?\s*["'](\w+)["']/gi;
const SUCCESS = /^(paid|succe|complete|captured|approved)/i;

/**
 * Returns the most likely response first. `route` is the outgoing call, such as `GET /payments/*`. `path` is the
 * webhook's path.
 */
export function lookupResponses(files: ProjectFiles, route: string, path: string): readonly unknown[] {
  const texts = [handlersIn(files)(path).code, ...files.sources.map(({ text }) => text)];
  const compared = texts.flatMap((text) => [...text.matchAll(COMPARED)]);
  const guesses = ranked(compared, ([, , word = ""]) => Number(!SUCCESS.test(word))).map(([, field = "", word]) => ({
    ...GUESSED_BODY,
    [field]: word,
  }));
  const all = [documentedResponse(files, route), ...guesses].filter((one) => one !== undefined);
  return distinct(all).slice(0, RESPONSES_MAX);
}
