/**
 * Replays a saved journey, and checks each response against the recorded status. Otherwise later trials might test only
 * requests that the service refuses.
 */

import { Failure } from "../../../core/fail.ts";
import type { Reply, Source } from "../../../http/actions/offers.ts";
import { takenFrom } from "../../../http/actions/offers.ts";
import { lineOf } from "../../../http/actions/request/routes.ts";
import { shownResponse } from "../../../http/shown-response.ts";
import type { SavedStep } from "../../../model/target/journeys.ts";
import { hasWorked } from "../linking/player.ts";
import { StepSender } from "./step-sender.ts";

/** Throws a `not-ready` failure at the first step that fails. */
export async function playJourney(steps: readonly SavedStep[], url: URL): Promise<void> {
  const sender = new StepSender(url);
  const values: Record<string, string | number> = {};
  for (const [index, step] of steps.entries()) {
    const reply = await sender.send(step, values, (one) => problemOf(step, one) === null);
    const problem = problemOf(step, reply);
    const { method, path } = step.request;
    if (problem !== null)
      throw new Failure(
        "not-ready",
        `step ${index + 1}, ${method} ${path}: ${problem}. If the service has changed, correct that step or record again`,
      );
    for (const [name, source] of sourcesOf(step)) values[name] = takenFrom(reply, source) ?? "";
  }
}

/** Describes what is wrong with the response. Returns null if it is what the step expects. */
export function problemOf(step: SavedStep, reply: Reply): string | null {
  const { request, status, redirect } = step;
  const got = `it got ${shownResponse(reply.status, reply.body)}`;
  if (status !== undefined && reply.status !== status) return `${got}, expected ${status}`;
  if (redirect !== undefined && !isSamePage(redirectOf(reply) ?? "", redirect))
    return `it redirects to ${redirectOf(reply) ?? "no page"}, expected ${redirect}`;
  const sample = { method: request.method, path: request.path, headers: {}, body: "" };
  if ((status ?? 0) < 300 && !hasWorked(sample, reply)) return `${got}, expected a success`;
  const [missing] = sourcesOf(step).find(([, source]) => takenFrom(reply, source) === null) ?? [];
  return missing === undefined ? null : `its response has no value for \${${missing}}`;
}

/**
 * The route that the response redirects to, such as `/orders/{id}`. A form also redirects after a refusal, but to
 * another page.
 */
export function redirectOf({ status, headers: { location } }: Reply): string | undefined {
  if (status < 300 || location === undefined) return undefined;
  const path = location.replace(/^(\w+:)?\/\/[^/]*|[#;].*/g, "");
  return lineOf({ method: "", path, headers: {}, body: "" }) || "/";
}

/** Compares two routes, ignoring ids. A random id may have no digit, and then looks like a word. */
function isSamePage(found: string, expected: string): boolean {
  const [ours, theirs] = [found.split("/"), expected.split("/")];
  const isId = (one = ""): boolean => one === "{id}" || /[A-Z\d]|^[a-f]{6,}$|^[a-z]{16,}$/.test(one);
  return (
    ours.length === theirs.length && ours.every((one, at) => one === theirs[at] || (isId(one) && isId(theirs[at])))
  );
}

function sourcesOf({ take = {} }: SavedStep): readonly (readonly [string, Source])[] {
  return Object.entries(take).map(([name, { value, header }]) => [
    name,
    { ...(value && { value }), ...(header && { header: header.toLowerCase() }) },
  ]);
}
