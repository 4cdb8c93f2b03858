/**
 * Comments in a draft target file that the next `init` reads. They are a file format, so their words must not change.
 */

import { isMap, parseJson } from "../core/json.ts";
import { mapIn } from "../target-file/file-value.ts";
import type { InitOptions } from "./options.ts";

/** The arguments and options that described the requests. */
export interface DraftedRequests {
  readonly words: readonly string[];
  readonly options: InitOptions;
}

/** Marks the `DATABASE_URL` line as a guess of `init` that the user has not confirmed. */
export const ASSUMED_POSTGRES = "an empty database for each run, in case the service uses one";
/**
 * Marks a draft whose service may have used a store outside the run. The user may fix that by adding a variable to the
 * code.
 */
export const NEW_VARIABLES = "the next init looks for new variables in the code";

const ASSUMED_LINE = new RegExp(`^ *DATABASE_URL: .*\\$\\{postgres.* # ${ASSUMED_POSTGRES}\\r?\\n`, "m");
/** A draft holds no other option, so that a file can never give the permission of `--yes`. */
export const REQUEST_OPTIONS = ["request", "body", "header", "keyHeader", "keyField", "operations", "webhook"];
const REQUESTS = "the next init sends these requests: ";

export function hasAssumedPostgres(draft = ""): boolean {
  return ASSUMED_LINE.test(draft);
}

export function withoutAssumedPostgres(draft = ""): string {
  return draft.replace(ASSUMED_LINE, "");
}

export function expectsNewVariables(draft = ""): boolean {
  return draft.includes(`# ${NEW_VARIABLES}`);
}

export function requestsMark(requests: DraftedRequests): string {
  // Escapes the spaces, because a comment would join those that follow each other.
  return REQUESTS + JSON.stringify(requests).replaceAll(/(?<= ) /g, "\\u0020");
}

export function requestsInDraft(draft = ""): DraftedRequests | null {
  const line = draft.split(/\r?\n/).find((one) => one.startsWith(`# ${REQUESTS}`));
  const found = parseJson(line?.slice(`# ${REQUESTS}`.length) ?? "");
  if (!isMap(found)) return null;
  const options = Object.entries(mapIn(found, ["options"])).filter(([name]) => REQUEST_OPTIONS.includes(name));
  return { words: [found["words"] ?? []].flat().map(String), options: Object.fromEntries(options) };
}
