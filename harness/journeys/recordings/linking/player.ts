/**
 * Sends recorded requests with their linked values filled in. Sends only to the service that `init` started, and
 * follows no redirects.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { fieldIn } from "../../../core/field.ts";
import { parseJson, valueAt } from "../../../core/json.ts";
import type { Reply } from "../../../http/actions/offers.ts";
import { valueIn } from "../../../http/actions/offers.ts";
import { isAboutAccount, isLogin, isWrite } from "../../../http/actions/request/routes.ts";
import { lossInWords } from "../../../http/burst/send-once.ts";
import { isKeyHeader } from "../../../http/samples/key-place.ts";
import { isLoginPath } from "../../../http/samples/route-words.ts";
import { REDIRECTS, type Sample, writtenRequest } from "../../../http/samples/sample.ts";
import { requestOf } from "../../../http/setup-request.ts";
import { sendCounted, type Traffic, timeoutOf } from "../../../http/traffic.ts";
import { retryAfterMs } from "../../../model/run/retry-policy.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { Headers } from "../../../model/target/operation.ts";
import type { SetupRequest } from "../../../model/target/setup.ts";
import { withEnvironment } from "../../../target-file/environment-values.ts";
import type { Link, Linked, Step } from "./step.ts";

/** The responses that links read their values from. A step without an entry uses its response from the replay. */
export type Replies = ReadonlyMap<Step, Reply>;

/** Limits the total wait for a rate limit. */
const WAIT_MS_MAX = 20_000;
const PASSWORD_INPUT = /<input\b[^>]*\btype=["']?password/i;

export class Player {
  readonly traffic: Traffic;
  readonly #headers: Headers;
  #waitedMs = 0;

  /** `headers` are the caller's headers that the user gave. */
  constructor(traffic: Traffic, headers: Headers) {
    this.traffic = traffic;
    this.#headers = headers;
  }

  /** Returns status 0 if there was no response. */
  async send(
    { request, links }: Omit<Linked, "recorded">,
    replies: Replies = new Map(),
    operation = this.marker(),
  ): Promise<Reply> {
    const key = randomUUID();
    const values = Object.fromEntries(links.map((link) => [link.name, linkedValue(link, replies)]));
    const written = withEnvironment(writtenRequest(request), process.env).value as SetupRequest;
    // Adds a key to a write that has none, as a run does for each setup step.
    const hasKey = request.method === "GET" || Object.keys(request.headers).some(isKeyHeader);
    const others = { ...(!hasKey && { "idempotency-key": key }), ...this.#headers };
    const outcome = await sendCounted(this.traffic, requestOf(written, others, { key, operation, ...values }));
    if (outcome.kind !== "responded")
      return { status: 0, headers: {}, body: lossInWords(outcome, timeoutOf(this.traffic)) };
    const waitMs = Math.max(retryAfterMs(outcome), 500);
    if (outcome.status !== 429 || this.#waitedMs + waitMs > WAIT_MS_MAX)
      return { status: outcome.status, headers: outcome.headers, body: outcome.body.text };
    this.traffic.limit.notice();
    this.#waitedMs += waitMs;
    await sleep(waitMs, undefined, { signal: this.traffic.signal });
    return this.send({ request, links }, replies, operation);
  }

  /** Generates a value with the same form as `${operation}` in a run. */
  marker(): string {
    return `${this.traffic.runId}-${randomUUID().replaceAll("-", "").slice(0, 16)}`;
  }
}

/**
 * Whether the request succeeded. A form redirects on success, but also to the login page. It can refuse with 200 by
 * showing itself again, and GraphQL refuses with 200 too. `before` is an earlier successful response to the request.
 */
export function hasWorked(request: Sample, { status, headers, body }: Reply, before?: Reply): boolean {
  const isSignUp = isAboutAccount(request) && !isLogin(request);
  if (REDIRECTS.includes(status)) return isSignUp || !isLoginPath(headers["location"] ?? "");
  const hasRedirected = isWrite(request) && REDIRECTS.includes(before?.status ?? 0);
  if (hasRedirected ? /^\s*</.test(body) : isLogin(request) && PASSWORD_INPUT.test(body)) return false;
  const meant = meantStatus({ status, body: { text: body } });
  return meant >= 200 && meant < 300 && valueAt(parseJson(body), "/errors/0/message") === undefined;
}

export function refusesCaller(reply: Reply): boolean {
  return [401, 403, 419].includes(reply.status) || isLoginPath(reply.headers["location"] ?? "");
}

function linkedValue({ step, source }: Link, replies: Replies): string | number {
  const reply = replies.get(step) ?? step.reply;
  const field = source.header === undefined ? fieldIn(reply.body, source.value ?? "") : undefined;
  return typeof field === "number" ? field : (valueIn(reply, source) ?? "");
}
