/** Finds a request that shows when a replica is ready. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { sendCounted, type Traffic } from "../traffic.ts";

const PATHS = [
  ...[
    "/health",
    "/healthz",
    "/ready",
    "/readyz",
    "/healthcheck",
    "/_health",
    "/_healthcheck",
    "/actuator/health",
    "/up",
  ],
  ...["/status", "/ping", "/api/health", "/", "/version", "/robots.txt", "/openapi.json"],
  ...["/health/", "/admin/login/"],
];
const HINTS_MAX = 4;
/** The wait before each round. A service may respond with 503 while it warms up. */
const WAITS_MS = [0, 1_000, 4_000, 10_000, 30_000];
export const READY_REQUESTS_MAX = WAITS_MS.length * (HINTS_MAX + PATHS.length + 7);

interface Ready {
  readonly ready: string;
  readonly readyStatus?: number;
}

/** `path`: that of an operation. Express responds to OPTIONS for every route. `hints`: paths from a document. */
export async function readyRequest(traffic: Traffic, path: string, hints: readonly string[] = []): Promise<Ready> {
  const bases = [/^\/[\w-]+(?=\/)/, /^.*?\/v\d+(?=\/)/].flatMap((base) => base.exec(path) ?? []);
  const own = [...bases, path.replace(/\/?([?{$].*)?$/, "")].filter(Boolean);
  const paths = new Set([...hints.slice(0, HINTS_MAX), ...PATHS, ...own.map((base) => `${base}/health`), ...own]);
  const requests = [
    ...[...paths].map((one) => ({ method: "GET", path: one })),
    { method: "OPTIONS", path: path.replace(/\?.*/, "").replaceAll(/\$?\{[^}]*\}/g, "1") },
  ];
  let atRoot = 503;
  for (const ms of WAITS_MS) {
    await sleep(ms, undefined, { signal: traffic.signal });
    let isWarming = false;
    for (const request of requests) {
      const outcome = await sendCounted(traffic, { ...request, headers: {}, body: "" });
      const status = outcome.kind === "responded" ? outcome.status : 503;
      if (status >= 200 && status < 300) return { ready: `${request.method} ${request.path}` };
      if (request.path === "/") atRoot = status;
      isWarming ||= status === 503;
    }
    if (isWarming) continue;
    if (atRoot < 500) return { ready: "GET /", readyStatus: atRoot };
    break;
  }
  throw new Failure(
    "not-ready",
    "found no 2xx at /health and other usual paths, expected a request that shows when the service is ready: write `ready: GET /path` below `start`, or give --ready",
  );
}
