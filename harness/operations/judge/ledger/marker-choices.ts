/**
 * Suggests lines that put `${operation}` into a request. That is the only way to count calls that do not identify their
 * operation.
 */
import { parseJson, stepsOf } from "../../../core/json.ts";
import { bodyFields, type Fields } from "../../../model/client/request-fields.ts";
import type { Question } from "../../../model/run/footprint.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { type Route, siteOf } from "../../../model/run/outbound.ts";
import { MARKED_TEXT_CHARACTERS_MAX, MARKER_CHOICES_MAX } from "../../../model/run/tolerances.ts";
import type { Attempt } from "../../../model/target/operation.ts";

/**
 * Returns one choice per free-text field that is equal in all requests. Only the user knows which field reaches the
 * call.
 */
export function markerChoices({ run, scenarios }: RunHistory, route: Route): Question["choices"] {
  if (run === null || run.isReceiver || run.isRelated) return [];
  const all = Object.keys(run.endpoints);
  const callers = all.filter((name) =>
    scenarios.some(({ outbound }) => outbound?.footprints[name]?.some((site) => siteOf(site) === siteOf(route))),
  );
  const choices = (callers.length > 0 ? callers : all).flatMap((endpoint) => {
    const [one = [], other] = twoBodies(scenarios, endpoint);
    return [...one].flatMap(([pointer, json]) => {
      const [text, field] = [parseJson(json), stepsOf(pointer).join(".")];
      if (other?.get(pointer) !== json || !isFreeText(text) || !/^[a-z_]\w*(\.[a-z_]\w*)*$/i.test(field)) return [];
      const line = `operations.${endpoint}.request.body.${field}: ${JSON.stringify(`${text} \${operation}`)}`;
      return { when: `if the call has the text of ${field}`, line };
    });
  });
  return choices.slice(0, MARKER_CHOICES_MAX);
}

/**
 * Whether the value is free text to which a marker can be appended. A value without a space may be a code or an id,
 * which would become invalid.
 */
function isFreeText(value: unknown): value is string {
  return typeof value === "string" && /\p{L} /u.test(value) && value.length <= MARKED_TEXT_CHARACTERS_MAX;
}

/** The default request bodies of two operations. */
function twoBodies(scenarios: readonly History[], endpoint: string): readonly Fields[] {
  const bodies = new Map<string, Fields>();
  const isPlain = (attempt: Attempt): boolean => attempt.endpoint === endpoint && attempt.payload.kind === "original";
  for (const history of scenarios) {
    if (bodies.size > 1) break;
    for (const { attempt } of history.operations.flatMap(({ attempts }) => attempts.slice(0, 1)))
      if (bodies.size < 2 && isPlain(attempt)) bodies.set(attempt.reference, bodyFields(attempt.request.body, ""));
    history.putAway();
  }
  return [...bodies.values()];
}
