/** Finds a request that shows when a replica is ready. */
import { Failure } from "../../core/fail.ts";
import { sendCounted, type Traffic } from "../client.ts";

const PATHS = [
  "/health",
  "/healthz",
  "/ready",
  "/readyz",
  "/actuator/health",
  "/up",
  "/status",
  "/ping",
  "/api/health",
  "/",
  "/openapi.json",
];
export const READY_REQUESTS_MAX = PATHS.length + 1;

/** `path`: that of an operation. Express answers OPTIONS for every route. */
export async function readyRequest(traffic: Traffic, path: string): Promise<string> {
  const requests = [
    ...PATHS.map((one) => ({ method: "GET", path: one })),
    { method: "OPTIONS", path: path.replaceAll(/\$\{[^}]*\}/g, "1") },
  ];
  for (const request of requests) {
    const outcome = await sendCounted(traffic, { ...request, headers: {}, body: "" });
    if (outcome.kind === "responded" && outcome.status >= 200 && outcome.status < 300)
      return `${request.method} ${request.path}`;
  }
  throw new Failure(
    "not-ready",
    `found no 2xx at ${PATHS.join(", ")}, expected a request that shows when the service is ready: name it with --ready 'GET /path'`,
  );
}
