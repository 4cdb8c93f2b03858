import { expect, test } from "vitest";
import { retryAfterRateLimit } from "../../../journeys/trials/columns/errors/rate-limit.ts";
import { type Case, playPhase, type Sketch, standInRoute } from "./stand-in-route.ts";

const RETRY = "A with the key of a 429";

/** A service that refuses each client of the crowd, and gives `later` to the three requests after the limit. */
function limited(...later: readonly string[]): Sketch {
  const play = {
    send: async (names: readonly string[]) => names.map((member) => ({ member, status: 429 })),
    ageTo: async () => undefined,
    setting: { service: { target: { file: {} } } },
    trial: { plan: {} },
  };
  const end = { responses: later.map((status) => ({ status: Number(status) })) };
  return {
    source: "app.use(rateLimit())",
    plays: { begin: async () => play, keepAs: async () => undefined, send: async () => ({ end }) },
  };
}

test.for<Case>([
  [
    "a key that keeps its 429 gets a trial",
    limited("429", "201", "429"),
    [`${RETRY} > A > ${RETRY} expects=[${RETRY},A]`],
  ],
  ["a retry that is served needs none", limited("201", "201", "201"), []],
  ["a limit that does not end stays open", limited("429", "429", "429"), ["limit: a retry after the rate limit"]],
  [
    "a limit that only a library has gets the trial too",
    { ...limited("429", "201", "429"), source: "" },
    [`${RETRY} > A > ${RETRY} expects=[${RETRY},A]`],
  ],
])("%s", async ([, sketch, lines]) => {
  expect((await playPhase("the service's own rate limit", sketch)).lines).toEqual(lines);
});

test("the preparation of a saved trial ends the limit with a restart", async () => {
  const restores: unknown[] = [];
  const send = async (_: unknown, __: unknown, options: unknown) => {
    restores.push(options);
    return { end: { responses: [] } };
  };
  const { route } = standInRoute({ plays: { ...limited().plays, send } });
  await retryAfterRateLimit(route, 6);
  expect(restores).toEqual([{ restarts: true }]);
});
