/**
 * Logs callers in and creates what they need first, such as an account. Each environment has its own database, so each
 * has its own sessions.
 */

import { type SendOptions, sendOnce } from "../../../http/burst/send-once.ts";
import type { Cookies } from "../../../http/cookies.ts";
import type { Login } from "../../../model/target/caller.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { Headers, HttpRequest, Outcome } from "../../../model/target/operation.ts";
import type { Values } from "../../../model/target/payload-format.ts";
import type { Setup } from "../../../model/target/setup.ts";
import type { Target } from "../../../model/target/target.ts";
import { webhooksOf } from "../../../model/target/target-dependencies.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import { meterOf } from "../remote/meter.ts";
import { CallerLogin } from "./caller-login.ts";
import { type AskOptions, setupFailure } from "./caller-request.ts";
import type { Follower } from "./follower.ts";
import { OperationSetups } from "./operation-setups.ts";
import { SetupEvents } from "./setup-events.ts";
import { runSteps, type SetupCall } from "./setup-steps.ts";

/** How often a request is resent with a new token. A short-lived token may expire while the request is in flight. */
export const RENEWALS_MAX = 4;

interface SessionOptions extends AskOptions {
  readonly target: Target;
  /** Set if the target's statements pass through store proxies. */
  readonly running?: Pick<RunningTarget, "storeProxies" | "urls" | "dependencies" | "commands">;
}

export class CallerSessions {
  readonly #options: SessionOptions;
  readonly #logins = new Map<string, CallerLogin>();
  readonly #values = new Map<string, Values>();
  readonly #cookies = new Map<string, Cookies>();
  /** A counter that increases with each new token, so that cached headers can be rebuilt. */
  version = 0;
  readonly setups: OperationSetups;
  /** Undefined if no dependency sends webhooks. */
  readonly events: SetupEvents | undefined;
  /** Replaces `events` in a load. */
  follower: Follower | undefined;

  constructor(options: SessionOptions) {
    this.#options = options;
    const { target, signal, running, url } = options;
    const { log, thread } = running?.dependencies ?? {};
    this.events = log && !thread && webhooksOf(target.file).length > 0 ? new SetupEvents(log.news) : undefined;
    this.setups = new OperationSetups({
      target,
      signal,
      urls: running?.urls ?? [url],
      setUp: this.setUp.bind(this),
      owners: running?.dependencies?.log.owners,
    });
  }

  /**
   * Runs the login and the `setup` of each caller. On error, throws a `Failure` that shows the failed request and its
   * response.
   */
  async open(): Promise<void> {
    const { target, running } = this.#options;
    const callers = Object.entries(target.file.callers);
    if (callers.every(([, { login, setup }]) => login === undefined && setup === undefined)) return;
    // Treat login statements as background. Those of `setup` are not, because they may match the idempotency statements
    // that proxies must hold.
    for (const proxy of running?.storeProxies ?? []) proxy.learnBackground();
    for (const [caller, { login }] of callers) {
      if (login === undefined) continue;
      await this.#logIn(caller, login).catch((error: unknown) => {
        throw setupFailure(error, "cannot log in");
      });
    }
    for (const proxy of running?.storeProxies ?? []) proxy.stopLearning();
    for (const [caller, { setup = {} }] of callers) {
      const values = await this.setUp(caller, setup, { place: `callers.${caller}.setup` }).catch((error: unknown) => {
        throw setupFailure(error, "cannot create the data of a user");
      });
      this.#values.set(caller, values);
    }
  }

  /** Sends the setup requests as this caller. Resolves to the values extracted from their responses. */
  setUp(caller: string, steps: Setup, how: SetupCall, given: Values = {}): Promise<Values> {
    const { events, follower } = this;
    const jar = new Map<string, string>();
    const reference = given["operation"]?.toString();
    const names = this.#options.running?.dependencies?.log.owners.names;
    // Link the payment's ids to the operation, because a later call, such as a refund, may contain only those ids.
    const onPaid = (ids: string): void => void (reference && names?.noteIds({ reference, key: null }, ids));
    // Keep the cookies only if a return page after a payment may need them.
    if ((events ?? follower) !== undefined && reference !== undefined) this.#cookies.set(reference, jar);
    return runSteps(steps, {
      ...this.#options,
      ...how,
      commands: this.#options.running?.commands,
      given: { ...this.valuesOf(caller), ...given },
      callerHeaders: () => this.headersOf(caller),
      senderFor: (headers) =>
        this.loginOf(caller)?.isIn(headers)
          ? this.send.bind(this, caller)
          : (meterOf(this.#options.target)?.read ?? null),
      andThen: (send, cookies) => {
        if (follower !== undefined) return follower.afterStep(send, { marker: reference ?? null, caller, cookies });
        if (events === undefined || how.place.startsWith("related")) return send;
        return events.after(send, () => ({ cookies, callerHeaders: this.headersOf(caller) }), onPaid);
      },
      jar,
    });
  }

  /** The cookies set during the setup of the operation with this marker. */
  cookiesOf(marker: string): Cookies {
    return this.#cookies.get(marker) ?? new Map();
  }

  async #logIn(caller: string, login: Login): Promise<void> {
    const own = new CallerLogin(caller, login, this.#options, () => {
      this.version += 1;
    });
    this.#logins.set(caller, own);
    await own.open();
    const { storeProxies = [], urls = [] } = this.#options.running ?? {};
    // Log in at every replica, because each store proxy learns only from its own replica.
    for (const url of urls.slice(1, storeProxies.length)) await own.renew(url);
  }

  /** Report notes about callers whose token never changes, so that a retry with a new token cannot be tested. */
  get notes(): readonly string[] {
    return [...this.#logins].flatMap(([caller, { isConstant }]) =>
      isConstant
        ? `further logins of ${caller} returned the same token, so the run cannot tell whether keys belong to the token: name a second credential in \`callers.${caller}.also\``
        : [],
    );
  }

  async renew(caller: string): Promise<void> {
    await this.loginOf(caller)?.renew();
  }

  loginOf(caller: string): CallerLogin | undefined {
    return this.#logins.get(caller);
  }

  /**
   * Which login token a request carries, or null. `credential` is an index into `also`. The index after the last means
   * a new token.
   */
  tokenFor(caller: string, credential?: number): "present" | "new" | null {
    if (!this.#logins.has(caller)) return null;
    if (credential === undefined) return "present";
    return credential === (this.#options.target.file.callers[caller]?.also?.length ?? 0) ? "new" : null;
  }

  /** The headers that identify the caller. */
  headersOf(caller: string, credential?: number): Headers {
    const { headers = {}, also = [] } = this.#options.target.file.callers[caller] ?? {};
    if (credential === undefined || this.tokenFor(caller, credential) !== null) {
      return { ...headers, ...this.loginOf(caller)?.headers };
    }
    const own = also[credential]?.headers;
    if (own === undefined) {
      throw new Error(`the plan names a credential that ${caller} does not have in the target file`);
    }
    return own;
  }

  /** The values from this caller's `setup`, which fill `${name}` placeholders in the caller's requests. */
  valuesOf(caller: string): Values {
    return this.#values.get(caller) ?? {};
  }

  /** The request with the caller's current token. */
  withToken(caller: string, request: HttpRequest): HttpRequest {
    return { ...request, headers: { ...request.headers, ...this.loginOf(caller)?.headers } };
  }

  /**
   * Call this method after a 401 from the replica at `url`. Resolves to whether there is a new token to try. Concurrent
   * requests share one renewal.
   */
  async renewAfter(caller: string, refused: HttpRequest, url: URL): Promise<boolean> {
    const login = this.loginOf(caller);
    return login !== undefined && (!login.isIn(refused.headers) || login.renew(url));
  }

  /**
   * Sends one request as the caller, and retries with a new token after a 401. By default, it respects the rate limit.
   */
  async send(
    caller: string,
    url: URL,
    request: HttpRequest,
    options: SendOptions,
    once = meterOf(this.#options.target)?.read ?? sendOnce,
  ): Promise<Outcome> {
    for (let renewals = 0; ; renewals += 1) {
      const sent = this.withToken(caller, request);
      const outcome = await once(url, sent, options);
      if (!refusesToken(outcome) || renewals === RENEWALS_MAX) return outcome;
      if (!(await this.renewAfter(caller, sent, url))) return outcome;
    }
  }
}

export function refusesToken(outcome: Outcome): boolean {
  return outcome.kind === "responded" && meantStatus(outcome) === 401;
}
