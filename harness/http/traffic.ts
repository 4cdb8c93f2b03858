/** Adapts the timeout of the requests that one Idemproof command sends to a service. */

import { Failure } from "../core/fail.ts";
import { newRunId } from "../model/run/run-id.ts";
import type { HttpRequest, Outcome } from "../model/target/operation.ts";
import type { Values } from "../model/target/payload-format.ts";
import { lossInWords, sendOnce } from "./burst/send-once.ts";
import { RateLimit } from "./rate-limit.ts";

/**
 * The first request gets the longest timeout, because the application may still be loading. Later ones get a multiple
 * of the slowest response time.
 */
export const TIMEOUT_MS = { least: 10_000, most: 60_000, timesSlowest: 20 };
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;

/** The state that all HTTP clients of one Idemproof command share. */
export interface Traffic {
  urls: readonly URL[];
  readonly signal: AbortSignal;
  readonly runId: string;
  readonly limit: RateLimit;
  repeats: number;
  errorRepeats: number;
  /** 0 until the first write request has succeeded. */
  slowestMs: number;
  /** The values from the callers' setup steps that have already run. */
  readonly madeByCallers: Map<string, Values>;
}

export function trafficTo(urls: readonly URL[], signal: AbortSignal, limit = new RateLimit()): Traffic {
  const counts = { repeats: 0, errorRepeats: 0, slowestMs: 0 };
  return { urls, signal, limit, runId: newRunId(), ...counts, madeByCallers: new Map() };
}

export function timeoutOf({ slowestMs }: Traffic): number {
  const { least, most, timesSlowest } = TIMEOUT_MS;
  return slowestMs === 0 ? most : Math.min(most, Math.max(least, Math.round(timesSlowest * slowestMs)));
}

/** Sends a request, and notes its time and its rate limit. Throws if nothing listens at the URL. */
export async function sendTimed(traffic: Traffic, request: HttpRequest, replica = 0): Promise<Outcome> {
  const url = traffic.urls[replica];
  if (url === undefined) throw new Error("there is no URL");
  const [from, timeoutMs] = [performance.now(), timeoutOf(traffic)];
  const outcome = await sendOnce(url, request, { timeoutMs, bytesMax: RESPONSE_BYTES_MAX, signal: traffic.signal });
  if (outcome.kind === "responded") traffic.limit.read(outcome.headers);
  // Counts only writes, because a health check says nothing about how long a write takes.
  if (outcome.kind === "responded" && outcome.status < 300 && !/^(GET|OPTIONS)$/.test(request.method))
    traffic.slowestMs = Math.max(traffic.slowestMs, performance.now() - from);
  if (outcome.kind !== "refused") return outcome;
  throw new Failure(
    "target-lost",
    `found ${lossInWords(outcome, timeoutMs)} at ${url.origin}, expected the service to run there`,
  );
}
