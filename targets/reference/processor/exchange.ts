/**
 * One request to the processor, over a new connection. A reused one may be dead, and then it would be unknown whether
 * the request arrived.
 */
import { once } from "node:events";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import type { Processor } from "../idempotency/processor.ts";

export interface Sent {
  readonly method: "GET" | "POST";
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface Answered {
  readonly status: number;
  /** Null if the body is not a JSON object. */
  readonly body: Readonly<Record<string, unknown>> | null;
}

/** There was no response, or only a part of one. */
export class Unanswered extends Error {
  /** False: there was no connection, so nothing was sent. */
  readonly mayHaveArrived: boolean;

  constructor(mayHaveArrived: boolean, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
    this.mayHaveArrived = mayHaveArrived;
  }
}

/** Throws `Unanswered`. */
export async function exchange({ url, timeoutMs }: Processor, { path, body, ...sent }: Sent): Promise<Answered> {
  const request = httpRequest(`${url.replace(/\/$/, "")}${path}`, {
    ...sent,
    agent: false,
    signal: AbortSignal.timeout(timeoutMs),
  });
  let isConnected = false;
  request.once("socket", (socket) => socket.once("connect", () => (isConnected = true)));
  // Without a listener, an error after the first byte of the response would end the process. `text` reports it, too.
  request.on("error", () => undefined);
  try {
    request.end(body);
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return { status: response.statusCode ?? 0, body: objectOf(await text(response)) };
  } catch (error) {
    throw new Unanswered(isConnected, error);
  }
}

function objectOf(source: string): Record<string, unknown> | null {
  try {
    const value: unknown = JSON.parse(source);
    return typeof value === "object" && value !== null ? { ...value } : null;
  } catch {
    return null;
  }
}
