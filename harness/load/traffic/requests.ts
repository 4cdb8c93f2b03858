/** Writes the requests of a load from templates. It remembers nothing about an operation, so a soak needs no more memory. */

import { type LoadAttempt, RequestTemplate } from "../../bench/request-template.ts";
import { type AttemptPlan, LOAD_SCENARIO } from "../../model/run/scenario.ts";
import { signatureOf } from "../../model/target/delivery.ts";
import { signAsRead } from "../../runner/calibration/signing-secret.ts";
import { AttemptBuilder } from "../../runner/sending/attempt-builder.ts";
import type { OperationNames } from "../../runner/sending/operation-names.ts";
import type { Stage } from "../../runner/stage.ts";
import type { OperationMix } from "./operation-mix.ts";

/** `patient`: a retry after the load, which goes on until its key resolves. */
export type RequestKind = "plain" | "patient" | "mismatch" | "baseline";

const TEMPLATE = "template";

export class Requests {
  readonly builder: AttemptBuilder;
  /** A key of the form that the contract asks for. */
  readonly key: string;
  readonly #operation: OperationMix;
  readonly #sessions: Stage["sessions"];
  readonly #templates = new Map<string, RequestTemplate>();
  #version = 0;

  constructor(operation: OperationMix, stage: Stage) {
    this.builder = new AttemptBuilder(stage, LOAD_SCENARIO);
    this.key = this.builder.namesOf("key").uuid;
    this.#operation = operation;
    this.#sessions = stage.sessions;
  }

  write(kind: RequestKind, replica: number, names: OperationNames): LoadAttempt {
    if (this.#version !== this.#sessions.version) {
      // The caller has a new token.
      this.#templates.clear();
      this.#version = this.#sessions.version;
    }
    const id = `${kind} ${replica}`;
    let template = this.#templates.get(id);
    if (template === undefined) {
      const built = this.builder.build(this.planOf(kind, replica), kind === "patient");
      template = new RequestTemplate(built, this.builder.namesOf(TEMPLATE));
      this.#templates.set(id, template);
    }
    return this.#signed(template.fill(this.builder.nextId(), names));
  }

  planOf(kind: RequestKind, replica: number): AttemptPlan {
    const {
      operations: [{ name, changedField }],
      caller,
      baseline,
    } = this.#operation;
    const plan = { operation: TEMPLATE, endpoint: name, caller, replica };
    if (kind === "baseline" && baseline !== null) return { ...plan, endpoint: baseline, key: null };
    if (kind === "mismatch" && changedField !== null)
      return { ...plan, payload: { kind: "changed", field: changedField } };
    return plan;
  }

  /** A signature covers the names and the time, so the template's is of no use. */
  #signed(attempt: LoadAttempt): LoadAttempt {
    const {
      target,
      operations: [{ name }],
    } = this.#operation;
    const sign = target.file.operations[name]?.sign;
    if (sign === undefined) return attempt;
    const { key, request } = attempt;
    const signature = signatureOf(signAsRead(sign), key ?? "", request.body, Math.floor(Date.now() / 1000));
    const fields: readonly string[] = Object.values(request.headers);
    const headers = fields.map((text, index) => (index % 2 === 1 && signature[fields[index - 1] ?? ""]) || text);
    return { ...attempt, request: { ...request, headers } };
  }
}
