/**
 * Builds the requests of one operation that cannot use a template, because it has a setup, a job, a queue, a data row,
 * or follow-ups. It uses the same builder as `run`. All state is freed with the operation, so memory does not grow
 * during a soak test.
 */
import { Failure } from "../../core/fail.ts";
import { fieldIn } from "../../core/field.ts";
import { type AttemptPlan, LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { changeableFields, plainText, renderBody } from "../../model/target/payload.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { Target } from "../../model/target/target.ts";
import { AttemptBuilder, type BuilderStage } from "../../operations/run/sending/attempt-builder.ts";
import { isDone } from "../../operations/run/sending/caller-request.ts";
import { refusesToken } from "../../operations/run/sending/caller-sessions.ts";
import { runSteps } from "../../operations/run/sending/setup-steps.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { BuiltAttempt, OperationNames } from "../../service/sending/built-attempt.ts";
import type { OperationFollowUps } from "./operation-follow-ups.ts";
import type { TakenRow } from "./row-turns.ts";
import type { Transport } from "./transport.ts";

export interface OwnParts {
  readonly stage: Stage;
  /** The target, filled with the values of the operation's data row. */
  readonly target: Target;
  readonly endpoint: string;
  readonly caller: string;
  readonly row: TakenRow | null;
  readonly names: OperationNames;
  readonly nextId: () => string;
}

export class OwnRequests {
  readonly sessions: BuilderStage["sessions"];
  readonly target: Target;
  readonly caller: string;
  readonly row: TakenRow | null;
  /** The cookies that the operation's setup has set. */
  readonly cookies = new Map<string, string>();
  readonly #builder: AttemptBuilder;
  readonly #parts: OwnParts;
  #values: Values = {};

  constructor(parts: OwnParts) {
    const { stage, target, caller } = parts;
    const { sessions, runId, secrets, running } = stage;
    this.#parts = parts;
    this.target = target;
    this.caller = caller;
    this.row = parts.row;
    this.sessions = {
      get version() {
        return sessions.version;
      },
      headersOf: () => ({ ...target.file.callers[caller]?.headers, ...sessions.loginOf(caller)?.headers }),
      valuesOf: () => sessions.valuesOf(caller),
      tokenFor: () => sessions.tokenFor(caller),
      setups: { prepare: async () => undefined, valuesOf: () => this.#values },
    };
    const own = { runId, secrets, running, target, sessions: this.sessions, keys: { add: () => undefined } };
    this.#builder = new AttemptBuilder(own, LOAD_SCENARIO, parts);
  }

  build(plan: AttemptPlan, isPersistent: boolean): BuiltAttempt {
    const payload = plan.payload ?? { kind: "original", ...(this.row && { row: this.row.amounts }) };
    return this.#builder.build({ ...plan, payload }, isPersistent);
  }

  /**
   * Returns false if the changed value of this field equals the row's value. The request would then be a retry, not a
   * mismatch.
   */
  differsWith(field: string): boolean {
    const operation = this.target.file.operations[this.#parts.endpoint];
    if (operation === undefined || !changeableFields(operation).includes(field)) return false;
    const [plain, changed] = [plainText(operation), renderBody(operation, { kind: "changed", field }, "${operation}")];
    const [own, other] = [plain, changed].map((body) =>
      JSON.stringify(fieldIn(body, field))?.toLowerCase().replaceAll('"', ""),
    );
    return own !== other && Number(own) !== Number(other) && other !== undefined;
  }

  /**
   * Sends each setup step once, because retries would add to an overload. If a step fails, throws a `Failure` with its
   * outcome.
   */
  async setUp(transport: Transport, turn: number, followUps: OperationFollowUps | null): Promise<Values> {
    const { stage, target, endpoint, caller, names } = this.#parts;
    const { secrets, timeoutMs, signal, running } = stage;
    const place = `operations.${endpoint}.setup`;
    const send = async (_: URL, request: HttpRequest): Promise<Outcome> => {
      const outcome = await this.#send(transport, turn, request);
      if (outcome.kind !== "responded" || outcome.status !== 429) return outcome;
      throw new Failure("not-ready", `${place}: a step got 429, expected a 2xx`);
    };
    this.#values = await runSteps(target.file.operations[endpoint]?.setup ?? {}, {
      target,
      place,
      secrets,
      timeoutMs,
      signal,
      url: running.urls[0],
      tries: 1,
      given: { ...this.sessions.valuesOf(caller), operation: names.reference },
      callerHeaders: () => this.sessions.headersOf(caller),
      senderFor: () => send,
      jar: this.cookies,
      andThen: (sendStep, cookies) => async (url, request, options) => {
        const response = await sendStep(url, request, options);
        if (followUps === null || response.kind !== "responded" || !isDone(response)) return response;
        if (await followUps.afterStep({ cookies, request, response })) return response;
        throw new Failure("not-ready", `${place}: the service did not acknowledge Stripe's events after a step`);
      },
    });
    return this.#values;
  }

  /** Sends a request that no history records. If the caller's token has expired, it sends it again with a new one. */
  async #send(transport: Transport, turn: number, request: HttpRequest): Promise<Outcome> {
    const { sessions } = this.#parts.stage;
    const login = sessions.loginOf(this.caller);
    const hasToken = login?.isIn(request.headers) === true;
    const outcome = await transport(turn, () => request);
    if (!hasToken || !refusesToken(outcome)) return outcome;
    if (login.isIn(request.headers)) await login.renew();
    return transport(turn, () => sessions.withToken(this.caller, request));
  }
}
