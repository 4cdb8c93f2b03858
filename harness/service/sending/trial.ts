/**
 * One trial: it sends messages ("members") about one object, such as an order, and tracks their responses.
 */

import { mostAtOnce } from "../../core/most-at-once.ts";
import { lowerCased } from "../../http/headers.ts";
import type { RelatedTrial } from "../../model/run/related.ts";
import { isOverlap, type TrialPlan } from "../../model/run/trial-plan.ts";
import { faultOf } from "../../model/run/trial-steps.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { type Attempt, describe, excerpt, type Outcome } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import { withHashesAt } from "../../model/target/personal-data.ts";
import { saysInProgress } from "../../model/target/retry-signal.ts";
import { redacted, redactedHeaders, redactedOutcome } from "../../model/target/secrets.ts";
import type { ScenarioContext } from "../run-context.ts";
import type { BuiltAttempt, OperationNames } from "./built-attempt.ts";
import type { Member, Message, RelatedObject } from "./member.ts";

export class Trial implements RelatedObject {
  readonly marker: string;
  readonly plan: TrialPlan;
  values: Values = {};
  response: Outcome | undefined;
  /** The trial did not reach its planned situation, so it takes no further steps and is not judged. */
  isMoot = false;
  /** Whether a burst had two requests in flight at the same time, and both got a response. */
  hasOverlapped = false;
  readonly messages: Message[] = [];
  /** How many responses had a status below 400. */
  successes = 0;
  /** The 5xx responses to the trial's client requests. Webhooks and commands are excluded. */
  readonly errors: Extract<Outcome, { kind: "responded" }>[] = [];
  readonly #context: ScenarioContext;
  readonly #names: OperationNames;
  readonly #sent: string[] = [];
  /** The members that were not accepted yet, with their last outcomes. */
  readonly #refused = new Map<Member, Outcome>();
  readonly #accepted = new Set<Member>();
  readonly #sentAgain = new Set<Member>();

  constructor(context: ScenarioContext, names: OperationNames, plan: TrialPlan) {
    this.#context = context;
    this.marker = names.reference;
    this.#names = names;
    this.plan = plan;
  }

  /** Gives each member of the group its own operation name. All members share the trial's marker. */
  namesOf({ name }: Member): OperationNames {
    return { ...this.#names, operation: `${this.#names.operation}/${name}` };
  }

  /** The refused messages that a real sender or client would retry. */
  get open(): readonly Member[] {
    // Resend a keyless request once after an overlap, because any refusal may only mean that the other request was in
    // progress.
    const mayBeBusy = (member: Member): boolean =>
      member.responses !== undefined && this.plan.steps.some(isOverlap) && !this.#sentAgain.has(member);
    return [...this.#refused].flatMap(([one, outcome]) => (isSentAgain(one, outcome) || mayBeBusy(one) ? one : []));
  }

  get sentCount(): number {
    return this.#sent.length;
  }

  get acceptedCount(): number {
    return this.#accepted.size;
  }

  /** True if a message is still not accepted, and its last attempt got a server error or no response. */
  get hasFailed(): boolean {
    return [...this.#refused.values()].some((outcome) => outcome.kind !== "responded" || meantStatus(outcome) >= 500);
  }

  /** True if the service refused the request that starts the payment flow. */
  get isRefusedAtStart(): boolean {
    return [...this.#refused.keys()].some(({ isOpening }) => isOpening);
  }

  hasAccepted(member: Member): boolean {
    return this.#accepted.has(member);
  }

  /** Sends the members at once, each to the replica that `replicaOf` names. */
  async send(members: readonly Member[], replicaOf: (index: number) => number): Promise<readonly Outcome[]> {
    const built = members.map((member, index) => this.build(member, replicaOf(index)));
    return this.sendBuilt(members, built);
  }

  /** Resends a member that was refused. */
  sendAgain(member: Member, replica: number): Promise<readonly Outcome[]> {
    this.#sentAgain.add(member);
    return this.sendBuilt([member], [this.#built(member, replica)]);
  }

  build(member: Member, replica: number): BuiltAttempt {
    if (!(member.isOpening && this.#sent.includes(member.name))) this.#sent.push(member.name);
    return this.#built(member, replica);
  }

  async sendBuilt(members: readonly Member[], built: readonly BuiltAttempt[]): Promise<readonly Outcome[]> {
    const { sender, signal } = this.#context;
    signal.throwIfAborted();
    const landed = await sender.send(built, built.length > 1 ? "last-header-byte" : "none");
    sender.checkTarget();
    const spans = landed
      .filter(({ outcome }) => outcome.kind === "responded")
      .map(({ releasedAt, completedAt }) => ({ from: releasedAt, until: completedAt }));
    this.hasOverlapped ||= mostAtOnce(spans) > 1;
    for (const [index, member] of members.entries()) {
      const outcome = landed[index]?.outcome;
      if (outcome !== undefined && isAccepted(member, outcome)) {
        this.#accepted.add(member);
        if (outcome.kind === "responded" && meantStatus(outcome) < 400) this.successes += 1;
        if (member.isOpening) this.response = outcome;
      }
      const isOfClient = member.way === "request" && member.command === undefined;
      if (isOfClient && outcome?.kind === "responded" && outcome.status >= 500) this.errors.push(outcome);
      if (this.#accepted.has(member)) this.#refused.delete(member);
      else if (outcome !== undefined) this.#refused.set(member, outcome);
    }
    return landed.map(({ outcome }) => outcome);
  }

  record(values: RelatedTrial["values"]): RelatedTrial {
    const { secrets, target } = this.#context;
    const { kind, words, story } = this.plan;
    const { member = "", fault } = faultOf(this.plan) ?? {};
    const beside = fault?.besideCall === undefined ? {} : { besideCall: fault.besideCall };
    const refused = [...this.#refused].map(([{ name }, last]) => {
      const outcome = redactedOutcome(last, secrets, target.file.redact);
      return [name, `${describe(outcome)} ${outcome.kind === "responded" ? excerpt(outcome.body.text) : ""}`.trim()];
    });
    const isUnfinished = this.open.length > 0;
    return {
      reference: this.marker,
      kind,
      ...(story !== undefined && { story }),
      ...(fault && {
        fault: { id: fault.id, member, place: fault.at.place, ...(fault.form && { form: fault.form }), ...beside },
      }),
      words,
      sent: this.#sent,
      refused: Object.fromEntries(refused),
      isUnfinished,
      values,
    };
  }

  #built(member: Member, replica: number): BuiltAttempt {
    const { scenario, builder, sessions, secrets, target, running } = this.#context;
    const { variant = "plain" } = this.plan;
    const message = member.message(this, variant) ?? member.message(this, "plain");
    if (message === null) throw new Error(`${member.name} has no plain message`);
    this.messages.push(message);
    const own = member.caller === undefined ? {} : lowerCased(sessions.headersOf(member.caller));
    // The message's headers override the caller's, because a `setup` may create an account with its own token.
    const request = { ...message.request, headers: { ...own, ...message.request.headers } };
    const ofCaller = Object.fromEntries(Object.entries(own).filter(([name, value]) => request.headers[name] === value));
    const caller = member.caller ?? (member.command === undefined ? "the sender" : "the scheduler");
    const attempt: Attempt = {
      id: builder.nextId(),
      scenario,
      operation: this.namesOf(member).operation,
      reference: this.marker,
      endpoint: member.endpoint ?? member.name,
      key: message.id,
      caller,
      query: "",
      replica: replica % running.urls.length,
      payload: { kind: "original" },
      fingerprint: `${this.marker} ${member.name}`,
      condition: null,
      malformed: null,
      forged: false,
      persistent: false,
      request: {
        method: request.method,
        body: redacted(withHashesAt(request.body, target.file.redact ?? []), secrets),
        path: redacted(request.path, secrets),
        headers: redactedHeaders(request.headers, ofCaller, caller, secrets),
      },
    };
    const hasLogin = member.caller !== undefined && sessions.loginOf(member.caller)?.isIn(request.headers);
    return {
      attempt,
      request,
      isMessage: member.way === "queue",
      token: hasLogin ? "present" : null,
      abortAfterMs: null,
      waitsUntilFired: false,
      isThroughLink: false,
      isAfterJob: false,
    };
  }
}

function isAccepted({ way, responses }: Member, outcome: Outcome): boolean {
  if (responses !== undefined) return responses.isAccepted(outcome);
  return outcome.kind === "responded" && outcome.status < (way === "request" ? 400 : 300);
}

function isSentAgain({ way, responses }: Member, outcome: Outcome): boolean {
  if (way !== "request" || outcome.kind !== "responded") return true;
  return (
    meantStatus(outcome) >= 500 || meantStatus(outcome) === 429 || (responses !== undefined && saysInProgress(outcome))
  );
}
