/** Finds a request that can serve as the readiness check of a replica. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { sendTimed, type Traffic } from "../../http/traffic.ts";
import type { Outcome } from "../../model/target/operation.ts";

const PATHS = [
  "/health",
  "/healthz",
  "/ready",
  "/readyz",
  "/healthcheck",
  "/_health",
  "/_healthcheck",
  "/actuator/health",
  "/up",
  "/status",
  "/ping",
  "/api/health",
  "/",
  "/version",
  "/robots.txt",
  "/openapi.json",
  "/health/",
  "/admin/login/",
  "/docs",
];
const HINTS_MAX = 4;
/**
 * If this many probed paths all respond with 401 or 403, assume that every path needs a sign-in. Further probes could
 * hit the service's rate limit.
 */
const GUARDED_MAX = 5;
/**
 * The delay before each round of probes. Several rounds are needed, because a service may respond with 503 while it
 * warms up.
 */
const WAITS_MS = [0, 1_000, 4_000, 10_000, 30_000];
/** After this many rounds, any status below 500 shows that the service is up. */
const PATIENT_ROUNDS = 3;
const READY_REQUESTS_MAX = WAITS_MS.length * (HINTS_MAX + PATHS.length + 7);

export interface Ready {
  readonly ready: string;
  readonly readyStatus?: number;
}

/** `hints` are paths from the service's code. The last request is an OPTIONS, which Express answers for every route. */
export async function readyRequest(traffic: Traffic, hints: readonly string[] = []): Promise<Ready> {
  const paths = new Set([...hints.slice(0, HINTS_MAX), ...PATHS]);
  const requests = [...[...paths].map((path) => ({ method: "GET", path })), { method: "OPTIONS", path: "/" }];
  for (const [round, ms] of WAITS_MS.entries()) {
    await sleep(ms, undefined, { signal: traffic.signal });
    const others: Ready[] = [];
    let isWarming = false;
    for (const request of requests) {
      const outcome = await sendTimed(traffic, { ...request, headers: {}, body: "" });
      const status = outcome.kind === "responded" ? outcome.status : 503;
      const ready = `${request.method} ${request.path}`;
      if (status >= 200 && status < 300) return { ready };
      if (status < 500 && status !== 429) others.push({ ready, readyStatus: status });
      isWarming ||= status === 503;
      const isGuarded =
        others.length >= GUARDED_MAX && others.every((one) => one.readyStatus === 401 || one.readyStatus === 403);
      if (others.length > 0 && (isGuarded || showsLimit(outcome))) break;
    }
    // Falls back to a status below 500. A health check may keep failing because of a missing server that the operations
    // do not need.
    const other = others.find(({ ready }) => ready === "GET /") ?? others[0];
    if (other !== undefined && (!isWarming || round >= PATIENT_ROUNDS)) return other;
    // Probe again after a 503. After another server error, probe again only for the first few rounds: a service may
    // accept connections before it has loaded its plug-ins.
    if (!isWarming && round >= PATIENT_ROUNDS) break;
  }
  throw new Failure(
    "not-ready",
    "found only server errors at /health and other usual paths, expected a request that shows when the service is ready: write `ready: GET /path` below `start`, or give --ready",
    { refusal: { status: 500, shown: "" } },
  );
}

/** Whether the response shows a rate limit with few requests left. Further probes would leave too few for the test. */
function showsLimit(outcome: Outcome): boolean {
  if (outcome.kind !== "responded") return false;
  const remaining = outcome.headers["ratelimit-remaining"] ?? outcome.headers["x-ratelimit-remaining"];
  return outcome.status === 429 || Number(remaining) < READY_REQUESTS_MAX;
}
