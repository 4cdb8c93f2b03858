/** One operation of a load: it sends and records each of its requests, and counts them. */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import type { Attempt, Headers, Micros, Outcome } from "../../model/target/operation.ts";
import { ASSUMED } from "../../model/target/refusals/refusals.ts";
import { redacted, redactedOutcome } from "../../model/target/secrets.ts";
import { announceObject } from "../../operations/run/sending/call-owners.ts";
import { refusesToken } from "../../operations/run/sending/caller-sessions.ts";
import type { Followed } from "../../operations/run/sending/jobs.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { OperationNames } from "../../service/sending/built-attempt.ts";
import type { Meter } from "../figures/meter.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { KeyLog, RemoteTraffic } from "../remote/remote-traffic.ts";
import type { AcceptedJobs } from "./accepted-jobs.ts";
import { completedLine, invokedLine } from "./attempt-lines.ts";
import { namesOf } from "./markers.ts";
import { type FollowUpParts, OperationFollowUps } from "./operation-follow-ups.ts";
import { hasFollowUps, type MixedOperation, type OperationMix } from "./operation-mix.ts";
import type { OwnRequests } from "./own-requests.ts";
import type { HeldAttempt } from "./plain-lines.ts";
import { PublishedMessages } from "./published-messages.ts";
import { type RequestResult, resultOf } from "./request-result.ts";
import type { RequestKind, Requests } from "./requests.ts";
import type { Transport } from "./transport.ts";
import type { Turn } from "./turns.ts";
import type { Window, Windows } from "./windows.ts";

export interface TrafficParts {
  readonly measured: OperationMix;
  readonly stage: Stage;
  readonly requests: Requests;
  readonly windows: Windows;
  readonly meter: Meter;
  readonly followUps: FollowUpParts;
  /** Set only with `--url` or `--rate-limit`. */
  readonly remote?: RemoteTraffic | undefined;
}

/** `TrafficParts` and the fields that `Clients` adds. */
export interface OperationParts extends TrafficParts {
  readonly jobs: AcceptedJobs;
  readonly timeoutMs: number;
}

export interface Sent {
  readonly outcome: Outcome;
  readonly result: RequestResult;
  /** Set only if the request first waited for the rate limit. */
  readonly latencyMs?: number;
}

/**
 * A pause after the setup. Commit times are accurate to one millisecond, and must show whether the setup or the
 * operation made a commit.
 */
const AFTER_SETUP_MS = 3;

const NOT_SENT: Sent = { outcome: { kind: "refused", reason: "no request was left" }, result: "aborted" };

export class Operation {
  readonly mixed: MixedOperation;
  readonly names: OperationNames;
  readonly window: Window;
  readonly hasSetup: boolean;
  /** Null if the operation has no follow-ups. */
  readonly followUps: OperationFollowUps | null = null;
  /** When the operation began, not counting its setup. */
  begunAt: Micros;
  /** The step of the load that counts the operation's requests. Null if they are not counted. */
  step: StepTally | null;
  hasSucceeded = false;
  /** Tracks this operation's throttled and successful responses. Used only with `--url` or `--rate-limit`. */
  readonly log: KeyLog = { throttled: 0 };
  readonly #parts: OperationParts;
  readonly #own: OwnRequests | null;
  readonly #messages: PublishedMessages | null = null;
  #jobs: Followed[] | null = null;
  /** Selects the replica of the next request, in round-robin order. */
  #turn: number;
  #sent = 0;

  constructor(parts: OperationParts, number: number, turn: Turn, step: StepTally | null, replica?: number) {
    const { measured, stage, windows, requests } = parts;
    const { operations, deliveries } = measured.target.file;
    this.#parts = parts;
    this.mixed = turn.mixed;
    this.step = step;
    this.begunAt = stage.now();
    this.window = windows.enter(this.begunAt);
    this.names = namesOf(this.window.prefix, requests.key, number);
    this.#own = requests.ownOf(turn, this.names);
    const row = this.#own?.row ?? null;
    // Sends each data row to a different replica in each pass through the data file.
    this.#turn = replica ?? (row === null ? turn.count : row.position + row.round);
    this.hasSetup = this.#own !== null && operations[turn.mixed.name]?.setup !== undefined;
    if (this.#own !== null && deliveries?.[turn.mixed.name]?.queue !== undefined)
      this.#messages = new PublishedMessages(stage, this.window, requests.nextId);
    if (this.#own === null || !hasFollowUps(measured, turn.mixed)) return;
    const { caller, sessions } = this.#own;
    this.followUps = new OperationFollowUps(stage, parts.meter, parts.followUps, {
      marker: this.names.reference,
      window: this.window,
      group: turn.mixed.group,
      number,
      caller,
      callerHeaders: () => sessions.headersOf(caller),
    });
    if (!this.hasSetup) this.followUps.begin({});
  }

  get canMismatch(): boolean {
    const { changedField } = this.mixed;
    return changedField !== null && (this.#own?.differsWith(changedField) ?? true);
  }

  /**
   * Runs the operation's `setup`, which does not count in the statistics. Returns the reason if it failed, otherwise
   * null.
   */
  async setUp(transport: Transport): Promise<string | null> {
    const { now, secrets } = this.#parts.stage;
    const from = now();
    const found = await this.#own?.setUp(transport, this.#turn, this.followUps).catch((error: unknown) => {
      if (error instanceof Failure) return error;
      throw error;
    });
    const texts = found instanceof Failure ? null : Object.entries(found ?? {});
    const values = texts && Object.fromEntries(texts.map(([step, one]) => [step, redacted(String(one), secrets)]));
    const setup = { reference: this.names.reference, endpoint: this.mixed.name, from, values };
    this.window.journal.record({ type: "setup", at: now(), scenario: LOAD_SCENARIO, setup });
    if (found instanceof Failure) return found.message;
    this.followUps?.begin(found ?? {});
    // Sleeps in a loop, because a timer counts from the start of the event loop's turn and can fire early.
    for (const end = now() + AFTER_SETUP_MS * 1000; now() < end; ) await sleep(AFTER_SETUP_MS);
    this.begunAt = now();
    return null;
  }

  /** The latency is measured from `dueAt`. By default it is measured from when the request is sent. */
  async send(transport: Transport, kind: RequestKind, dueAt?: Micros): Promise<Sent> {
    const { measured, stage, requests, meter, timeoutMs, remote } = this.#parts;
    const ticket = remote && this.step === null ? await remote.turn() : remote?.admit();
    if (ticket === null) return NOT_SENT;
    const { journal, plain } = this.window;
    const { version } = stage.sessions;
    const own = this.#own;
    const caller = own?.caller ?? measured.caller;
    const probe = this.#sent === 0 && this.step !== null ? meter.recovery?.probe(this.begunAt) : undefined;
    let attemptId = "";
    let text = "";
    let attempt: Attempt | undefined;
    let held: HeldAttempt | undefined;
    let headers: Headers = {};
    let from = 0;
    let outcome: Outcome;
    this.#sent += 1;
    meter.inFlight += 1;
    if (own !== null && this.#messages !== null) {
      from = stage.now();
      const built = own.build(requests.planOf(this.mixed, kind, 0, caller), kind === "patient");
      announceObject(stage, this.mixed.name, built.request.body);
      outcome = await this.#messages.publish(built, this.step === null ? stage.timeoutMs : timeoutMs);
    } else {
      outcome = await transport(this.#turn++, (replica) => {
        if (own !== null) {
          const built = own.build(requests.planOf(this.mixed, kind, replica, caller), kind === "patient");
          attempt = built.attempt;
          headers = built.request.headers;
          announceObject(stage, this.mixed.name, built.request.body);
          attemptId = attempt.id;
          from = stage.now();
          journal.record({ type: "invoked", at: from, attempt });
          return built.request;
        }
        const written = requests.write(this.mixed, kind, replica, this.names);
        attemptId = written.id;
        text = written.text;
        announceObject(stage, this.mixed.name, written.request.body);
        from = stage.now();
        if (plain !== null && this.#sent === 1 && this.step !== null) held = plain.hold(written, this.names, from);
        else journal.recordText(invokedLine(from, written.text));
        return written.request;
      });
    }
    meter.inFlight -= 1;
    const at = stage.now();
    // A request of a load is valid, so an unknown code is an error, unless another request has used its key.
    outcome = stage.refusals.marked(outcome, this.#sent === 1 ? ASSUMED.error : ASSUMED.conflict);
    if (remote) outcome = await remote.allowance.limit.marked(outcome, this.#sent === 1 && this.step !== null);
    const { volatile } = measured.target.contract.replay;
    let result = resultOf(measured.target, this.mixed.name, outcome, this.#sent === 1);
    // Another payload may run as a new operation, so its success is no replay.
    const isSuccess = result === "success" && kind !== "mismatch";
    remote?.land(outcome, this.log, { ticket, isAlone: this.#sent === 1, isSuccess, volatile });
    if (attemptId !== "") {
      remote?.allowance.keep(attempt ?? text, outcome, at - from);
      const recorded = redactedOutcome(outcome, stage.secrets, stage.target.file.redact);
      if (held !== undefined) plain?.end(held, at, recorded, result === "success" && this.#sent === 1);
      else journal.recordText(completedLine(at, attemptId, recorded));
    }
    if (own !== null && attempt !== undefined) {
      this.#jobs ??= [];
      this.#parts.jobs.note(own, this.#jobs, attempt, outcome);
    }
    if (refusesToken(outcome) && stage.sessions.loginOf(caller) !== undefined) {
      if (version === stage.sessions.version) await stage.sessions.renew(caller);
      result = "failed";
    }
    if (
      own !== null &&
      result === "success" &&
      kind !== "mismatch" &&
      kind !== "baseline" &&
      outcome.kind === "responded"
    ) {
      const key = attempt?.key ?? null;
      this.followUps?.noteSuccess({ key, cookies: own.cookies, request: { headers }, response: outcome });
    }
    const latency = at - (dueAt ?? from);
    probe?.(result === "success" || result === "conflict", latency);
    this.#count(kind, { outcome, result }, at, latency);
    return ticket ? { outcome, result, latencyMs: latency / 1000 } : { outcome, result };
  }

  /**
   * Sends the follow-ups that are due, waits for the jobs that the requests started, and releases the operation's
   * window.
   */
  async end(): Promise<void> {
    if (this.followUps !== null) await this.followUps.send();
    if (this.#own !== null && this.#jobs !== null)
      await this.#parts.jobs.follow(this.#own, this.#jobs.splice(0), this.window);
    this.#messages?.end();
    this.#parts.windows.release(this.window);
  }

  #count(kind: RequestKind, { outcome, result }: Sent, at: Micros, latency: Micros): void {
    const { meter, stage } = this.#parts;
    const { name } = this.mixed;
    if (this.step !== null && result !== "aborted") {
      const isError = result === "shed" || result === "failed" || (result === "refused" && kind !== "mismatch");
      meter.countRequest(this.step, name, at, latency, {
        outcome,
        isError,
        isShed: result === "shed",
        isSuccess: result === "success",
      });
      if (outcome.kind === "responded" ? meantStatus(outcome) >= 500 : outcome.kind !== "refused") meter.uncertain += 1;
      if (outcome.kind === "refused") meter.noteRefusal(outcome.reason);
    }
    if (result === "success" && kind !== "mismatch" && !this.hasSucceeded) {
      this.hasSucceeded = true;
      if (stage.groundTruth.list) stage.groundTruth.expect(this.names.reference);
      if (this.step !== null) meter.countSuccess(name, at);
    }
  }
}
