/**
 * Signs in again after a restart, for a service that keeps its sessions in memory. It resends the requests that issued
 * credentials, and puts the new values into later requests. All other code sees only the recorded values.
 *
 * This feature stays off until a request has failed after a restart, and a new sign-in has fixed it. A recording does
 * not show whether sessions are in memory or in a database. If they are in a database, a new sign-in does harm: its
 * cookie would not match the session rows that each trial restores.
 */

import { replyOf } from "../../../http/actions/action.ts";
import { type Offer, offersIn, valueIn } from "../../../http/actions/offers.ts";
import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import type { HttpRequest, Outcome } from "../../../model/target/operation.ts";
import { keepSecretsOfOutcome } from "../../../service/recorded-secrets.ts";
import { type Checkpoint, changedRows } from "../state/checkpoint.ts";
import type { Exchange } from "./aliases.ts";
import { renamedOutcome, renamedRequest, renaming, textOf } from "./renaming.ts";

const CREDENTIAL_HEADER = /auth|cookie|token|session|[cx]srf/i;
/** Shorter values do not count as credentials, because they may occur in a request by chance. */
const CREDENTIAL_CHARACTERS_MIN = 16;
/**
 * The maximum number of sign-ins to repeat, because each costs a request after every restart. If a route needs a
 * sign-in beyond this limit, the service keeps refusing the route's requests, and the report names that route.
 */
const SIGN_INS_MAX = 8;

interface SignIn extends Exchange {
  readonly credentials: readonly Offer[];
}

/**
 * Thrown if a restart during a trial ends the login session. The retry would be refused, so the trial proves nothing.
 */
export class SignedOut extends Error {}

export class SignIns {
  readonly #send: (request: HttpRequest) => Promise<Outcome>;
  #isOn = false;
  #recorded: readonly Exchange[] = [];
  #found: readonly SignIn[] | undefined;
  /** The sign-ins whose sessions were lost in a restart. Undefined means all of them. */
  #lost: readonly SignIn[] | undefined = [];
  /** Maps each recorded credential to its current value. */
  readonly #renewed = new Map<string, string>();

  constructor(send: (request: HttpRequest) => Promise<Outcome>) {
    this.#send = send;
  }

  /**
   * Stores a new recording, to search it for sign-ins later. The recorded sessions are valid until the next restart.
   */
  learn(recorded: readonly Exchange[]): void {
    [this.#recorded, this.#found, this.#lost] = [recorded, undefined, []];
    this.#renewed.clear();
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  noteRestart(): void {
    this.#lost = undefined;
  }

  /**
   * Whether signing in again may help a refused request.
   * That is so if sign-ins are not repeated yet, and the request uses a token from a recorded sign-in.
   */
  mayHelp(request: HttpRequest): boolean {
    return !this.#isOn && this.#all.some((one) => uses(request, one));
  }

  /**
   * Whether signing in again may help a retry after a crash. In addition to the conditions of `mayHelp`, each sign-in
   * that the request needs must be safe to repeat in the middle of a trial.
   */
  mayHelpRetry(request: HttpRequest): boolean {
    return this.mayHelp(request) && this.#all.every((one) => !uses(request, one) || fitsIntoPlay(one));
  }

  /**
   * Switches the repeating of sign-ins on, and calls `works` to test it. Switches it off again if that returns false.
   */
  async keepIf(works: () => Promise<boolean>): Promise<boolean> {
    this.#isOn = true;
    this.#isOn = await works();
    if (!this.#isOn) this.#renewed.clear();
    return this.#isOn;
  }

  /**
   * Repeats each sign-in that was recorded before this checkpoint, if a restart has ended its session. Before each
   * sign-in, it restores the stores to their recorded state at that time. Returns true if it has restored any state.
   */
  async renewUpTo({ atMs }: Checkpoint, restore: (checkpoint: Checkpoint) => Promise<unknown>): Promise<boolean> {
    const due = this.#due.filter(({ before }) => before.atMs < atMs);
    for (const one of due) {
      await restore(one.before);
      await this.#repeat(one);
    }
    return due.length > 0;
  }

  /** Repeats the sign-ins that these requests need after a restart during a play. Throws `SignedOut` if that fails. */
  async renewFor(requests: readonly HttpRequest[]): Promise<void> {
    for (const one of this.#due.filter((signIn) => requests.some((request) => uses(request, signIn))))
      if (!fitsIntoPlay(one) || !(await this.#repeat(one)))
        throw new SignedOut("a restart ended the session, and its sign-in could not be repeated");
  }

  toService(request: HttpRequest): HttpRequest {
    return this.#renewed.size === 0 ? request : renamedRequest(request, renaming([...this.#renewed]));
  }

  fromService(outcome: Outcome): Outcome {
    if (this.#renewed.size === 0) return outcome;
    return renamedOutcome(outcome, renaming([...this.#renewed].map(([recorded, now]) => [now, recorded])));
  }

  get #all(): readonly SignIn[] {
    this.#found ??= signInsAmong(this.#recorded);
    return this.#found;
  }

  get #due(): readonly SignIn[] {
    return this.#isOn ? (this.#lost ?? this.#all) : [];
  }

  async #repeat(signIn: SignIn): Promise<boolean> {
    const outcome = await this.#send(this.toService(signIn.request));
    if (outcome.kind !== "responded" || outcome.status !== signIn.response.status) return false;
    keepSecretsOfOutcome(outcome, signIn.request.path);
    for (const { value, source } of signIn.credentials) {
      const now = valueIn(replyOf(outcome), source);
      if (!now) return false;
      this.#renewed.set(value, now);
    }
    this.#lost = this.#due.filter((one) => one !== signIn);
    return true;
  }
}

/** Finds the responses whose values later requests send as credentials. */
function signInsAmong(recorded: readonly Exchange[]): readonly SignIn[] {
  const sent = recorded.map(({ request }) =>
    String(Object.entries(request.headers).filter(([name]) => CREDENTIAL_HEADER.test(name))),
  );
  const found: SignIn[] = [];
  for (const [at, one] of recorded.entries()) {
    const credentials = offersIn(replyOf(one.response)).filter(
      ({ value }) => value.length >= CREDENTIAL_CHARACTERS_MIN && sent.findIndex((text) => text.includes(value)) > at,
    );
    if (credentials.length > 0) found.push({ ...one, credentials });
    if (found.length === SIGN_INS_MAX) break;
  }
  return found;
}

function uses(request: HttpRequest, { credentials }: SignIn): boolean {
  return credentials.some(({ value }) => textOf(request).includes(value));
}

/**
 * Whether a sign-in is safe to repeat in the middle of a trial. It must change no rows. It must also have a body, such
 * as a password, because a sign-in without one may create a new guest user each time.
 */
function fitsIntoPlay({ request, before, settled }: SignIn): boolean {
  return /\w/.test(bodyTextOf(request)) && changedRows(before, settled).length === 0;
}
