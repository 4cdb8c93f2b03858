/**
 * How this service says no. Each response passes `marked` as it arrives, and a refusal gets the HTTP status that it stands
 * for. All other code asks `meantStatus`, so `200 {"code":5001}` is judged as a 500 is. The history keeps the mark.
 *
 * telling-fields.ts finds the field that tells yes from no, and causes.ts tells the kinds of no apart.
 */

import { parseJson, valueAt } from "../../../core/json.ts";
import { type Contract, matchesByCode } from "../contract.ts";
import { innerErrorOf, type LearnedError } from "../inner-error.ts";
import type { Outcome, Responded } from "../operation.ts";
import { Causes } from "./causes.ts";
import { CONTAINER, filledIn, filledText, type Idle, isOk, isUsualYes, type RouteSample } from "./samples.ts";
import type { EnvelopeSetting } from "./setting.ts";
import { isNo, type TellingField, tellingFieldsOf } from "./telling-fields.ts";

/** What a client assumes about a refusal whose cause no experiment has shown. */
export const ASSUMED = { refusal: 400, conflict: 409, error: 500 } as const;

export class Refusals {
  readonly #setting: EnvelopeSetting | undefined;
  readonly #contract: Contract;
  readonly #routes = new Map<string, RouteSample>();
  #fields: readonly TellingField[] = [];
  /** The refusals inside a 2xx that the experiments got. */
  #inner: readonly Idle[] = [];
  #innerCauses = new Causes([], []);
  /** For responses with a 4xx. Their status stays, but only an experiment shows that one means "in progress". */
  #outerCauses: Causes | undefined;

  constructor(contract: Contract, setting?: EnvelopeSetting) {
    this.#contract = contract;
    this.#setting = setting;
    this.learn(new Map());
  }

  /** Whether the service is known to refuse inside a 2xx. */
  get hasEnvelope(): boolean {
    return this.#fields.length > 0;
  }

  /** The fields that tell a success from a refusal inside a 2xx. */
  get fields(): readonly TellingField[] {
    return this.#fields;
  }

  /** Sentences for the report about what the experiments have found. */
  get notes(): readonly string[] {
    return (this.#setting ? [] : this.#fields).map(({ pointer, successes }) => {
      const sign = successes.length === 0 ? `it has ${pointer}` : `its ${pointer} is not ${successes.join(" or ")}`;
      return `found by experiment: a 2xx is no success if ${sign}`;
    });
  }

  /** Adds or replaces the samples of these routes. */
  learn(samples: ReadonlyMap<string, RouteSample>): void {
    for (const [
      name,
      {
        successes: [first, ...others],
        idle,
      },
    ] of samples)
      this.#routes.set(name, {
        successes: [unmarked(first), ...others.map(unmarked)],
        idle: idle.map(({ cause, response }) => ({ cause, response: unmarked(response) })),
      });
    const [routes, setting] = [[...this.#routes.values()], this.#setting];
    if (setting === undefined) this.#fields = tellingFieldsOf(routes);
    else if (setting !== "none") this.#fields = [{ pointer: setting.pointer, successes: setting.success }];
    const idle = routes.flatMap((one) => one.idle);
    const isInner = ({ cause, response }: Idle, route: RouteSample): boolean =>
      this.#refusingField(response) !== undefined && !(cause === "declined" && this.#isState(response, route, []));
    this.#inner = routes.flatMap((route) => route.idle.filter((one) => isOk(one.response) && isInner(one, route)));
    this.#innerCauses = new Causes(this.#inner, this.#codePointers(this.#inner));
    const outer = idle.filter(({ response }) => isClientError(response));
    this.#outerCauses = outer.length > 0 ? new Causes(outer, this.#codePointers(outer)) : undefined;
  }

  /** Returns the outcome with what it means. `assumed` is the status for a refusal with an unknown cause. */
  marked<One extends Outcome>(outcome: One, assumed: number = ASSUMED.refusal): One | Responded {
    if (outcome.kind !== "responded" || outcome.exitCode !== undefined) return outcome;
    const learned = isOk(outcome) ? this.#innerError(outcome, assumed) : this.#outerError(outcome);
    if (learned === undefined) return outcome;
    // The mark precedes the headers, so that the quick reader of histories leaves this line to the JSON parser.
    const { kind, status, ...rest } = unmarked(outcome);
    return { kind, status, learned, ...rest };
  }

  #innerError(response: Responded, assumed: number): LearnedError | undefined {
    if (this.#refusingField(response) === undefined) return undefined;
    if ([...this.#routes.values()].some((route) => this.#isState(response, route, this.#inner))) return undefined;
    const code = this.#innerCauses.codeIn(response) ?? null;
    if (matchesByCode(this.#contract.inFlight.answers, response)) return { status: 409, code, signal: "wait" };
    if (matchesByCode(this.#contract.mismatch, response)) return { status: 422, code, signal: "key" };
    if (matchesByCode(this.#contract.replay.statuses, response)) return { status: 409, code };
    const meant = this.#innerCauses.meaningOf(response);
    if (meant) return { ...meant, code };
    return innerErrorOf(unmarked(response))?.code ? undefined : { status: assumed, code, isAssumed: true };
  }

  #outerError(response: Responded): LearnedError | undefined {
    const signal = isClientError(response) ? this.#outerCauses?.meaningOf(response)?.signal : undefined;
    return signal && { status: response.status, code: null, signal };
  }

  #refusingField({ body }: Responded): TellingField | undefined {
    if (!this.hasEnvelope) return undefined;
    const document = parseJson(body.outline ?? body.text);
    return this.#fields.find((field) => isNo(field, filledText(valueAt(document, field.pointer))));
  }

  /**
   * One field may hold both errors and the state of an object: `{"status":"error"}`, and `{"id":7,"status":"refunded"}`.
   * A new value is a state if the response has the fields of a success, with its result beside that field.
   */
  #isState(response: Responded, { successes: [success] }: RouteSample, refusals: readonly Idle[]): boolean {
    const pointer = this.#refusingField(response)?.pointer ?? "";
    const [usual, actual] = [filledIn(success), filledIn(response)];
    const known = refusals.map((one) => filledIn(one.response));
    const isKnown = known.some((one) => one.get(pointer) === actual.get(pointer));
    if (this.#setting || isKnown || isUsualYes(usual.get(pointer) ?? "")) return false;
    const isBeside = (other: string): boolean => other !== pointer && parentOf(other) === parentOf(pointer);
    const beside = [...usual.keys()].filter(isBeside);
    const isOfRefusals = (other: string): boolean => known.some((one) => one.has(other));
    return (
      beside.some((other) => usual.get(other) !== CONTAINER && !isOfRefusals(other)) &&
      [pointer, ...beside].every((other) => usual.has(other) && actual.has(other)) &&
      [...actual.keys()].every((other) => usual.has(other) || !isOfRefusals(other))
    );
  }

  /** A field that successes have too holds no code, unless it is the telling one. It may be a duration, or an echoed id. */
  #codePointers(refusals: readonly Idle[]): readonly string[] {
    const successes = [...this.#routes.values()].flatMap((route) => route.successes.map(filledIn));
    const others = [...new Set(refusals.flatMap(({ response }) => [...filledIn(response).keys()]))];
    return [
      ...this.#fields.map(({ pointer }) => pointer),
      ...others.filter((pointer) => successes.every((one) => isUsualYes(one.get(pointer) ?? "0"))),
    ];
  }
}

function unmarked({ learned: _, ...response }: Responded): Responded {
  return response;
}

function isClientError({ status }: Responded): boolean {
  return status >= 400 && status < 500;
}

function parentOf(pointer: string): string {
  return pointer.slice(0, pointer.lastIndexOf("/"));
}
