/** Decides what one turn of a phase plays: its likeliest trials, its other trials, or those that it has postponed. */

import type { Extent, Part } from "../journey-route.ts";
import { type Agenda, type Task, TURN_MS } from "./agenda.ts";
import type { Listing } from "./derive-list.ts";

/** Confirmations are postponed only if a restart takes longer than this. */
const SLOW_RESTART_MS = 5_000;

/** Plays one turn of a phase, and returns whether the route has finished that phase. */
export async function playSlice(
  { agenda, routes }: Listing,
  task: Task,
  extent: Pick<Extent, "isQuick" | "triesJob">,
): Promise<boolean> {
  const { phase, route } = task;
  const [{ turn }, list] = [route.run, agenda.listOf(route.run.name)];
  const begun = list.workOn(phase);
  if (begun.isParked) {
    for (const conclude of begun.postponed) await conclude();
    return true;
  }
  const opening = list.openings.has(phase) ? agenda.opening : undefined;
  // Never interrupt the opening of duplicates, because it is slow only when it is about to find a failure.
  const yields = mayYield(agenda, task) && !(opening && phase.situation === "at-once");
  // Each turn is longer than the one before, because it repeats the probes of its phase.
  const endsAt = performance.now() + TURN_MS * (1 + begun.turns);
  const mayPostpone = yields && phase.mayPostpone && agenda.costs.restartMs > SLOW_RESTART_MS;
  const slice = {
    title: phase.title,
    isOver: () => yields && performance.now() > endsAt,
    onTrial: () => (begun.trials += 1),
    postponed: mayPostpone ? begun.postponed : undefined,
  };
  const share = async (parts: readonly Part[]) =>
    void ((await begun.parts.play(agenda.progress?.openParts(route, parts) ?? parts)) || turn.yield());
  const hasEnded = await turn.take(slice, async () => {
    await phase.play(route, { ...extent, opening, share }, [...routes.values()]);
    if (opening === undefined) return;
    list.openings.delete(phase);
    // End the opening without ending the phase: clear the list of parts, or else yield, which keeps the results so far.
    if (phase.hasParts) await share([]);
    else turn.yield();
  });
  if (opening) return false;
  begun.isParked = hasEnded && begun.postponed.length > 0;
  return hasEnded && !begun.isParked;
}

/** Whether a phase may be interrupted. That helps only if much other work waits, and if resuming needs no restart. */
function mayYield(agenda: Agenda, { phase, route: { run } }: Task): boolean {
  const hasMuchLeft = agenda.leftMs - agenda.leftMsOf(run.name, [phase]) > TURN_MS || !agenda.isSurveyed;
  return hasMuchLeft && !phase.restarts && run.plays.restartCount === 0 && agenda.listOf(run.name).sizes.size > 0;
}
