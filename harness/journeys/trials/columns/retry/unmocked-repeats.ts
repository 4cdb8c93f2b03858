/** Keeps a route from passing if its repeat sends a write again to a server that is no mock. */

import { isOfPort, type UnmockedCall } from "../../../../service/hooks/unmocked-calls.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export async function noteUnmockedRepeats(route: JourneyRoute): Promise<void> {
  const { run, name, target, learnt, service, plays, requests } = route;
  const { onceBy, route: own } = requests.main;
  const writes = onceBy === undefined ? [] : writesAmong(learnt.unmockedCalls, own);
  if (writes.length === 0 || run.facts.answer === "allowed") return;
  const play = await plays.begin(sequenceTrial("clean", [name, name]));
  const callsOfRequest = async (): Promise<readonly UnmockedCall[]> => {
    using calls = await service.running.unmockedCalls?.watch();
    await play.send([name], 0);
    await target.waits.drain(learnt.quietMs);
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    return calls?.list() ?? [];
  };
  const [first, second] = [await callsOfRequest(), await callsOfRequest()];
  for (const call of writes.filter((one) => isSentAgain(one, first, second)))
    run.candidates.leaveOpen(
      { situation: "retry", id: `a second ${call} that reaches no mock` },
      `a repeat ${isOfPort(call) ? `calls ${call} again, which` : `sends ${call} again, to a server that`} is no mock. Add a mock to \`dependencies\`, and pass its address in \`start.env\``,
      { blocksPass: true },
    );
}

/**
 * Lists the routes whose second call may have a second effect. That includes a port whose calls no hook has read. A
 * call like the route `own` may only forward it.
 */
export function writesAmong(calls: readonly UnmockedCall[], own: string): readonly string[] {
  const wordsOf = (route: string): string => route.replace(/^\S+ |\/[:{*][^/]*/g, "");
  const mayForward = (route: string): boolean => wordsOf(route) !== "/" && wordsOf(own).endsWith(wordsOf(route));
  const routes = new Set(calls.map(({ route }) => route));
  return [...routes].filter((route) => isOfPort(route) || (/^(POST|PATCH) /.test(route) && !mayForward(route)));
}

/** Whether the repeat makes all calls to this route again. The server can recognise one that has its earlier key. */
export function isSentAgain(route: string, first: readonly UnmockedCall[], second: readonly UnmockedCall[]): boolean {
  const earlier = first.filter((one) => one.route === route);
  const isNew = ({ key }: UnmockedCall): boolean => key === undefined || earlier.every((one) => one.key !== key);
  return earlier.length > 0 && second.filter((one) => one.route === route && isNew(one)).length >= earlier.length;
}
