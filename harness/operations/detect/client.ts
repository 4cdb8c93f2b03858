/**
 * Sends the requests that probe a service. They are built like the requests of a run, so that both get the same
 * responses.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure, type Refusal } from "../../core/fail.ts";
import { burst } from "../../http/burst/burst.ts";
import { lossInWords } from "../../http/burst/send-once.ts";
import { shownResponse } from "../../http/shown-response.ts";
import { sendTimed, TIMEOUT_MS, type Traffic, timeoutOf } from "../../http/traffic.ts";
import { retryAfterMs } from "../../model/run/retry-policy.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { meaningOf } from "../../model/target/meaning.ts";
import type { Outcome, Responded } from "../../model/target/operation.ts";
import { redactedOutcome, secretsOf } from "../../model/target/secrets.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";
import type { BuiltAttempt } from "../../service/sending/built-attempt.ts";
import { AttemptBuilder } from "../run/sending/attempt-builder.ts";
import type { CallerSessions } from "../run/sending/caller-sessions.ts";
import { SentNames } from "../run/sending/sent-names.ts";
import { SharedSessions } from "./shared-sessions.ts";

/** The maximum number of tries for a new operation that keeps getting server errors. */
const ERROR_TRIES = 3;
/** The most retries after a 429 or an expired token, counted over all clients. */
const REPEATS_MAX = 20;
/** The most retries after a server error, counted over all clients. */
const ERROR_REPEATS_MAX = 100;

export interface Exchange {
  /** Send another request with this `operation` to make a retry. */
  readonly operation: string;
  readonly key: string;
  readonly reference: string;
  readonly path: string;
  /** The response, without secrets. Status 0 means that there was no response. */
  readonly answer: Responded;
  readonly isSuccess: boolean;
  /** True for a 4xx that rejects the request itself. Excludes 401, 408, and 429. */
  readonly isRefusal: boolean;
  /** A 5xx, or no response. */
  readonly isError: boolean;
  /** The response in one short line. */
  readonly shown: string;
}

export class Client {
  readonly traffic: Traffic;
  readonly target: Target;
  readonly operation: TargetOperation;
  readonly #defaults: Pick<AttemptPlan, "endpoint" | "caller">;
  readonly #sessions: CallerSessions;
  readonly #secrets: readonly string[];
  readonly #builder: AttemptBuilder;

  private constructor(traffic: Traffic, target: Target, endpoint: string, sessions: CallerSessions) {
    const operation = target.file.operations[endpoint];
    if (operation === undefined) throw new Error(`the target has no operation ${endpoint}`);
    this.traffic = traffic;
    this.target = target;
    this.operation = operation;
    this.#defaults = { endpoint, caller: Object.keys(target.file.callers)[0] ?? "" };
    this.#sessions = sessions;
    this.#secrets = secretsOf(target.file);
    const stage = {
      runId: traffic.runId,
      target,
      secrets: this.#secrets,
      keys: new SentNames(),
      sessions,
      running: traffic,
    };
    this.#builder = new AttemptBuilder(stage, "look");
  }

  /** Opens a client for the target's first operation. The callers log in and run their `setup`. */
  static async open(traffic: Traffic, target: Target): Promise<Client> {
    const { urls, signal } = traffic;
    const sessions = new SharedSessions(traffic.madeByCallers, {
      target,
      url: urls[0],
      secrets: secretsOf(target.file),
      timeoutMs: TIMEOUT_MS.most,
      signal,
      onThrottled: (response) => traffic.limit.allowWait(response),
    });
    await sessions.open();
    return new Client(traffic, target, Object.keys(target.file.operations)[0] ?? "", sessions);
  }

  /** A client for another target or operation that shares the callers' sessions. */
  for(target: Target, endpoint = this.#defaults.endpoint): Client {
    return new Client(this.traffic, target, endpoint, this.#sessions);
  }

  async #prepared(given: Partial<AttemptPlan>): Promise<AttemptPlan> {
    const plan = { operation: randomUUID(), ...this.#defaults, ...given };
    await this.#builder.prepare([plan]);
    return plan;
  }

  /** Sends a new operation with a new key, unless `given` sets them. Throws if the service cannot be reached. */
  send(given: Partial<AttemptPlan> = {}): Promise<Exchange> {
    const isNew = [given.operation, given.key ?? undefined, given.condition].every((one) => one === undefined);
    return isNew ? this.sendNew(() => given) : this.#sendPatiently(given);
  }

  /** Sends the request of an earlier operation again, with a new idempotency key. */
  sendTwin({ operation }: Pick<Exchange, "operation">, given: Partial<AttemptPlan> = {}): Promise<Exchange> {
    return this.sendNew(() => ({ ...given, operation, key: `\${uuid:${randomUUID()}}` }));
  }

  /**
   * Sends a new plan from `next` after each server error. A sporadic error is then not mistaken for the
   * usual behaviour.
   */
  async sendNew(next: () => Partial<AttemptPlan>): Promise<Exchange> {
    for (let tries = 1; ; tries += 1) {
      const exchange = await this.#sendPatiently(next());
      if (meantStatus(exchange.answer) < 500 || tries === ERROR_TRIES) return exchange;
      if (this.traffic.errorRepeats >= ERROR_REPEATS_MAX) return exchange;
      this.traffic.errorRepeats += 1;
    }
  }

  async #sendPatiently(given: Partial<AttemptPlan>): Promise<Exchange> {
    const plan = await this.#prepared(given);
    for (let tries = 1; ; tries += 1) {
      const built = this.#builder.build(plan);
      const exchange = this.#exchangeOf(plan, built, await sendTimed(this.traffic, built.request, plan.replica));
      const { status } = exchange.answer;
      const isExpired = status === 401 && tries === 1 && this.target.file.callers[plan.caller]?.login !== undefined;
      if (status !== 429 && !isExpired) return exchange;
      this.traffic.repeats += 1;
      if (this.traffic.repeats > REPEATS_MAX) {
        const advice = isExpired ? "raise the limits of this user for the test" : this.traffic.limit.advice;
        throw new Failure("not-ready", `requests got ${exchange.shown} again and again: ${advice}`, {
          refusal: { status, shown: exchange.shown },
        });
      }
      if (isExpired) await this.#sessions.renew(plan.caller);
      else this.traffic.limit.allowWait(exchange.answer);
      await sleep(retryAfterMs(exchange.answer), undefined, { signal: this.traffic.signal });
    }
  }

  /** Sends identical requests of a new operation concurrently. */
  async sendTogether(copies: number, given: Partial<AttemptPlan>): Promise<readonly Exchange[]> {
    const plan = await this.#prepared(given);
    const built = this.#builder.build(plan);
    const { urls, signal } = this.traffic;
    const landed = await burst(
      Array.from({ length: copies }, (_, copy) => ({
        replica: copy % urls.length,
        request: built.request,
        abortAfterMs: null,
      })),
      {
        barrier: "last-body-byte",
        timeoutMs: timeoutOf(this.traffic),
        urls,
        http2Urls: [],
        now: () => performance.now() * 1000,
        signal,
      },
      () => undefined,
    );
    return landed.map(({ outcome }) => this.#exchangeOf(plan, built, outcome));
  }

  #exchangeOf({ operation }: AttemptPlan, { attempt }: BuiltAttempt, outcome: Outcome): Exchange {
    const answer = this.#responseOf(outcome);
    const { status, body } = answer;
    const success = status >= 200 && status < 300 ? [status] : this.operation.success;
    const rules = { success, invalidStatus: [], refused: this.operation.refused ?? [] };
    const isSuccess = meaningOf(this.target.contract, rules, answer).success;
    const meant = meantStatus(answer);
    return {
      operation,
      key: attempt.key ?? "",
      reference: attempt.reference,
      path: attempt.request.path,
      answer,
      isSuccess,
      isRefusal: !isSuccess && meant >= 400 && meant < 500 && ![401, 408, 429].includes(meant),
      isError: !isSuccess && (status === 0 || meant >= 500),
      shown: shownResponse(status, isSuccess ? "" : body.text),
    };
  }

  #responseOf(outcome: Outcome): Responded {
    const clean = redactedOutcome(outcome, this.#secrets, this.target.file.redact);
    if (clean.kind === "responded") return clean;
    return {
      kind: "responded",
      status: 0,
      headers: {},
      body: { text: lossInWords(clean, timeoutOf(this.traffic)), bytes: 0 },
    };
  }
}

export function refusalOf({ answer, shown }: Exchange, of: "first" | "repeat"): Refusal {
  return { status: answer.status, shown, of };
}
