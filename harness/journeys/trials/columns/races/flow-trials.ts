/**
 * Tests races that span several requests. A flow is the sequence of requests that one customer sends for one task.
 * These trials run a second customer's whole flow between two requests of the first customer.
 *
 * Take a form that fetches the next invoice number, and saves it with a later request. Each request is atomic.
 *
 * 1. flows/flows.ts sees that the first request reads the table that the second one writes.
 * 2. flows/second-customers.ts proposes a second customer, who writes another invoice.
 * 3. flows/two-flows.ts serves one customer after the other, and they get 100 and 101. Interleaved, both get 100.
 * 4. If the first request checks a limit, such as a stock, flows/flow-limits.ts changes the data so that only one
 *    customer can succeed. The trials then run again.
 */

import { Failure } from "../../../../core/fail.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { answerLine } from "../../../../model/run/answer-line.ts";
import { implied } from "../../../../model/run/candidates.ts";
import { BOUND_NAMES, BOUND_SETTINGS } from "../../../../model/run/effect-bound.ts";
import type { FlowPlan, SecondCustomer } from "../../../../model/run/flows.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { flowSendersOf } from "../../../play/steps/flow-steps.ts";
import { answerOf } from "../../experiments/bounds/answers.ts";
import { atLimit, limitsOfFlows } from "../../experiments/flows/flow-limits.ts";
import { bookedInTurn, type ReadyFlows } from "../../experiments/flows/flow-orders.ts";
import { type Flow, flowOf, flowsTo } from "../../experiments/flows/flows.ts";
import { memberOf } from "../../experiments/flows/running-flow.ts";
import { isFartherThan, secondCustomersOf } from "../../experiments/flows/second-customers.ts";
import { initialStateOf, interleave, readyFlows } from "../../experiments/flows/two-flows.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import { ask } from "../../experiments/unpromised.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { conflictFactsOf } from "./pairs.ts";

const FLOWS_MAX = { quick: 8, whole: 40 };

const IS_ALLOWED = implied("stale-read-allowed", "the target file lets this route trust its earlier steps");
const HAS_FAILED = implied("shorter-flow-failed", "a shorter flow to this request has failed");

interface FlowResult {
  readonly hasFailed?: true;
  /** Why the race between the two customers could not be tested. */
  readonly problem?: string | undefined;
  /** A warning that a simulated customer may not have acted as a real client does. */
  readonly doubt?: string | undefined;
}

export const flowsOf = onceFor((route: JourneyRoute) => flowsTo(route.request, conflictFactsOf(route)));

/**
 * Caches the prepared customers and their baselines for each route. If the trials of a route are interrupted and start
 * again, this preparation need not be repeated.
 */
const readyIn = onceFor((_: RouteRun) => new Map<string, ReadyFlows | string>());

export const tryFlows: Phase = async (route, { isQuick }) => {
  const { candidates } = route.run;
  const idOf = ({ early }: Flow): string => `a second flow after ${early.name}`;
  const most = FLOWS_MAX[isQuick ? "quick" : "whole"];
  let rule = answerOf(route, "staleRead") === BOUND_SETTINGS.staleRead.lenient ? IS_ALLOWED : undefined;
  const breaches: string[] = [];
  for (const flow of candidates.cut(flowsOf(route), { situation: "races", most, what: "flows to a route", idOf })) {
    const name = { situation: "races", id: idOf(flow) } as const;
    if (rule) candidates.settle(name, rule);
    const { hasFailed, problem, doubt } = rule ? {} : await tryFlow(route, flow, breaches);
    if (hasFailed) rule = HAS_FAILED;
    else if (problem)
      candidates.leaveOpen(name, `the requests of a second client did not run after ${flow.early.route}: ${problem}`);
    else if (doubt) candidates.leaveOpen(name, `${doubt}. ${adviceFor(route)}`);
  }
  if (breaches[0] && !rule) askAbout(route, breaches[0]);
};

/** Prepares the replay of a saved trial: recreates its two customers, and the checkpoint from which they start. */
export async function prepareFlows(route: JourneyRoute, { steps, second, edit }: FlowPlan): Promise<void> {
  const facts = conflictFactsOf(route);
  const flow = flowOf(
    steps.map((name) => facts.recording.named(name)),
    facts,
  );
  const plain = await ready(route, initialStateOf(flow, second), () => readyFlows(route, flow, second));
  const two = edit && typeof plain !== "string" ? await readyAtLimit(plain, edit) : plain;
  if (typeof two === "string")
    throw new Failure("usage", `the flow from ${flow.early.name} no longer works, because ${two}: run all of it again`);
}

function askAbout(route: JourneyRoute, breach: string): void {
  const [{ facts }, { strict, lenient }] = [route.run, BOUND_SETTINGS.staleRead];
  ask(route, "races", {
    name: `${facts.route} with ${BOUND_NAMES.staleRead}`,
    harms: ["twice"],
    message: `${facts.route}: ${breach}. Is that a bug?`,
    choices: [
      { when: "if that is a bug, to fail the run", line: answerLine(facts, "staleRead", strict) },
      { when: "if you intend that, to let it pass", line: answerLine(facts, "staleRead", lenient) },
    ],
  });
}

/** Races two customers through a flow. Adds to `breaches` each doubtful result, about which the run then asks. */
async function tryFlow(route: JourneyRoute, flow: Flow, breaches: string[]): Promise<FlowResult> {
  const recording = recordingOf(route);
  const [problems, whole, played]: [string[], SecondCustomer[], ReadyFlows[]] = [[], [], []];
  for (const second of secondCustomersOf(flow, recording)) {
    if (whole.some((other) => isFartherThan(second, other, recording))) continue;
    const two = await ready(route, initialStateOf(flow, second), () => readyFlows(route, flow, second));
    if (typeof two === "string") {
      problems.push(two);
      continue;
    }
    const result = await trySplits(two, breaches);
    if (result === "failed") return { hasFailed: true };
    played.push(two);
    // If both customers succeeded when interleaved, we need no second customer who shares less with the first. If both
    // succeed only one after the other, they may be sharing one cart, so go on to a customer who shares less.
    if (result === "both") whole.push(second);
    else if (bookedInTurn(two) === 2) continue;
    for (const edit of await limitsOfFlows(two)) {
      const last = await readyAtLimit(two, edit);
      if (typeof last === "string") return { problem: `${edit.words}, ${last}` };
      if ((await trySplits(last, breaches)) === "failed") return { hasFailed: true };
    }
  }
  return played.length > 0 ? { doubt: played.flatMap(({ doubts }) => [...doubts])[0] } : { problem: problems.at(-1) };
}

/**
 * Pauses the first customer while the second customer sends all requests. One trial pauses before the first customer's
 * last request. If there are more than two requests, another trial pauses after the first request.
 */
async function trySplits(two: ReadyFlows, breaches: string[]): Promise<"failed" | "both" | "one"> {
  let hasBoth = true;
  for (const split of new Set([two.flow.steps.length - 1, 1])) {
    const played = await two.route.run.try(planOf(two, split));
    if (played?.review.level === "failure") return "failed";
    const { booked, doubt, refusedLaterBy } = played?.play.end.flows ?? {};
    if (doubt && !refusedLaterBy) breaches.push(two.edit ? `${two.edit.words}, ${doubt}` : doubt);
    hasBoth &&= booked?.interleaved === 2;
  }
  return hasBoth ? "both" : "one";
}

function readyAtLimit(two: ReadyFlows, edit: NonNullable<FlowPlan["edit"]>): Promise<ReadyFlows | string> {
  return ready(two.route, `${two.initialState} ${edit.words}`, () => atLimit(two, edit));
}

async function ready({ run, requests }: JourneyRoute, id: string, build: () => Promise<ReadyFlows | string>) {
  const two = readyIn(run).get(id) ?? (await build());
  readyIn(run).set(id, two);
  if (typeof two === "string") return two;
  flowSendersOf(requests).set(two.initialState, async (play, { split }) => {
    const flows = await interleave(two, play, split);
    if (flows) play.end.flows = flows;
    await play.look();
    return flows !== undefined;
  });
  return two;
}

function planOf({ route, flow: { steps, places }, second, initialState, edit }: ReadyFlows, split: number): TrialPlan {
  const first = steps.map((step) => memberOf(step, "first"));
  const members = first.toSpliced(split, 0, ...steps.map((step) => memberOf(step, "second")));
  const names = steps.map(({ name }) => name);
  return sequenceTrial("variation", members, {
    story: initialState,
    phrases: names.toSpliced(split, 0, `a whole second flow${edit ? ` ${edit.words}` : ""}`),
    expects: [[]],
    flow: { steps: names, second, split, ...(edit && { edit }) },
    bound: {
      kind: "staleRead",
      effects: places.map((place) => ({ place })),
      words: "two flows end as in neither order",
      advice: adviceFor(route),
    },
  });
}

function adviceFor({ run }: JourneyRoute): string {
  return `If you intend that, add \`${answerLine(run.facts, "staleRead", BOUND_SETTINGS.staleRead.lenient)}\` to the target file`;
}
