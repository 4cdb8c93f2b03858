/** Sends one request outside any scenario, such as a readiness check or a query for effects. */
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { type Exchange, openExchange } from "./exchange.ts";

export interface SendOptions {
  /** The time limit from the release to the end of the response. */
  readonly timeoutMs: number;
  /**
   * The size limit up to which the whole response is kept. By default, only the part that the history records is kept.
   */
  readonly bytesMax?: number;
  readonly signal: AbortSignal;
}

/** Reports network errors as an outcome. The promise rejects only if the signal is aborted, and does so at once. */
export async function sendOnce(base: URL, request: HttpRequest, options: SendOptions): Promise<Outcome> {
  const { signal, timeoutMs, bytesMax } = options;
  signal.throwIfAborted();
  const limits = { timeoutMs, ...(bytesMax === undefined ? {} : { bytesMax }) };
  return outcomeOf(openExchange(base, request, { barrier: "none", ...limits }), signal);
}

/**
 * Sends the rest of an opened request and waits for its outcome. Rejects only if the signal is aborted, and does so at
 * once.
 */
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
