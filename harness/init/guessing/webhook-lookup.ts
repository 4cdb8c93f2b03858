/** A receiver may ask its provider for the state of an object. These are the responses to try at the mock. */

import { distinct, ranked } from "../../detect/sample.ts";
import type { ProjectFiles } from "../../detect/source/project-files.ts";
import { GUESSED_BODY } from "../../model/target/target-dependencies.ts";
import { documentedResponse } from "./documented-responses.ts";
import { handlersIn } from "./handlers.ts";

/** Each needs a start of the service. */
const RESPONSES_MAX = 3;
/** Such as `payment.status === "paid"` and `payment["state"] != "done"`. */
const COMPARED = /(\w*(?:status|state))["'\])]*\s*[!=]==?\s*["'](\w+)["']/gi;
const SUCCESS = /^(paid|succe|complete|captured|approved)/i;

/** `route`: that of the call, such as `GET /payments/*`. `path`: that of the webhook. The likeliest first. */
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
