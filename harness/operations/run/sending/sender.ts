/** Sends the attempts of a scenario, records how they end, and notices when the target is gone. */

import { Failure } from "../../../core/fail.ts";
import type { Barrier } from "../../../model/run/event.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { isCommand } from "../../../model/target/command.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import { readMeaning } from "../../../model/target/meaning.ts";
import type { Attempt, Micros, Outcome } from "../../../model/target/operation.ts";
import { ASSUMED } from "../../../model/target/refusals/refusals.ts";
import { hasTrials } from "../../../model/target/related.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import { contractOf } from "../../../model/target/target.ts";
import { keepSecretsOfOutcome } from "../../../service/recorded-secrets.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import type { PlacedFaults } from "../faults/placed-faults.ts";
import { meterOf } from "../remote/meter.ts";
import { meteredBurst } from "../remote/metered-burst.ts";
import type { Stage } from "../stage.ts";
import { signedNow } from "./attempt-builder.ts";
import { expectCalls } from "./call-owners.ts";
import { refusesToken } from "./caller-sessions.ts";
import { Liveness } from "./liveness.ts";
import { conditionAtStore, type Landed, MessageRecord } from "./message-record.ts";
import { renewingBurst, withNewTokens } from "./renewing-burst.ts";
import { withIds } from "./request-identity.ts";
import type { Tried } from "./retrying-client.ts";
import { commandWay } from "./send-attempt.ts";
import { Slots } from "./slots.ts";

export class Sender {
  readonly #stage: Stage;
  readonly #placedFaults: PlacedFaults;
  /** Creates the attempt id for a redelivery of a message. */
  readonly #nextId: () => string;
  /** The outcomes of the attempts that went through the client's fault proxy, in order. */
  readonly throughLink: Outcome[] = [];
  /** Operations that have their final response. */
  readonly responded = new Set<string>();
  /** Operations whose final response is a success. */
  readonly succeeded = new Set<string>();
  /**
   * Maps each operation without a final response to its latest attempt. Attempts with the condition `fails` are not
   * stored.
   */
  readonly open = new Map<string, BuiltAttempt>();
  /** The time of each operation's first attempt. */
  readonly begunAt = new Map<string, Micros>();
  /** Maps each endpoint used so far to the caller of its latest request. */
  readonly callers = new Map<string, string>();
  lastEndpoint: string | undefined;
  readonly #liveness: Liveness;
  readonly #slots: Slots | null;

  constructor(stage: Stage, placedFaults: PlacedFaults, nextId: () => string) {
    this.#stage = stage;
    this.#placedFaults = placedFaults;
    this.#nextId = nextId;
    this.#liveness = new Liveness(stage);
    const limit = stage.load?.inFlightMax;
    this.#slots = limit === undefined ? null : new Slots(limit);
  }

  /** Copies the unfinished operations and the start times from the sender of the scenario's previous try. */
  takeOver({ open, begunAt }: Sender): void {
    for (const [operation, built] of open) this.open.set(operation, built);
    for (const [operation, at] of begunAt) this.begunAt.set(operation, at);
  }

  /** Sends attempts concurrently, and records each outcome as soon as it is known. */
  async send(planned: readonly BuiltAttempt[], barrier: Barrier): Promise<readonly (Landed & Tried)[]> {
    // Ignore the slots during a fault. It may hold earlier requests until these have ended, which would deadlock.
    const slots = this.#placedFaults.areAtWork ? null : this.#slots;
    const send = () => this.#sendNow(planned, barrier);
    const landed = await (slots === null ? send() : slots.use(planned.length, send));
    await this.#liveness.check();
    return landed;
  }

  async #sendNow(planned: readonly BuiltAttempt[], barrier: Barrier): Promise<readonly (Landed & Tried)[]> {
    const waits = planned.some(({ token, isAfterJob }) => token === "new" || isAfterJob);
    const ready = waits ? await this.#whenReady(planned) : planned;
    const meter = meterOf(this.#stage.target);
    const burst = meter
      ? await meteredBurst(
          this.#stage,
          meter,
          ready.map(({ attempt }) => attempt),
        )
      : renewingBurst;
    const built = ready.map(signedNow);
    const { journal, running, secrets, now, timeoutMs, signal, target, sessions } = this.#stage;
    const from = now();
    const messages = built.map((one) =>
      one.isMessage ? new MessageRecord(this.#stage, one, () => this.#nextId()) : null,
    );
    for (const [index, one] of built.entries()) {
      const { attempt } = one;
      if (attempt.condition !== "fails" && !this.responded.has(attempt.operation))
        this.open.set(attempt.operation, one);
      if (messages[index] === null) journal.record({ type: "invoked", at: now(), attempt });
      this.callers.set(attempt.endpoint, attempt.caller);
      this.lastEndpoint = attempt.endpoint;
      if (!this.begunAt.has(attempt.operation)) this.begunAt.set(attempt.operation, from);
    }
    const over = built.map(({ attempt, isMessage }) => {
      const condition = conditionAtStore(target, attempt);
      const end = isMessage ? undefined : running.statements?.expect(withIds(this.#stage, attempt), condition);
      if (end === undefined || condition !== "fails") return end;
      const endInjecting = this.#placedFaults.injectRequest();
      return () => {
        end();
        endInjecting();
      };
    });
    const landings = built.map((one) => expectCalls(this.#stage, one));
    const marked = new Map<number, Outcome>();
    const completions = await burst(
      sessions,
      built.map(({ attempt, request, abortAfterMs, abortSince, waitsUntilFired, isThroughLink, token }, index) => ({
        login: token === null ? null : attempt.caller,
        replica: attempt.replica,
        request,
        abortAfterMs,
        ...(abortSince && { abortSince }),
        ...messages[index]?.way,
        ...(isCommand(request) && commandWay(running, request, attempt.replica)),
        ...(built[index]?.open && { open: built[index].open }),
        ...(waitsUntilFired ? { abortSince: this.#placedFaults.untilFired(attempt.operation) } : {}),
        ...(isThroughLink ? { url: linkUrl(running, attempt.replica) } : {}),
      })),
      { barrier, timeoutMs, urls: running.urls, http2Urls: running.http2Urls, now, signal },
      (index, { completedAt, outcome: received }, renewals) => {
        const outcome = this.#stage.refusals.marked(received, this.#assumedStatus(built[index], from));
        marked.set(index, outcome);
        over[index]?.();
        landings[index]?.(outcome);
        const attempt = built[index]?.attempt;
        if (built[index]?.request.exact) keepSecretsOfOutcome(outcome, built[index].request.path);
        if (!messages[index]) {
          journal.record({
            type: "completed",
            at: completedAt,
            attemptId: attempt?.id ?? "",
            outcome: redactedOutcome(outcome, secrets, target.file.redact),
            ...(renewals > 0 && { renewals }),
          });
        }
        if (attempt !== undefined) this.#note(attempt, outcome, lacksToken(built[index], outcome));
        if (built[index]?.isThroughLink) this.throughLink.push(outcome);
        // Skip the liveness check for a shell command, because its result does not show whether the replicas respond.
        if (attempt !== undefined && isCommand(attempt.request)) return;
        if (outcome.kind === "responded") this.#liveness.noteResponse();
        else if (!this.#placedFaults.mayExplain(from)) this.#liveness.noteSilence(outcome, from);
      },
    );
    return completions.map(
      (completion, index) =>
        messages[index]?.settle(completion) ?? {
          ...completion,
          outcome: marked.get(index) ?? completion.outcome,
          replica: built[index]?.attempt.replica ?? 0,
          lacksToken: lacksToken(built[index], completion.outcome),
        },
    );
  }

  /** What a refusal with an unknown code most likely means. The plain request of an operation is valid, so only its key can be in the way. */
  #assumedStatus(built: BuiltAttempt | undefined, sentAt: Micros): number {
    if (this.#placedFaults.mayExplain(sentAt) || built?.attempt.condition === "fails") return ASSUMED.error;
    if (built === undefined || hasTrials(this.#stage.target)) return ASSUMED.refusal;
    const { key, malformed, payload } = built.attempt;
    return key !== null && malformed === null && payload.kind !== "invalid" ? ASSUMED.conflict : ASSUMED.refusal;
  }

  /** Throws if a process of the target or of the environment has ended. */
  checkProcesses(): void {
    const environmentEnded = this.#stage.running.environmentEnded();
    if (environmentEnded !== null) throw new Failure("unavailable", environmentEnded);
    const ended = this.#stage.running.ended();
    if (ended !== null) throw new Failure("target-lost", ended);
  }

  /** Like `checkProcesses`, but also throws if the target no longer responds. */
  checkTarget(): void {
    this.checkProcesses();
    if (this.#liveness.loss !== null) throw new Failure("target-lost", this.#liveness.loss);
  }

  async #whenReady(built: readonly BuiltAttempt[]): Promise<readonly BuiltAttempt[]> {
    for (const { attempt, isAfterJob } of built)
      if (isAfterJob) await this.#stage.jobs.untilEnded(this.#stage, attempt);
    return withNewTokens(this.#stage.sessions, built);
  }

  #note(attempt: Attempt, outcome: Outcome, isWithoutToken: boolean): void {
    const { target, groundTruth } = this.#stage;
    if (isFinal(target.contract, outcome) && !isWithoutToken) {
      this.responded.add(attempt.operation);
      this.open.delete(attempt.operation);
      if (isSuccess(target, attempt, outcome)) this.succeeded.add(attempt.operation);
    }
    if (isAcknowledged(target, attempt, outcome)) groundTruth.expect(attempt.reference);
    this.#stage.jobs.note(this.#stage, attempt, outcome);
  }
}

function lacksToken(built: BuiltAttempt | undefined, outcome: Outcome): boolean {
  return Boolean(built?.token) && refusesToken(outcome);
}

/**
 * Whether the response means success. Unlike `isAcknowledged`, this also checks the body and accepts the contract's
 * statuses for a replay.
 */
export function isSuccess(target: Stage["target"], { endpoint }: Attempt, outcome: Outcome): boolean {
  const rules = target.file.operations[endpoint];
  if (rules === undefined || outcome.kind !== "responded") return false;
  return readMeaning(contractOf(target, endpoint), rules, outcome).success;
}

/**
 * Whether the attempt must have an effect under its marker. A changed payload is excluded, because it may carry another
 * marker.
 */
export function isAcknowledged(target: Stage["target"], { endpoint, payload }: Attempt, outcome: Outcome): boolean {
  return hasSuccessStatus(target, endpoint, outcome) && payload.kind !== "changed";
}

export function hasSuccessStatus({ file }: Stage["target"], endpoint: string, outcome: Outcome): boolean {
  const success = file.operations[endpoint]?.success ?? [];
  return outcome.kind === "responded" && success.includes(learnedStatus(outcome));
}

function linkUrl({ clientLinks }: Stage["running"], replica: number): URL {
  const url = clientLinks[replica];
  if (url === undefined)
    throw new Error(`the plan goes through the link to replica ${replica}, but that replica has no link`);
  return url;
}
