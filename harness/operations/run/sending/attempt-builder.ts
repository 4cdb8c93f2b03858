/** Builds the HTTP request for a planned attempt, with a key and an `${operation}` value that are unique to the run. */

import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { type Contract, fittedKey } from "../../../model/target/contract.ts";
import type { Attempt, HttpRequest } from "../../../model/target/operation.ts";
import { fingerprintOf, hasSharedText, OTHER_RESOURCE } from "../../../model/target/operation.ts";
import { withQuery } from "../../../model/target/other-query.ts";
import { renderBody, withKeyInBody } from "../../../model/target/payload.ts";
import { formText } from "../../../model/target/payload-form.ts";
import { filledPath, type Values } from "../../../model/target/payload-format.ts";
import { withHashesAt } from "../../../model/target/personal-data.ts";
import { withRequest } from "../../../model/target/request-variant.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { signatureOf } from "../../../model/target/signature.ts";
import { contractOf } from "../../../model/target/target.ts";
import type { BuiltAttempt, OperationNames } from "../../../service/sending/built-attempt.ts";
import { signAsRead } from "../calibration/signing-secret.ts";
import type { Stage } from "../stage.ts";
import { AttemptHeaders } from "./attempt-headers.ts";
import { namesFor, uniqueText } from "./operation-names.ts";
import { SentNames } from "./sent-names.ts";

/**
 * Signs the attempt again, as a real sender does for each delivery. A receiver may refuse a signature after a few
 * seconds.
 */
export function signedNow(built: BuiltAttempt): BuiltAttempt {
  const { attempt, request, sign } = built;
  if (sign === undefined) return built;
  const signature = sign(attempt.key ?? "", request.body);
  const signed = (one: HttpRequest): HttpRequest => ({ ...one, headers: { ...one.headers, ...signature } });
  return { ...built, request: signed(request), attempt: { ...attempt, request: signed(attempt.request) } };
}

/** The fields of `Stage` that `AttemptBuilder` needs. */
export type BuilderStage = Pick<Stage, "runId" | "target" | "secrets" | "lastAttempt"> & {
  readonly running: Pick<Stage["running"], "urls">;
  readonly keys: Pick<Stage["keys"], "add">;
  readonly sessions: Pick<Stage["sessions"], "version" | "headersOf" | "valuesOf" | "tokenFor"> & {
    readonly setups: Pick<Stage["setups"], "prepare" | "valuesOf">;
  };
};

/** Used by a load, which supplies the operation's names and attempt ids itself. */
interface GivenNames {
  readonly names: OperationNames;
  readonly nextId: () => string;
}

export class AttemptBuilder {
  readonly #stage: BuilderStage;
  readonly #scenario: string;
  readonly #headers: AttemptHeaders;
  /**
   * The current try number of each operation whose burst was repeated. Each try gets a new key and `${operation}`
   * value.
   */
  readonly #tries = new Map<string, number>();
  /** The try number of operations that are not in `#tries`. It increases when the whole scenario is repeated. */
  #firstTry = 1;
  #sent = new SentNames();
  /** The phases of each operation at which a fault may fire. */
  readonly #phases = new Map<string, readonly string[]>();
  #attempts: number;
  /** The round-robin counter for attempts that do not name a replica. */
  #turn = 0;

  readonly #given: GivenNames | undefined;

  constructor(stage: BuilderStage, scenario: string, given?: GivenNames) {
    this.#given = given;
    this.#attempts = stage.lastAttempt ?? 0;
    this.#stage = stage;
    this.#scenario = scenario;
    this.#headers = new AttemptHeaders(stage.target, stage.secrets, stage.sessions);
  }

  /** Runs the `setup` of each operation once. Call this method before `build`, while no fault is active. */
  prepare(plans: readonly AttemptPlan[]): Promise<void> {
    const wanted = plans
      .filter((plan) => this.hasSetup(plan))
      .map((plan) => ({ reference: this.#referenceOf(plan), endpoint: plan.endpoint, caller: plan.caller }));
    return this.#stage.sessions.setups.prepare(wanted);
  }

  hasSetup({ endpoint }: AttemptPlan): boolean {
    return this.#stage.target.file.operations[endpoint]?.setup !== undefined;
  }

  build(plan: AttemptPlan, isPersistent = false): BuiltAttempt {
    const { file, remote } = this.#stage.target;
    const contract = contractOf(this.#stage.target, plan.endpoint);
    const described = file.operations[plan.endpoint];
    if (described === undefined || file.callers[plan.caller] === undefined) {
      throw new Error(`the plan names ${plan.endpoint} and ${plan.caller}, but the target file does not have both`);
    }
    const operation = plan.large ? withRequest(described, described.large) : described;
    this.#sent.add(plan.operation);
    const names = this.namesOf(plan.operation);
    const reference = this.#referenceOf(plan);
    const payload = plan.payload ?? { kind: "original" };
    const key = this.#key(plan, names);
    const query = plan.withQuery && operation.query ? operation.query : "";
    const delivery = file.deliveries?.[plan.endpoint];
    const values = {
      ...(delivery && { message: key ?? "", operation: reference }),
      ...this.#stage.sessions.valuesOf(plan.caller),
      ...this.#setupValues(plan, reference),
    };
    const event = "eventOf" in payload ? file.operations[payload.eventOf] : undefined;
    const isShared = hasSharedText(payload);
    const marker = isShared ? this.namesOf(`text of ${key}`).reference : reference;
    const text = renderBody(event ?? operation, event || isShared ? { kind: "original" } : payload, marker, values);
    const { placement } = contract.key;
    const headers = this.#headers.of({
      plan,
      key,
      phases: this.#phases.get(plan.operation) ?? [],
      hasBody: text !== "",
      values:
        (operation.setup ?? delivery ?? (operation.request.headers && file.callers[plan.caller]?.setup)) && values,
    });
    const json = key !== null && "body" in placement ? withKeyInBody(text, placement.body, key) : text;
    const written = operation.request.form === undefined ? (one: string) => one : formText;
    const body = written(json);
    const isMessage = delivery?.queue !== undefined;
    const { signedMsAgo = 0 } = plan;
    const signedAt = (): number => (Date.now() - signedMsAgo) / 1000;
    const { sign } = operation;
    const properties = isMessage && {
      timestamp: String(Math.floor(signedAt())),
      // Idemproof identifies a message at the broker by this property and its body.
      ...(key !== null && "header" in placement && { "message-id": key }),
    };
    const line = (plan.onOtherResource && remote?.otherRequest) || operation.request;
    const request: HttpRequest = {
      method: isMessage ? "PUBLISH" : line.method,
      path: withQuery(
        filledPath(line.path, {
          ...values,
          operation: reference,
          // Without a key in the path, `${key}` becomes empty.
          key: "path" in placement ? (key ?? "") : "",
        }),
        query,
      ),
      headers: { ...headers.sent, ...properties },
      body,
    };
    if (key !== null) this.#stage.keys.add(key);
    const attempt: Attempt = {
      id: this.nextId(),
      scenario: this.#scenario,
      operation: names.operation,
      reference,
      endpoint: plan.endpoint,
      key: recordedKey(key, placement),
      caller: plan.caller,
      query: plan.onOtherResource ? OTHER_RESOURCE : query,
      replica: plan.replica ?? this.#nextReplica(),
      payload,
      fingerprint: fingerprintOf(payload, reference),
      condition: plan.condition ?? null,
      malformed: plan.malformed ?? null,
      forged: plan.forged !== undefined,
      persistent: isPersistent,
      ...(plan.credential !== undefined && { credential: plan.credential }),
      ...(signedMsAgo > 0 && { signedMsAgo }),
      request: {
        ...request,
        // Redact the body first, because that finds the personal data which the path may repeat.
        body: redacted(written(withHashesAt(json, file.redact ?? [])), this.#stage.secrets),
        path: redacted(request.path, this.#stage.secrets),
        headers: { ...headers.recorded, ...properties },
      },
    };
    return signedNow({
      attempt,
      request,
      abortAfterMs: plan.abortAfterMs ?? null,
      waitsUntilFired: plan.waitsUntilFired ?? false,
      isMessage,
      isThroughLink: plan.throughLink ?? false,
      token: this.#stage.target.setupContract ? null : this.#stage.sessions.tokenFor(plan.caller, plan.credential),
      isAfterJob: plan.afterJob ?? false,
      ...(sign && { sign: (id, sent) => signatureOf(signAsRead(sign), id, sent, signedAt()) }),
    });
  }

  /** Copies an attempt as a retry. The retry goes to the next replica, and its client does not disconnect early. */
  again(built: BuiltAttempt): BuiltAttempt {
    const attempt = { ...built.attempt, id: this.nextId(), replica: this.#nextReplica(), persistent: true };
    return { ...built, attempt, abortAfterMs: null, waitsUntilFired: false, isThroughLink: false };
  }

  /**
   * Makes later attempts of the operation name this phase, so that the service's failpoint checks for a fault there.
   */
  place({ operation, phase }: { operation: string; phase: string }): void {
    this.#phases.set(operation, [...new Set(this.#phases.get(operation)).add(phase)]);
  }

  nextId(): string {
    if (this.#given !== undefined) return this.#given.nextId();
    this.#attempts += 1;
    return `${this.#scenario}#${this.#attempts}`;
  }

  /** Returns the name, `${operation}` value, and key that a planned operation has in its current try. */
  namesOf(operation: string): OperationNames {
    if (this.#given !== undefined) return this.#given.names;
    const names = namesFor(this.#stage.runId, this.#scenario, operation, this.#tryOf(operation));
    const uuid = fittedKey(names.uuid, this.#stage.target.contract);
    return uuid === names.uuid ? names : { ...names, uuid };
  }

  /** True if no request has been built yet for any of these operations. */
  isFresh(plans: readonly AttemptPlan[]): boolean {
    return plans.every(({ operation }) => !this.#sent.has(operation));
  }

  /** Gives these operations new keys and `${operation}` values, so that a repeated burst starts a new race. */
  renew(plans: readonly AttemptPlan[]): void {
    for (const name of new Set(plans.map(({ operation }) => operation))) {
      this.#tries.set(name, this.#tryOf(name) + 1);
    }
  }

  /** Gives every operation a new key and `${operation}` value before the scenario runs again. */
  startAnew(): void {
    this.#firstTry = Math.max(this.#firstTry, ...this.#tries.values()) + 1;
    this.#tries.clear();
    this.#sent = new SentNames();
    this.#phases.clear();
  }

  /**
   * The attempt's marker. With a `setup`, a marker identifies a resource. Operations never share one, because the first
   * may use it up. But a different payload under a used key goes to that key's resource, so that only the payload
   * differs.
   */
  #referenceOf(plan: AttemptPlan): string {
    const keyOwner =
      plan.payload && !plan.onOtherResource ? /^\$\{uuid:([^}]+)\}$/.exec(plan.key ?? "")?.[1] : undefined;
    return this.namesOf((this.hasSetup(plan) ? (plan.resourceOf ?? keyOwner) : plan.reference) ?? plan.operation)
      .reference;
  }

  #setupValues(plan: AttemptPlan, reference: string): Values {
    const values = this.hasSetup(plan) ? this.#stage.sessions.setups.valuesOf(reference) : {};
    if (values === undefined) throw new Error(`${plan.operation} was built before its setup: call prepare first`);
    return values;
  }

  #tryOf(name: string): number {
    return this.#tries.get(name) ?? this.#firstTry;
  }

  #key(plan: AttemptPlan, names: OperationNames): string | null {
    if (plan.key === null) return null;
    if (plan.key === undefined) return names.uuid;
    return plan.key
      .replace(/\$\{uuid:([^}]+)\}/g, (_, name: string) => this.namesOf(name).uuid)
      .replaceAll("${unique}", uniqueText(this.#stage.runId, this.#scenario, this.#firstTry));
  }

  #nextReplica(): number {
    const replica = this.#turn % this.#stage.running.urls.length;
    this.#turn += 1;
    return replica;
  }
}

/**
 * Trims a key that is sent in a header, because surrounding spaces are not part of a header value (RFC 9110 section
 * 5.5).
 */
function recordedKey(key: string | null, placement: Contract["key"]["placement"]): string | null {
  return key !== null && "header" in placement ? key.trim() : key;
}
