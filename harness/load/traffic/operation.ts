/** One operation of a load: it sends and records each of its requests, and counts them. */

import type { Micros, Outcome } from "../../model/target/operation.ts";
import { redactedOutcome } from "../../model/target/secrets.ts";
import { refusesToken } from "../../runner/sending/caller-sessions.ts";
import type { OperationNames } from "../../runner/sending/operation-names.ts";
import type { Stage } from "../../runner/stage.ts";
import type { Meter } from "../figures/meter.ts";
import type { StepTally } from "../figures/step-tally.ts";
import { namesOf } from "./markers.ts";
import type { OperationMix } from "./operation-mix.ts";
import { type RequestResult, resultOf } from "./request-result.ts";
import type { RequestKind, Requests } from "./requests.ts";
import type { Transport } from "./transport.ts";
import type { Window, Windows } from "./windows.ts";

export interface TrafficParts {
  readonly measured: OperationMix;
  readonly stage: Stage;
  readonly requests: Requests;
  readonly windows: Windows;
  readonly meter: Meter;
}

export interface Sent {
  readonly outcome: Outcome;
  readonly result: RequestResult;
}

export class Operation {
  readonly names: OperationNames;
  readonly window: Window;
  readonly begunAt: Micros;
  /** Null: its requests count in no figure. */
  step: StepTally | null;
  hasSucceeded = false;
  readonly #parts: TrafficParts;
  /** Its requests go to one replica after another. */
  #turn: number;
  #sent = 0;

  constructor(parts: TrafficParts, number: number, step: StepTally | null, turn = number) {
    this.#parts = parts;
    this.#turn = turn;
    this.step = step;
    this.begunAt = parts.stage.now();
    this.window = parts.windows.enter(this.begunAt);
    this.names = namesOf(this.window.prefix, parts.requests.key, number);
  }

  /** `dueAt`: its latency counts from then. Default: from when it is sent. */
  async send(transport: Transport, kind: RequestKind, dueAt?: Micros): Promise<Sent> {
    const { measured, stage, requests, meter } = this.#parts;
    const { journal } = this.window;
    const { version } = stage.sessions;
    const probe = this.#sent === 0 && this.step !== null ? meter.recovery?.probe(this.begunAt) : undefined;
    let attemptId = "";
    let from = 0;
    this.#sent += 1;
    meter.inFlight += 1;
    const outcome = await transport(this.#turn++, (replica) => {
      const { id, request, text } = requests.write(kind, replica, this.names);
      attemptId = id;
      from = stage.now();
      journal.recordText(`{"type":"invoked","at":${from},"attempt":${text}}`);
      return request;
    });
    meter.inFlight -= 1;
    const at = stage.now();
    const recorded = redactedOutcome(outcome, stage.secrets, stage.target.file.redact);
    journal.record({ type: "completed", at, attemptId, outcome: recorded });
    let result = resultOf(measured, outcome, this.#sent === 1);
    if (refusesToken(outcome) && stage.sessions.loginOf(measured.caller) !== undefined) {
      if (version === stage.sessions.version) await stage.sessions.renew(measured.caller);
      result = "failed";
    }
    const latency = at - (dueAt ?? from);
    probe?.(result === "success" || result === "conflict", latency);
    if (this.step !== null && result !== "aborted") {
      const isError = result === "shed" || result === "failed" || (result === "refused" && kind !== "mismatch");
      meter.countRequest(this.step, at, latency, isError, result === "shed");
      if (outcome.kind === "responded" ? outcome.status >= 500 : outcome.kind !== "refused") meter.uncertain += 1;
      if (outcome.kind === "refused") meter.noteRefusal(outcome.reason);
    }
    if (result === "success" && kind !== "mismatch" && !this.hasSucceeded) {
      this.hasSucceeded = true;
      if (this.step !== null) meter.countSuccess(at);
    }
    return { outcome, result };
  }
}
