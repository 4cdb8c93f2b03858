/**
 * Signs in again after a restart, for a service that keeps its sessions in memory. It resends the requests that issued
 * credentials, and puts the new values into later requests. All other code sees only the recorded values.
 *
 * This stays off until a restart has broken a request, and a new sign-in has repaired it. The reason: a session in a
 * store looks the same in a recording, and a new cookie would not match its restored rows.
 */

import { replyOf } from "../../../actions/action.ts";
import { type Offer, offersIn, valueIn } from "../../../actions/offers.ts";
import { bodyTextOf } from "../../../actions/request/exact-request.ts";
import type { HttpRequest, Outcome } from "../../../model/target/operation.ts";
import { keepSecretsOfOutcome } from "../../../runner/sending/recorded-secrets.ts";
import { type Checkpoint, changedRows } from "../state/checkpoint.ts";
import type { Exchange } from "./aliases.ts";
import { renamedOutcome, renamedRequest, renaming, textOf } from "./renaming.ts";

const CREDENTIAL_HEADER = /auth|cookie|token|session|[cx]srf/i;
/** Shorter values do not count as credentials, because they may occur in a request by chance. */
const CREDENTIAL_CHARACTERS_MIN = 16;
/** Limits the sign-ins, because each costs a request after every restart. The report names routes that stay refused. */
const SIGN_INS_MAX = 8;

interface SignIn extends Exchange {
  readonly credentials: readonly Offer[];
}

/** Thrown if a play has lost its session. Its retry would be refused, so the play proves nothing. */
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

  /** Finds the sign-ins in a new recording. Their sessions are still valid in the running process. */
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

  /** Whether signing in again is still switched off, and would give this request new credentials. */
  mayHelp(request: HttpRequest): boolean {
    return !this.#isOn && this.#all.some((one) => uses(request, one));
  }

  /** Whether signing in again could also help the retry of this request after a crash. */
  mayHelpRetry(request: HttpRequest): boolean {
    return this.mayHelp(request) && this.#all.every((one) => !uses(request, one) || fitsIntoPlay(one));
  }

  /** Switches new sign-ins on, and keeps them if `works` then resolves to true. */
  async keepIf(works: () => Promise<boolean>): Promise<boolean> {
    this.#isOn = true;
    this.#isOn = await works();
    if (!this.#isOn) this.#renewed.clear();
    return this.#isOn;
  }

  /**
   * Repeats the lost sign-ins that precede a checkpoint, each on its recorded state. Returns whether it changed the
   * stores.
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
 * Whether a sign-in can be repeated in a trial: it writes nothing, and has a body, so it does not create a new guest.
 */
function fitsIntoPlay({ request, before, settled }: SignIn): boolean {
  return /\w/.test(bodyTextOf(request)) && changedRows(before, settled).length === 0;
}
