/**
 * Two customers each send a sequence of requests (a flow), starting from the same checkpoint. This file runs one flow
 * after the other, or runs the whole second flow between two requests of the first flow.
 */

import { breachOfFlows, type FlowEnd, type SecondCustomer } from "../../../../model/run/flows.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { startBefore } from "../rivals/build-rival.ts";
import { mayDependOn } from "../rivals/conflicts.ts";
import { recordingOf } from "../rivals/recording.ts";
import { FlowClient, renewedValues } from "./flow-client.ts";
import {
  bookedInTurn,
  comparedWithTurns,
  noteUnread,
  type Order,
  type ReadyFlows,
  type TwoFlows,
} from "./flow-orders.ts";
import { type Flow, stepsAfter } from "./flows.ts";
import { RunningFlow, type Side } from "./running-flow.ts";

/**
 * Prepares the second customer, for example with a sign-up. Then gets two baselines by serving one customer after the
 * other, once with each customer first. Returns the reason as a string if a customer fails even without a competitor,
 * or gets no definite response.
 */
export async function readyFlows(
  route: JourneyRoute,
  flow: Flow,
  second: SecondCustomer,
): Promise<ReadyFlows | string> {
  const recording = recordingOf(route);
  const steps = [...flow.steps, ...stepsAfter(flow, recording)];
  const values = new Map(renewedValues({ steps }, second, recording).map((one) => [one, one.next()]));
  const replaces = flow.steps.find((one) => recording.credentialsOf(one).length > 0) ?? flow.early;
  const clients = {
    first: new FlowClient(recording, new Map()),
    second: new FlowClient(recording, values, { ...second, replaces }),
  };
  const initialState = initialStateOf(flow, second);
  let [problem, start]: [string | undefined, Checkpoint] = [undefined, flow.early.before];
  if (second.setup.length > 0)
    await route.plays.send(sequenceTrial("clean", second.setup, startBefore(route, flow.early.name)), async (play) => {
      const sources = recording.withSources(flow.steps);
      problem = undefined;
      for (const step of second.setup.map((name) => recording.named(name))) {
        const { stop } = await new RunningFlow(route, play, clients.second, "second").send([step]);
        // A failed request matters only if the customer's later requests need a value from it. For example, a checkout
        // may still work after the service has refused a coupon that was already used.
        problem = sources.includes(step) ? stop?.problem : undefined;
        if (problem) return;
      }
      start = await route.target.state.checkpoint();
    });
  route.checkpoints.set(initialState, start);
  return problem ?? withOrders({ route, flow, second, clients, initialState, doubts: new Set() });
}

export async function withOrders(two: TwoFlows): Promise<ReadyFlows | string> {
  const ready = await playOrders(two);
  if (typeof ready === "string" || bookedInTurn(ready) === 2) return ready;
  // It seems that only one customer got the full effect. If the service refused the later customer in both baselines,
  // that is certain. Otherwise, run the baselines again, because the customers' rows may have differed by chance.
  return Object.values(ready.orders).every(([, next]) => next.stop) ? ready : playOrders(two);
}

async function playOrders(two: TwoFlows): Promise<ReadyFlows | string> {
  const problemOf = ([one, next]: Order) => (one.stop ?? (next.isUndecided ? next.stop : undefined))?.problem;
  const second = await inTurn(two, "second");
  const first = problemOf(second) ? second : await inTurn(two, "first");
  const ready = problemOf(first) ?? { ...two, orders: { first, second } };
  if (typeof ready !== "string") for (const order of [first, second]) noteUnread(ready, order);
  return ready;
}

/**
 * Sends all requests of the customer `side`, and then all requests of the other customer. Before that, the optional
 * `edit` changes the stored data, for example to lower a stock. If `edit` returns false, no request is sent.
 */
export async function inTurn(two: TwoFlows, side: Side, edit?: () => Promise<boolean>): Promise<Order> {
  const { route, flow, initialState } = two;
  let order: Order | undefined;
  await route.plays.send(sequenceTrial("clean", [route.name], { story: initialState }), async (play) => {
    order = [running(two, play, side), running(two, play, side === "first" ? "second" : "first")];
    if (edit && !(await edit())) return;
    for (const one of order) if ((await one.send(flow.steps)).stop) return;
  });
  return order as Order;
}

/**
 * The first customer sends `split` requests, the second customer sends all requests, and then the first sends the rest.
 * Returns undefined if the first customer stops before the second begins, or if a request gets no definite response.
 */
export async function interleave(two: ReadyFlows, play: Play, split: number): Promise<FlowEnd | undefined> {
  const { route, flow } = two;
  const first = await running(two, play, "first").send(flow.steps.slice(0, split));
  if (first.stop) return undefined;
  const second = await running(two, play, "second").send(flow.steps);
  await first.send(flow.steps.slice(split));
  if (first.isUndecided || second.isUndecided) return undefined;
  const end = comparedWithTurns(two, [second, first]);
  if (!end.doubt && breachOfFlows(end) === undefined) return end;
  const later = stepsAfter(flow, recordingOf(route));
  for (const step of later) for (const one of [first, second]) await one.send([step]);
  const [refusal] = [first, second].flatMap(({ stop }) => (stop?.isRefusal ? stop.step : []));
  const isCheck = refusal && flow.places.some((place) => mayDependOn(refusal, place));
  return isCheck ? { ...end, refusedLaterBy: refusal.route } : end;
}

function running({ route, clients }: TwoFlows, play: Play, side: Side): RunningFlow {
  return new RunningFlow(route, play, clients[side].anew(), side);
}

export function initialStateOf({ early }: Flow, { setup, renews, customerOf }: SecondCustomer): string {
  const user = customerOf ? `the user of ${customerOf}` : renews === "nothing" ? "the same user" : "a new user";
  const more = [renews === "texts" && "with other texts", setup.length > 0 && `after its own ${setup.join(", ")}`];
  return [`from ${early.name}, for ${user}`, ...more].filter(Boolean).join(" ");
}
