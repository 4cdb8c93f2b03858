/** Logs one user in to one environment, and renews the user's token. */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import { filledIn } from "../../../core/placeholder.ts";
import { cookieHeaderOf, cookiesIn } from "../../../http/cookies.ts";
import { requestOf } from "../../../http/setup-request.ts";
import { BEARER_HEADER, type Login } from "../../../model/target/caller.ts";
import { excerpt, type Headers, type Responded } from "../../../model/target/operation.ts";
import { keepToken, SECRET_COOKIE_MIN } from "../../../model/target/secrets.ts";
import { asLogin } from "../../../model/target/tokens.ts";
import { type AskOptions, ask, responseValue } from "./caller-request.ts";

/** A token is renewed after this share of its lifetime, so that requests in flight can finish before it expires. */
const RENEW_AFTER = 0.5;
const RENEW_MS_MIN = 100;
/** The largest delay that `setTimeout` accepts. */
const RENEW_MS_MAX = 2 ** 31 - 1;
/**
 * How often to log in for a different token. Signed tokens often hold a time in whole seconds, so they change only once
 * a second.
 */
const CHANGE_TRIES = 6;
const BETWEEN_TRIES_MS = 250;

export class CallerLogin {
  readonly #place: string;
  readonly #login: Login;
  readonly #options: AskOptions;
  readonly #onToken: () => void;
  /** The running renewals, by replica. A login at a paused replica must not block logins at the others. */
  readonly #renewals = new Map<string | undefined, Promise<boolean>>();
  #timer: NodeJS.Timeout | undefined;
  /** The header with the current token. */
  headers: Headers = {};
  /** True if the target returns the same token at every login. */
  isConstant = false;

  constructor(caller: string, login: Login, options: AskOptions, onToken: () => void) {
    this.#place = `callers.${caller}.login`;
    this.#login = login;
    this.#options = options;
    this.#onToken = onToken;
  }

  /** Logs in for the first time. If that fails, throws a `Failure` that shows the response. */
  async open(): Promise<void> {
    await asLogin(() => this.#logIn(this.#options.url));
    this.isConstant = !(await this.change());
  }

  /** Whether `headers` contain the current token. */
  isIn(headers: Headers): boolean {
    return Object.entries(this.headers).every(([name, value]) => headers[name] === value);
  }

  /**
   * Logs in again, and resolves to true on success. An injected fault may make the login fail; the history then shows a
   * 401.
   */
  renew(url = this.#options.url): Promise<boolean> {
    const renewal =
      this.#renewals.get(url?.href) ??
      asLogin(() => this.#logIn(url))
        .then(
          () => true,
          () => false,
        )
        .finally(() => this.#renewals.delete(url?.href));
    this.#renewals.set(url?.href, renewal);
    return renewal;
  }

  /** Logs in repeatedly until the token changes. Resolves to false if it stays the same. */
  async change(): Promise<boolean> {
    const before = this.headers;
    for (let tries = 1; !this.isConstant && tries <= CHANGE_TRIES; tries += 1) {
      await this.renew();
      if (!this.isIn(before)) return true;
      await sleep(BETWEEN_TRIES_MS, undefined, { signal: this.#options.signal });
    }
    return false;
  }

  #send(replica: URL | undefined): Promise<Responded> {
    const { request, cookie } = this.#login;
    const other = request.url === undefined ? null : new URL(request.url);
    const path = other === null ? (request.path ?? "/") : other.pathname + other.search;
    const options = {
      ...this.#options,
      url: other === null ? replica : new URL("/", other),
      // Accept a redirect for a cookie login, because a login form redirects on success.
      ...(cookie !== undefined && { accepts: ({ status }: Responded) => status >= 200 && status < 400 }),
    };
    return ask(this.#place, requestOf({ ...request, path }, {}, {}), options);
  }

  async #logIn(url: URL | undefined): Promise<void> {
    const { token: field, cookie, expires, header } = this.#login;
    const response = await this.#send(url);
    const answer = response.body.text;
    const set = cookiesIn(cookie === undefined ? {} : response.headers);
    const cookies = new Map([...set].filter(([, value]) => value !== ""));
    const token =
      cookie === undefined ? String(responseValue(answer, field, `${this.#place}.token`)) : cookies.get(cookie);
    if (token === undefined) {
      const found = cookies.size === 0 ? "no cookie" : `the cookies ${excerpt([...cookies.keys()].join(", "))}`;
      throw new Failure(
        "not-ready",
        `${this.#place}.cookie: the login got ${response.status} with ${found}, expected ${cookie}: check the name and the credentials`,
      );
    }
    keepToken(token, answer);
    for (const value of cookies.values()) if (value.length >= SECRET_COOKIE_MIN) keepToken(value);
    if (!/^[ -~]+$/.test(token)) {
      throw new Failure(
        "not-ready",
        `${this.#place}.token: found text at ${field} that is not valid in a header, expected one line of ASCII`,
      );
    }
    const [name = "", ...value] = header.split(":");
    const own = { [name.toLowerCase()]: filledIn(value.join(":").trim(), { token }) };
    this.headers =
      cookie === undefined ? own : { cookie: cookieHeaderOf(cookies), ...(header !== BEARER_HEADER && own) };
    this.#onToken();
    const seconds =
      expires === undefined ? Number.NaN : Number(responseValue(answer, expires, `${this.#place}.expires`));
    if (!(seconds > 0)) return;
    clearTimeout(this.#timer);
    const ms = Math.min(RENEW_MS_MAX, Math.max(RENEW_MS_MIN, seconds * 1000 * RENEW_AFTER));
    this.#timer = setTimeout(() => this.renew(url), ms).unref();
  }
}
