/** Decides what one turn of a phase plays: its opening, its other trials, or those that it has postponed. */

import type { Extent, Part } from "../journey-route.ts";
import { type Agenda, type Task, TURN_MS } from "./agenda.ts";
import type { Listing } from "./derive-list.ts";

/** A faster restart is not worth postponing. */
const SLOW_RESTART_MS = 5_000;

/** Returns whether the route has finished the phase. */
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
  // An opening of duplicates takes long only if it is about to fail.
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
    // Finished parts stay finished, but no longer count as the whole list. Other results are kept by ending the turn.
    if (phase.hasParts) await share([]);
    else turn.yield();
  });
  if (opening) return false;
  begun.isParked = hasEnded && begun.postponed.length > 0;
  return hasEnded && !begun.isParked;
}

/** The end of a turn pays only if much other work waits. A route that needed a restart would need another one. */
function mayYield(agenda: Agenda, { phase, route: { run } }: Task): boolean {
  const hasMuchLeft = agenda.leftMs - agenda.leftMsOf(run.name, [phase]) > TURN_MS || !agenda.isSurveyed;
  return hasMuchLeft && !phase.restarts && run.plays.restartCount === 0 && agenda.listOf(run.name).sizes.size > 0;
}
