/** One virtual user: holds its own values, and classifies its responses. */

import { setTimeout as sleep } from "node:timers/promises";
import { fieldText } from "../../core/field.ts";
import { requestFor, takeValues, type UserValues } from "../../http/actions/action.ts";
import { readingOf } from "../../journeys/play/responses/readings.ts";
import { isShed } from "../../model/run/shed-load.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { describe, type HttpRequest, type Outcome } from "../../model/target/operation.ts";
import { ASSUMED } from "../../model/target/refusals/refusals.ts";
import { keepSecretsOfOutcome } from "../../service/recorded-secrets.ts";
import type { Transport } from "../traffic/transport.ts";
import type { JourneyStep } from "./journey.ts";

/** How long a user polls for a job's result, and the limits of its growing pauses. */
const POLL = { withinMs: 10_000, firstMs: 50, mostMs: 1_000 };
const SHOWN_CHARACTERS = 160;

export interface Answer {
  readonly outcome: Outcome;
  /**
   * - `recorded`: the response is of the recorded kind.
   * - `early`: a read came before its job ended.
   * - `unsent`: the request lacks a value.
   */
  readonly is: "recorded" | "early" | "refused" | "unknown" | "unsent";
}

export type Change = (one: HttpRequest) => HttpRequest;

const UNSENT: Answer = { is: "unsent", outcome: { kind: "refused", reason: "no value" } };

export class User {
  readonly #values: UserValues = new Map();
  readonly #home: number;

  /** The user stays on the replica `home`, like a browser with an open connection. */
  constructor(home: number) {
    this.#home = home;
  }

  /** `away` is the offset from the user's own replica. */
  async send(step: JourneyStep, transport: Transport, away = 0, change?: Change): Promise<Answer> {
    const request = requestFor(step.script, this.#values);
    if (request === null) return UNSENT;
    const received = await transport(this.#home + away, () => change?.(request) ?? request);
    // An unknown code may be an error after the work, so the sums must allow both ends.
    const outcome = step.refusals?.marked(received, ASSUMED.error) ?? received;
    const is = kindOf(step, outcome);
    if (is === "recorded" && outcome.kind === "responded") takeValues(step.script, outcome, this.#values);
    return { outcome, is };
  }

  /** Replaces the recorded values in a text with this user's values. */
  own(recorded: string): string {
    let text = recorded;
    for (const [variable, value] of this.#values)
      if ("recorded" in variable) text = text.replace(variable.recorded, () => value);
    return text;
  }

  /** This user's idempotency key at a step that it has sent. */
  keyOf({ script, key = "", keyHeaders: [header] }: JourneyStep): string {
    return (header && requestFor(script, this.#values)?.headers[header]) ?? this.own(key);
  }

  /** Plays a step without duplicates and retries. */
  async play(step: JourneyStep, transport: Transport): Promise<Answer> {
    if (step.waitMs > 0) await sleep(step.waitMs);
    return polled(() => this.send(step, transport));
  }
}

export async function polled(send: () => Promise<Answer>, signal?: AbortSignal): Promise<Answer> {
  const endAt = performance.now() + POLL.withinMs;
  for (let ms = POLL.firstMs; ; ms = Math.min(1.5 * ms, POLL.mostMs)) {
    const answer = await send();
    if (answer.is !== "early" || performance.now() > endAt || signal?.aborted) return answer;
    await sleep(ms);
  }
}

function kindOf({ response, awaited }: JourneyStep, outcome: Outcome): Answer["is"] {
  if (outcome.kind !== "responded") return "unknown";
  if (isShed(outcome) && outcome.status !== response.status) return "unknown";
  const reading = readingOf(outcome, response);
  if (reading === "unknown") return awaited.length > 0 && outcome.status < 400 ? "early" : "unknown";
  if (reading === "refusal") return awaited.length > 0 && meantStatus(outcome) === 404 ? "early" : "refused";
  if (meantStatus(response) >= 400 && meantStatus(outcome) < 400) return "refused";
  return awaited.every(([pointer, value]) => fieldText(outcome.body.text, pointer) === value) ? "recorded" : "early";
}

export function statusOf({ outcome }: Pick<Answer, "outcome">): number {
  return outcome.kind === "responded" ? meantStatus(outcome) : 0;
}

/** Describes an unexpected response. The caller must redact the text. */
export function answerText({ response }: JourneyStep, { is, outcome }: Answer): string {
  if (is === "unsent") return "needs a value that no earlier response has given";
  if (is === "early") return `did not show its recorded state within ${POLL.withinMs / 1000} s`;
  if (outcome.kind !== "responded") return `got ${describe(outcome)}`;
  keepSecretsOfOutcome(outcome);
  const { text } = outcome.body;
  const isShown = meantStatus(outcome) >= 400 && text.length <= SHOWN_CHARACTERS;
  const usual =
    outcome.status === response.status
      ? ", which is not the kind of response that was recorded"
      : ` in place of the recorded ${response.status}`;
  return `got ${outcome.status}${isShown ? ` ${text.trim()}` : ""}${usual}`;
}
