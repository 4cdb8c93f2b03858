/** Sends a caller's supporting requests: its login and its `setup`. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import { fieldIn } from "../../../core/field.ts";
import { parseJson, pointerTo } from "../../../core/json.ts";
import { lossInWords, sendOnce } from "../../../http/burst/send-once.ts";
import { retryAfterMs } from "../../../model/run/retry-policy.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { excerpt, type HttpRequest, type Outcome, type Responded } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";

/** How often to try a request. A service may fail briefly after its start, or after its connections were cut. */
const TRIES = 4;
/** How many times a request waits for a rate limit and is sent again. */
const THROTTLED_TRIES = 30;
const REDIRECT_FIX = ". It redirects: `follow: true` follows a redirect to the service itself";

export interface AskOptions {
  readonly url: URL | undefined;
  readonly secrets: readonly string[];
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** The maximum number of tries for a failing request. */
  readonly tries?: number;
  /** Called before each wait after a 429. Throw from it to stop the retries. */
  readonly onThrottled?: (response: Responded) => void;
  /** Decides whether a response is a success. Default: any 2xx. */
  readonly accepts?: (response: Responded) => boolean;
}

/** The failure of a request that may succeed if it is retried later. */
export class TemporaryFailure extends Failure {}

/** Prefixes the failure of a login or a setup step with `sentence`. Returns any other error unchanged. */
export function setupFailure(cause: unknown, sentence: string): unknown {
  if (!(cause instanceof Failure) || cause.code !== "not-ready") return cause;
  const Kind = cause instanceof TemporaryFailure ? TemporaryFailure : Failure;
  return new Kind(cause.code, `${sentence}. ${cause.message}`, { cause, service: cause.service, isOfSetup: true });
}

/**
 * Sends a request, with retries, and resolves to a successful response. Otherwise throws a `not-ready` failure whose
 * message begins with `place`, the request's location in the target file.
 */
export async function ask(
  place: string,
  request: HttpRequest,
  options: AskOptions,
  send = sendOnce,
): Promise<Responded> {
  const { url, timeoutMs, signal, secrets, accepts = isOk } = options;
  if (url === undefined) throw new Error("the service has no URL");
  for (let tries = 1; ; tries += 1) {
    const outcome = await send(url, request, { timeoutMs, signal });
    const isResponse = outcome.kind === "responded";
    if (isResponse && accepts(outcome)) return outcome;
    const triesMax = isResponse && outcome.status === 429 ? THROTTLED_TRIES : (options.tries ?? TRIES);
    if (tries >= triesMax || (outcome.kind === "indeterminate" && outcome.reason === "timeout")) {
      const got = isResponse
        ? `${outcome.status} ${excerpt(redacted(outcome.body.text, secrets))}`
        : lossInWords(outcome, timeoutMs);
      const fix = isResponse && accepts === isDone && outcome.headers["location"] ? REDIRECT_FIX : "";
      throw new (isTemporary(outcome) ? TemporaryFailure : Failure)(
        "not-ready",
        `${place}: ${request.method} ${redacted(request.path, secrets)} got ${got}, expected a 2xx${isResponse && outcome.status < 300 ? " without an error" : fix}`,
        { service: { at: "request" }, refusal: { status: isResponse ? outcome.status : 0, shown: got, of: "setup" } },
      );
    }
    if (isResponse && outcome.status === 429) options.onThrottled?.(outcome);
    await sleep(retryAfterMs(outcome), undefined, { signal });
  }
}

function isOk(response: Responded): boolean {
  const status = meantStatus(response);
  return status >= 200 && status < 300;
}

/**
 * True for a 2xx, and for a 302 or 303, with which a form reports success. Other redirects ask the client to resend the
 * request elsewhere.
 */
export function isDone(response: Responded): boolean {
  return isOk(response) || response.status === 302 || response.status === 303;
}

function isTemporary(outcome: Outcome): boolean {
  return outcome.kind !== "responded" || outcome.status >= 500 || outcome.status === 409;
}

/** Reads a field of a response. The error shows only field names, because any value could be the token. */
export function responseValue(response: string, field: string, place: string): string | number {
  const value = fieldIn(response, field);
  if (typeof value === "string" || typeof value === "number") return value;
  const document = parseJson(response);
  const fields = Object.keys(document ?? {}).map(pointerTo);
  const advice =
    typeof document === "object"
      ? `the response has ${excerpt(fields.join(", ")) || "no fields"}`
      : "the response is not JSON, so name a pattern that matches it, such as <id>(.*?)</id>";
  const found = value === undefined ? "nothing" : "another kind of value";
  throw new Failure(
    "not-ready",
    `${place}: found ${found} at ${field} in the response, expected text or a number; ${advice}`,
  );
}
