/**
 * Sends an operation and its Stripe events once, in order, before any trial. This shows which events the operation
 * causes.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { trialOf } from "../../../model/run/trial-steps.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import type { Member } from "../../../service/sending/member.ts";
import { Trial } from "../../../service/sending/trial.ts";
import { RETURN } from "../../plan/trials/stripe-facts.ts";
import { EVENTS_MAX } from "../../run/sending/setup-events.ts";
import type { ScenarioStage } from "../../run/stage.ts";
import { mayHaveWorkers } from "../related/late-work.ts";
import type { Flow } from "./flow.ts";
import { SETUP } from "./mailbox.ts";

/** The pauses before each redelivery of a refused message. A worker may still be busy with an earlier message. */
const REDELIVERY_MS = [0, 0, 100, 500];
/** How long to wait for a worker to make an operation's calls to Stripe. */
const LATE_CALLS_MS = 5_000;

export interface FirstFlow {
  /** The accepted messages, in the order in which the target accepted them. */
  readonly messages: readonly string[];
  /** The events that the operation's own calls to Stripe caused. */
  readonly echoes: readonly string[];
  /** The messages that were refused at first, and may depend on later ones. */
  readonly waiting: readonly string[];
  /** The events that the webhook receiver's own calls caused. */
  readonly ofReceiver: readonly string[];
  readonly ofSetup: readonly string[];
  /** The last response to each message that was never accepted, and to the request if it was refused. */
  readonly refused: readonly Refusal[];
  /** How long to wait between the setup and the operation, so that the setup's background work can finish. */
  readonly afterSetupMs: number;
  /** True if the operation created a Checkout Session for the customer to pay. */
  readonly hasSession: boolean;
  readonly hasSubscription: boolean;
}

interface Refusal {
  readonly member: Member;
  readonly outcome: Outcome | undefined;
  readonly words: string;
}

export async function firstFlow(flow: Flow, stage: ScenarioStage): Promise<FirstFlow> {
  const first = await play(flow, stage, 0);
  const isRefused = first.refused.some(({ member }) => member === flow.request);
  return isRefused && first.ofSetup.length > 0 ? play(flow, stage, EFFECT_WITHIN_MS / 2) : first;
}

async function play(flow: Flow, stage: ScenarioStage, afterSetupMs: number): Promise<FirstFlow> {
  const { signal, target } = stage;
  const trial = new Trial(stage, stage.builder.namesOf(`${flow.name}-first-${afterSetupMs}`), trialOf("clean", []));
  trial.values = await flow.setUp(trial);
  const mailbox = flow.newest;
  await sleep(afterSetupMs, undefined, { signal });
  const [response] = await trial.send([flow.request], () => 0);
  const outcomes = new Map([[flow.request, response]]);
  const mayCallLater = response?.kind === "responded" && (response.status === 202 || mayHaveWorkers(target.file.start));
  const isLate = mayCallLater && mailbox.namesOf().length + mailbox.payments.length === 0;
  if (isLate) await sleep(EFFECT_WITHIN_MS, undefined, { signal });
  const echoes = mailbox.namesOf();
  const hasSession = mailbox.payments.some(({ clientSecret }) => clientSecret === null);
  const messages: string[] = [];
  const waiting = new Set<string>();
  if (!trial.isRefusedAtStart) await flow.goOn(trial);
  const own = trial.isRefusedAtStart ? [] : mailbox.namesOf().slice(0, EVENTS_MAX);
  for (const ms of REDELIVERY_MS) {
    const open = own.map((name) => flow.member(name)).filter((one) => !outcomes.has(one) || trial.open.includes(one));
    if (open.length > 0) await sleep(ms, undefined, { signal });
    for (const member of open) {
      const [outcome] = await trial.send([member], () => outcomes.size);
      outcomes.set(member, outcome);
      if (trial.hasAccepted(member)) messages.push(member.name);
      else waiting.add(member.name);
    }
  }
  if (isLate) flow.late = { withinMs: LATE_CALLS_MS, messages };
  const { refused: words } = trial.record({});
  const refused = [...outcomes].flatMap(([member, outcome]) => {
    const last = words[member.name];
    return last === undefined ? [] : { member, outcome, words: last };
  });
  return {
    messages,
    echoes,
    waiting: [...waiting],
    ofReceiver: trial.isRefusedAtStart ? [] : mailbox.namesOf().slice(own.length),
    ofSetup: mailbox.namesOf(SETUP),
    refused,
    afterSetupMs,
    hasSession,
    hasSubscription: mailbox.sequels.length > 0,
  };
}

/** Throws if the request or all events were refused, which indicates a mistake in the target file. */
export function checkAccepted({ name, request }: Flow, { messages, refused }: FirstFlow): void {
  const [first] = refused;
  if (first?.member === request)
    throw new Failure("not-ready", `operations.${name}: its plain request got ${first.words}, expected a success`);
  const events = refused.filter(({ member }) => member.way === "webhook");
  if (events[0] === undefined || messages.some((one) => one !== RETURN)) return;
  throw new Failure(
    "not-ready",
    `the service accepted none of Stripe's events after ${name}: ${events[0].member.name} got ${events[0].words}. Check \`route\` and \`secret\` in \`webhook\`. If it refuses types that it does not handle, list the others in \`webhook.events\``,
  );
}

/**
 * Describes the messages that the trials leave out. A server error also prevents a pass, because it may hide a
 * message's effect.
 */
export function remarksOn({ name }: Flow, { refused, ofReceiver }: FirstFlow) {
  const isError = ({ outcome }: Refusal): boolean => outcome?.kind !== "responded" || outcome.status >= 500;
  const adviceFor = ({ member }: Refusal): string =>
    member.name === RETURN
      ? "If the page calls your API, describe that request in `webhook.return`"
      : "If the endpoint does not subscribe to it, list the other types in `webhook.events`";
  const textOf = (one: Refusal): string =>
    `after ${name}, ${one.member.name} got ${one.words}, so it was left out. ${adviceFor(one)}`;
  const unsent = ofReceiver.join(", ");
  return {
    obstacles: refused.filter(isError).map(textOf),
    omitted: [
      ...refused.filter((one) => !isError(one)).map(textOf),
      ...(unsent === "" ? [] : [`after ${name}, the receiver's own calls made events that were not sent: ${unsent}`]),
    ],
  };
}
