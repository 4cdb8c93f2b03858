/**
 * Logs callers in and makes what they need first, such as an account. Each copy of a target has a database of its own, so
 * each has sessions of its own.
 */

import { randomUUID } from "node:crypto";
import { type SendOptions, sendOnce } from "../burst/send-once.ts";
import type { RunningTarget } from "../lab/running-target.ts";
import type { Login } from "../model/target/caller.ts";
import { fittedKey } from "../model/target/contract.ts";
import type { Headers, HttpRequest, Outcome } from "../model/target/operation.ts";
import type { Values } from "../model/target/payload-format.ts";
import type { Target } from "../model/target/target.ts";
import { quoted } from "./attempt-headers.ts";
import { CallerLogin } from "./caller-login.ts";
import { type AskOptions, answerValue, ask, requestOf } from "./caller-request.ts";

/** How often one request is sent again with a new token. A short-lived one may expire on its way. */
export const RENEWALS_MAX = 4;

interface SessionOptions extends AskOptions {
  readonly target: Target;
  /** For a target whose statements pass gates. */
  readonly running?: Pick<RunningTarget, "gates" | "urls">;
}

export class CallerSessions {
  readonly #options: SessionOptions;
  readonly #logins = new Map<string, CallerLogin>();
  readonly #values = new Map<string, Values>();
  /** Grows with each new token. */
  version = 0;

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  /** Throws a `Failure` that says which request failed and what it got. */
  async open(): Promise<void> {
    const { target, running } = this.#options;
    const callers = Object.entries(target.file.callers);
    if (callers.every(([, { login, setup }]) => login === undefined && setup === undefined)) return;
    // The statements of a login belong to no operation. Those of `setup` may be the key layer's, which gates must hold.
    for (const gate of running?.gates ?? []) gate.learnBackground();
    for (const [caller, { login }] of callers) if (login !== undefined) await this.#logIn(caller, login);
    for (const gate of running?.gates ?? []) gate.stopLearning();
    for (const [caller, { setup = {} }] of callers) {
      for (const [name, { request, value }] of Object.entries(setup)) {
        const place = `callers.${caller}.setup.${name}`;
        const { key, headers } = newKey(this.#options.target);
        const written = requestOf(
          request,
          { ...headers, ...this.headersOf(caller) },
          { key, ...this.valuesOf(caller) },
        );
        // A request with credentials of its own, such as those of an administrator, keeps them.
        const send = this.loginOf(caller)?.isIn(written.headers) ? this.send.bind(this, caller) : sendOnce;
        const answer = await ask(place, written, this.#options, send);
        this.#values.set(caller, { ...this.valuesOf(caller), [name]: answerValue(answer, value, `${place}.value`) });
      }
    }
  }

  async #logIn(caller: string, login: Login): Promise<void> {
    const own = new CallerLogin(caller, login, this.#options, () => {
      this.version += 1;
    });
    this.#logins.set(caller, own);
    await own.open();
    const { gates = [], urls = [] } = this.#options.running ?? {};
    // Each gate learns from its own replica.
    for (const url of urls.slice(1, gates.length)) await own.renew(url);
  }

  /** What the logins leave untested. */
  get notes(): readonly string[] {
    return [...this.#logins].flatMap(([caller, { isConstant }]) =>
      isConstant
        ? `further logins of ${caller} gave no other token, so they do not show whether keys belong to the token: name a second credential in \`callers.${caller}.also\``
        : [],
    );
  }

  async renew(caller: string): Promise<void> {
    await this.loginOf(caller)?.renew();
  }

  loginOf(caller: string): CallerLogin | undefined {
    return this.#logins.get(caller);
  }

  /** `credential`: one of `also`, by its index, or after these a new token of a caller who logs in. Null: no token. */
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

  /** What `${name}` stands for in this caller's requests. */
  valuesOf(caller: string): Values {
    return this.#values.get(caller) ?? {};
  }

  /** The request with the caller's present token. */
  withToken(caller: string, request: HttpRequest): HttpRequest {
    return { ...request, headers: { ...request.headers, ...this.loginOf(caller)?.headers } };
  }

  /** After a 401 of the replica at `url`. Resolves to whether there is a token to try. Requests share one new token. */
  async renewAfter(caller: string, refused: HttpRequest, url: URL): Promise<boolean> {
    const login = this.loginOf(caller);
    return login !== undefined && (!login.isIn(refused.headers) || login.renew(url));
  }

  /** Sends one request of the caller, and after a 401 again with a new token. */
  async send(caller: string, url: URL, request: HttpRequest, options: SendOptions): Promise<Outcome> {
    for (let renewals = 0; ; renewals += 1) {
      const sent = this.withToken(caller, request);
      const outcome = await sendOnce(url, sent, options);
      if (!refusesToken(outcome) || renewals === RENEWALS_MAX) return outcome;
      if (!(await this.renewAfter(caller, sent, url))) return outcome;
    }
  }
}

export function refusesToken(outcome: Outcome): boolean {
  return outcome.kind === "responded" && outcome.status === 401;
}

/** Many targets require a key for every write, also for those of `setup`. */
function newKey({ contract }: Target): { readonly key: string; readonly headers: Headers } {
  const { placement } = contract.key;
  const key = fittedKey(randomUUID(), contract);
  return { key, headers: "header" in placement ? { [placement.header]: placement.quoted ? quoted(key) : key } : {} };
}
