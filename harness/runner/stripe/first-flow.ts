/** Sends an operation and its events once in their order, before any trial. That shows which messages it has. */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { Member } from "../related/group.ts";
import { Trial, type TrialTools } from "../related/trial.ts";
import { EVENTS_MAX } from "../sending/setup-events.ts";
import { type Flow, RETURN } from "./flow.ts";

/** The pauses before a refused message comes again. A worker may still be busy with an earlier one. */
const REDELIVERY_MS = [0, 0, 100, 500];

export interface FirstFlow {
  /** The accepted messages, in the order in which the target accepted them. */
  readonly messages: readonly Member[];
  /** Those that the operation's own calls made. */
  readonly echoes: readonly Member[];
  /** Those that were accepted only after later ones. */
  readonly waiting: readonly Member[];
  /** Those that the receiver's own calls made. */
  readonly ofReceiver: readonly Member[];
  /** The last response to each of the others, and to the request if it was refused. */
  readonly refused: readonly Refusal[];
  readonly setupEvents: number;
  /** How long the operation must wait for the work that follows its setup. */
  readonly afterSetupMs: number;
  /** A worker made the calls, after the response. */
  readonly isLate: boolean;
}

interface Refusal {
  readonly member: Member;
  readonly outcome: Outcome | undefined;
  readonly words: string;
}

export async function firstFlow(flow: Flow, tools: TrialTools): Promise<FirstFlow> {
  const first = await play(flow, tools, 0);
  const isRefused = first.refused.some(({ member }) => member === flow.request);
  return isRefused && first.setupEvents > 0 ? play(flow, tools, EFFECT_WITHIN_MS / 2) : first;
}

async function play(flow: Flow, tools: TrialTools, afterSetupMs: number): Promise<FirstFlow> {
  const { signal, target } = tools.stage;
  const names = tools.builder.namesOf(`${flow.name}-first-${afterSetupMs}`);
  const trial = new Trial(tools, names, { kind: "clean", words: "", variant: "plain" });
  const { values, events: setupEvents } = await flow.setUp(trial.marker);
  trial.values = values;
  await sleep(afterSetupMs, undefined, { signal });
  const outcomes = new Map([[flow.request, await flow.begin(trial)]]);
  const response = outcomes.get(flow.request);
  const mayCallLater = response?.kind === "responded" && (response.status === 202 || hasWorkers(target.file.start));
  const isLate = mayCallLater && flow.isSilent;
  if (isLate) await sleep(EFFECT_WITHIN_MS, undefined, { signal });
  const echoes = flow.messages;
  const messages: Member[] = [];
  const waiting = new Set<Member>();
  if (trial.isAccepted) await flow.pay(trial, response, () => true, 0);
  const own = trial.isAccepted ? flow.messages.slice(0, EVENTS_MAX) : [];
  for (const ms of REDELIVERY_MS) {
    const open = own.filter((one) => !messages.includes(one) && (!outcomes.has(one) || trial.open.includes(one)));
    if (open.length > 0) await sleep(ms, undefined, { signal });
    for (const member of open) {
      const [outcome] = await trial.send([member], () => outcomes.size);
      outcomes.set(member, outcome);
      if (trial.hasAccepted(member)) messages.push(member);
      else waiting.add(member);
    }
  }
  const { refused: words } = trial.record({});
  const refused = [...outcomes].flatMap(([member, outcome]) => {
    const last = words[member.name];
    return last === undefined ? [] : { member, outcome, words: last };
  });
  const ofReceiver = trial.hasAccepted(flow.request) ? flow.messages.slice(own.length) : [];
  return { messages, echoes, waiting: [...waiting], ofReceiver, refused, setupEvents, afterSetupMs, isLate };
}

function hasWorkers(start: TrialTools["stage"]["target"]["file"]["start"]): boolean {
  return start?.compose !== undefined || Object.keys(start?.beside ?? {}).length > 0;
}

/** Throws if the target file must be wrong. */
export function checkAccepted({ name, request }: Flow, { messages, refused }: FirstFlow): void {
  const [first] = refused;
  if (first?.member === request)
    throw new Failure("not-ready", `operations.${name}: its plain request got ${first.words}, expected a success`);
  const events = refused.filter(({ member }) => member.way === "webhook");
  if (events[0] === undefined || messages.some(({ way }) => way === "webhook")) return;
  throw new Failure(
    "not-ready",
    `the target accepted none of Stripe's events after ${name}: ${events[0].member.name} got ${events[0].words}. Check \`route\` and \`secret\` in \`webhook\`. If it refuses types that it does not handle, list the others in \`webhook.events\``,
  );
}

/** What the trials leave out, and why they cannot show a pass. A server error may hide what a message does. */
export function remarksOn({ name }: Flow, { refused, ofReceiver }: FirstFlow) {
  const isError = ({ outcome }: Refusal): boolean => outcome?.kind !== "responded" || outcome.status >= 500;
  const adviceFor = ({ member }: Refusal): string =>
    member.name === RETURN
      ? "If the page calls your API, describe that request in `webhook.return`"
      : "If the endpoint does not subscribe to it, list the other types in `webhook.events`";
  const textOf = (one: Refusal): string =>
    `after ${name}, ${one.member.name} got ${one.words}, so it was left out. ${adviceFor(one)}`;
  const unsent = ofReceiver.map((one) => one.name).join(", ");
  return {
    obstacles: refused.filter(isError).map(textOf),
    omitted: [
      ...refused.filter((one) => !isError(one)).map(textOf),
      ...(unsent === "" ? [] : [`after ${name}, the receiver's own calls made events that were not sent: ${unsent}`]),
    ],
  };
}
