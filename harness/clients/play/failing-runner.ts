/** The scenarios and settings that `idemproof client` runs with. */
import type { DescribedClient } from "../../model/client/client.ts";
import { usualCounts } from "../../model/client/client-history.ts";
import { failingApi } from "./failing-api.ts";
import type { ClientRunner } from "./run-client.ts";
import { clientScenarios } from "./scenarios.ts";

export const SILENCE_MS = 20_000;
/**
 * Limits the requests of one start, because a run starts the program dozens of times and keeps all requests in memory.
 */
const REQUESTS_MAX = 1_000;

export function failingRunner(client: DescribedClient, silenceMs = SILENCE_MS): ClientRunner {
  return {
    mode: "client",
    scenarios: clientScenarios(client.contract),
    counterpart: (script, earlier) => failingApi(client, script, usualCounts(earlier)),
    limits: ({ steps }) => ({
      silenceMs,
      totalMs: steps.length === 0 ? 2 * silenceMs : 6 * (silenceMs + client.file.slowMs),
      requests: REQUESTS_MAX,
    }),
    advice: {
      noRequest:
        "sent no operation to the test server. It must send a POST to the URL in API_URL (--url-variable) or in ${url}. If it reads something first, define the response under `paths` in a client file.",
      noSuccess:
        "If it expects other responses, describe them under `success`, `answers`, and `paths` in a client file.",
    },
  };
}
