/** Sends one request that belongs to no scenario: to see whether a target is ready, or to read its ground truth. */
import type { HttpRequest, Outcome } from "../model/target/operation.ts";
import { type Exchange, openExchange } from "./exchange.ts";

export interface SendOptions {
  /** The time limit from the release to the end of the response. */
  readonly timeoutMs: number;
  /** Keeps the whole response up to this limit. Default: what the history records. */
  readonly bytesMax?: number;
  readonly signal: AbortSignal;
}

/** Rejects only when the signal is aborted, and then immediately. */
export async function sendOnce(base: URL, request: HttpRequest, options: SendOptions): Promise<Outcome> {
  const { signal, timeoutMs, bytesMax } = options;
  signal.throwIfAborted();
  const limits = { timeoutMs, ...(bytesMax === undefined ? {} : { bytesMax }) };
  return outcomeOf(openExchange(base, request, { barrier: "none", ...limits }), signal);
}

/** Releases the exchange. Rejects only when the signal is aborted, and then immediately. */
export async function outcomeOf(exchange: Exchange, signal: AbortSignal): Promise<Outcome> {
  signal.addEventListener("abort", exchange.abort, { once: true });
  try {
    await exchange.atBarrier;
    exchange.release();
    const outcome = await exchange.outcome;
    signal.throwIfAborted();
    return outcome;
  } finally {
    signal.removeEventListener("abort", exchange.abort);
  }
}

/** Why there was no response, to complete a sentence such as "GET /health got …". */
export function lossInWords(outcome: Exclude<Outcome, { kind: "responded" }>, timeoutMs: number): string {
  if (outcome.kind === "refused") return `no connection (${outcome.reason})`;
  switch (outcome.reason) {
    case "timeout":
      return `no response within ${timeoutMs} ms`;
    case "reset":
      return "a connection that was reset before the response";
    case "closed":
      return "a connection that was closed before the response";
    case "truncated":
      return "a response that was cut off";
    case "malformed":
      return `something that is not an HTTP response${outcome.detail === undefined ? "" : ` (${outcome.detail})`}`;
    case "oversized":
      return "a response too large to read completely";
    case "aborted":
    case "killed":
    case "open":
      return "no response";
  }
}
