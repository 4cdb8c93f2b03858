/**
 * Prepares the second request of a race. It sends the requests that must come first, such as a sign-up.
 * Then it takes a checkpoint, and sends the second request once to see what it does.
 */

import { onceFor } from "../../../../core/once-for.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { isJobApart } from "./apart-jobs.ts";
import { recordingOf } from "./recording.ts";
import { RivalClient } from "./rival-client.ts";
import { type Sent, sendAction } from "./send-action.ts";
import type { Setup } from "./setups.ts";

export interface BuiltRival {
  readonly setup: Setup;
  readonly client: RivalClient;
  /** The preparing requests that succeeded, such as a sign-up, with their new responses. */
  readonly sent: readonly JourneyRequest[];
  /** The second request of the race, with its response and changes. Undefined if its preparation failed. */
  readonly rival?: JourneyRequest;
  /** Says which request failed, and how. */
  readonly problem?: string;
}

/** The most preparing requests to send. More would take longer than the race that they prepare. */
const PREREQUISITES_MAX = 40;

const builtIn = onceFor((_: RouteRun) => new Map<string, BuiltRival>());

/** Sends the requests that prepare a race, and then the competing request. The result is cached for each route. */
export async function buildRival(route: JourneyRoute, setup: Setup): Promise<BuiltRival> {
  const [known, id] = [builtIn(route.run), JSON.stringify([setup, route.plays.restoring])];
  if (!known.has(id)) {
    const plan = sequenceTrial("clean", [setup.action], startBefore(route, setup.anchor));
    await route.plays.send(plan, async (play) => known.set(id, await playSetup(route, play, setup)));
  }
  return known.get(id) as BuiltRival;
}

/** Registers the checkpoint before a recorded request. */
export function startBefore(route: JourneyRoute, name: string): { readonly story?: string } {
  if (name === route.name) return {};
  route.checkpoints.set(`before ${name}`, recordingOf(route).named(name).before);
  return { story: `before ${name}` };
}

async function playSetup(route: JourneyRoute, play: Play, setup: Setup): Promise<BuiltRival> {
  const recording = recordingOf(route);
  const [action, steps] = [recording.named(setup.action), setup.prerequisites.map((name) => recording.named(name))];
  const sent: JourneyRequest[] = [];
  const client = new RivalClient(recording, setup);
  const built = { setup, client, sent };
  if (steps.length > PREREQUISITES_MAX)
    return { ...built, problem: `${action.route} needs more than ${PREREQUISITES_MAX} earlier requests` };
  const failed = new Map<JourneyRequest, string>();
  const problemOfSource = (one: JourneyRequest) =>
    recording
      .sourcesOf(one)
      .map((source) => failed.get(source))
      .find(Boolean);
  // If a request that prepares the race fails, the loop below still continues. The race may not need that request, for
  // example if it applies a coupon that is already used up.
  const isPolled = (table: string): boolean => route.target.polls.reads(table);
  const leftJobs = steps.filter((step, at) => isJobApart(step, steps.slice(at + 1), isPolled));
  for (const step of steps) {
    const lack = problemOfSource(step);
    const send = () => sendAction(route, play, step, client.copyOf(step), leftJobs.includes(step));
    const { exchange, problem }: Sent = lack ? { problem: lack } : await sendAnew(client, step, send);
    if (problem) failed.set(step, problem);
    else if (exchange) sent.push(exchange);
  }
  if (leftJobs.length > 0) await route.target.waits.settle(route.learnt.quietMs, route.target.polls.jobPeriodMs);
  const lack = problemOfSource(action);
  if (lack) return { ...built, problem: lack };
  client.renewAction();
  const { exchange, problem } = await sendAction(route, play, action, client.copyOf(action));
  const words = problem && [...[...failed.values()].slice(0, 1), problem].join(", and then ");
  return { ...built, ...(exchange && { rival: exchange }), ...(words && { problem: words }) };
}

/**
 * Sends a preparing request, such as a sign-up, with new ids and names. If the service refuses it, this tries again
 * with new free texts too, because a title, for example, may have to be unique.
 */
async function sendAnew(client: RivalClient, step: JourneyRequest, send: () => Promise<Sent>): Promise<Sent> {
  client.renew(step, ["key", "id", "name"]);
  let sent = await send();
  if (sent.problem && client.renew(step, ["text"])) {
    client.renew(step, ["key"]);
    sent = await send();
  }
  if (sent.exchange && !sent.problem) client.take(step, sent.exchange.response);
  return sent;
}
