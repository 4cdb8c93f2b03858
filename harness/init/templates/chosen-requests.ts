/** Chooses the recorded requests to replay, and one request to represent each operation. */

import { endsSession, isWrite, lineOf } from "../../http/actions/request/routes.ts";
import { ranked, type Sample } from "../../http/samples/sample.ts";
import { hasKey } from "../../journeys/recordings/linking/keyed.ts";
import { Linking } from "../../journeys/recordings/linking/linking.ts";
import type { Step } from "../../journeys/recordings/linking/step.ts";
import type { Recorded } from "../../journeys/recordings/recorded.ts";
import { isDestructive } from "../openapi/meaning.ts";
import type { Refused, Replay } from "./replay.ts";

/**
 * The most requests to replay per route. A test suite calls a route many times, and the first few calls show all that
 * the route needs.
 */
const PER_LINE_MAX = 6;
const REPLAYED_MAX = 300;
const REMOVES = "init does not send it, because later requests may need what it ends or removes";

/**
 * Chooses the requests to replay. Skips one that failed in the recording, because it tests a refusal, unless its route
 * has no other.
 */
export function worthSending(all: readonly Recorded[]): readonly Recorded[] {
  const hasFailed = ({ reply }: Recorded): boolean => (reply?.status ?? 0) >= 400;
  const working = new Set(all.filter((one) => !hasFailed(one)).map(({ request }) => lineOf(request)));
  const counts = new Map<string, number>();
  const sent = all.filter((one) => {
    const { request, problem } = one;
    const line = lineOf(request);
    if (problem !== undefined || request.method === "DELETE" || endsSession(request)) return false;
    if (hasFailed(one) && working.has(line)) return false;
    counts.set(line, (counts.get(line) ?? 0) + 1);
    return (counts.get(line) ?? 0) <= PER_LINE_MAX;
  });
  const kept = new Set(ranked(sent, ({ request }) => Number(!isWrite(request))).slice(0, REPLAYED_MAX));
  // Destructive requests from a written collection go last. Only real traffic shows that later requests still work
  // after a cancellation.
  const isHarmful = (one: Recorded): boolean =>
    one.captures !== undefined && isWrite(one.request) && isDestructive(described(one.request));
  return ranked(
    sent.filter((one) => kept.has(one)),
    (one) => Number(isHarmful(one)),
  );
}

/** One request per route: the first that worked, preferably with a key. */
export function operationsIn(all: readonly Recorded[], replay: Replay): readonly (Step | Refused)[] {
  const unsent = all
    .filter((one) => !replay.refused.has(one))
    .map((one): Refused => {
      const { request, links } = new Linking(one, replay, {});
      return {
        recorded: one,
        request,
        links,
        lacks: "value",
        reason:
          one.problem ??
          (request.method === "DELETE" || endsSession(request)
            ? REMOVES
            : `init replays only ${REPLAYED_MAX} requests`),
      };
    });
  const steps = replay.steps.filter(({ recorded }) => all.includes(recorded));
  const each = [...steps, ...replay.refused.values(), ...unsent];
  const best = ranked(each, (one) => Number(!("reply" in one && hasKey(one))));
  const firsts = new Map(best.toReversed().map((one) => [lineOf(one.recorded.request), one]));
  return each.filter((one) => firsts.get(lineOf(one.recorded.request)) === one && isWrite(one.request));
}

/** Converts a request to the shape of an OpenAPI operation. */
export function described(request: Sample): Parameters<typeof isDestructive>[0] {
  return { method: request.method, ownPath: lineOf(request).replace(/^\w+ /, ""), operation: {} };
}
