/**
 * Handles the service's rate limit. It tells the user at the first 429, and limits the total wait of all requests and
 * setups.
 */
import { Failure } from "../core/fail.ts";
import { retryAfterMs } from "../model/run/retry-policy.ts";
import type { Responded } from "../model/target/operation.ts";

/** Long enough for a one-minute limit to reset once. */
const WAIT_MS_MAX = 65_000;
/** A limit this high needs no warning, because a run stays below it. */
const HIGH_LIMIT = 10_000;

export class RateLimit {
  readonly advice: string;
  #tell: ((line: string) => void) | undefined;
  #waitedMs = 0;
  #isAnnounced = false;

  /** `variables` are the service's environment variables that may raise its limit. */
  constructor(tell?: (line: string) => void, variables: readonly string[] = []) {
    this.#tell = tell;
    const how = variables.length === 0 ? "" : `, probably with ${variables.join(" or ")}`;
    this.advice = `a run sends hundreds of requests, so raise the rate limit of the service for the test${how}`;
  }

  get isSpent(): boolean {
    return this.#waitedMs > WAIT_MS_MAX;
  }

  /**
   * Warns about a limit that the headers announce. The few requests of `init` may stay below a limit that a run
   * exceeds.
   */
  read(headers: Responded["headers"]): void {
    const limit = Number.parseInt(headers["x-ratelimit-limit"] ?? headers["ratelimit-limit"] ?? "", 10);
    if (this.#isAnnounced || !(limit > 0 && limit < HIGH_LIMIT)) return;
    this.#isAnnounced = true;
    this.#tell?.(`the service announces a limit of ${limit} requests: ${this.advice}`);
  }

  notice(): void {
    this.#tell?.(`the service responds with 429, so init waits for at most ${WAIT_MS_MAX / 1000} s: ${this.advice}`);
    this.#tell = undefined;
  }

  /** Call this before each wait after a 429. Throws if the total wait would exceed `WAIT_MS_MAX`. */
  allowWait(response: Responded): void {
    this.notice();
    this.#waitedMs += retryAfterMs(response);
    if (this.isSpent)
      throw new Failure("not-ready", `requests got 429 again and again: ${this.advice}`, {
        refusal: { status: 429, shown: "429" },
      });
  }
}
