/** What `idemproof stutter` runs: a team's own tests, with a proxy in front of their API. */
import type { DescribedClient } from "../../model/client/client.ts";
import { type PlacedFault, UNDISTURBED } from "../../model/client/client-history.ts";
import type { ClientRunner } from "./run-client.ts";
import { type ClientScenario, inTurn } from "./scenarios.ts";
import { stutterProxy } from "./stutter-proxy.ts";

/** Limits the requests of a round, because their records stay in memory. */
const REQUESTS_MAX = 100_000;

/** Runs failed tests once more without faults as a control, because some tests cannot run twice on one database. */
function withControl(step: PlacedFault): ClientScenario["next"] {
  return (finished) => (finished[0]?.end?.told === "succeeded" ? null : inTurn([step], [])(finished));
}

const SCENARIOS: readonly ClientScenario[] = [
  {
    id: UNDISTURBED,
    title: "The tests run without faults",
    requirement: "The tests pass, and send requests with keys.",
    next: inTurn([]),
  },
  {
    id: "repeated-later",
    title: "Each keyed request is sent again after its response",
    requirement: "The API replays its response, and the tests still pass.",
    next: withControl("copy-later"),
  },
  {
    id: "repeated-at-once",
    title: "Each keyed request is sent twice at the same time",
    requirement: "The API executes one of the two, and the tests still pass.",
    next: withControl("copy-at-once"),
  },
  {
    id: "answer-lost",
    title: "The first response to each keyed request is lost",
    requirement: "A retry has the same key, and gets the response that was lost.",
    next: inTurn(["lost"]),
  },
];

export function stutterRunner(client: DescribedClient, api: URL, totalMs: number): ClientRunner {
  return {
    mode: "stutter",
    scenarios: SCENARIOS,
    counterpart: ({ steps: [step = null] }) => stutterProxy(api, client.contract, step),
    limits: () => ({ silenceMs: Infinity, totalMs, requests: REQUESTS_MAX }),
    advice: {
      noRequest:
        "sent no request with a key through the proxy. The tests must use the URL in API_URL (--url-variable, --port). If the key is not where the contract puts it, set `key` in a client file.",
      noSuccess: "The tests must pass before faults can show anything.",
    },
  };
}
