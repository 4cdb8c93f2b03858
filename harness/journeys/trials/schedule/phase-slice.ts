/**
 * A phase (one kind of trial on a route) runs in time slices, called turns. This file decides what one turn plays: the
 * opening (the trials most likely to find a defect), the other trials, or the trials that were postponed.
 */

import type { Extent, Part } from "../journey-route.ts";
import { type Agenda, type Task, TURN_MS } from "./agenda.ts";
import type { Listing } from "./derive-list.ts";

/** If restarting the service takes longer than this, the rerun that confirms a failure may be postponed. */
const SLOW_RESTART_MS = 5_000;

/** Plays one turn (time slice) of a phase, and returns whether the route has finished that phase. */
export async function playSlice(
  { agenda, ofWholeRun }: Listing,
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
  // Do not interrupt the first round of trials that send concurrent duplicates. If those trials are slow, they are
  // about to find a failure.
  const yields = mayYield(agenda, task) && !(opening && phase.situation === "at-once");
  // Give each time slice more time than the one before, because an interrupted phase must first repeat the experiments
  // that prepare its trials.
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
    await phase.play(route, { ...extent, opening, isFirstPass: !list.isSelected, share }, ofWholeRun);
    if (opening === undefined) return;
    list.openings.delete(phase);
    list.opened.add(phase);
    // The phase's first round of trials has ended, and the other trials run later. If the phase is split into parts,
    // clear this round's list of parts. Otherwise interrupt the phase with `yield`, which keeps its results so far.
    if (phase.hasParts) await share([]);
    else turn.yield();
  });
  if (opening) return false;
  begun.isParked = hasEnded && begun.postponed.length > 0;
  return hasEnded && !begun.isParked;
}

/**
 * Whether a phase may be interrupted to let other phases run. That helps only if much other work is waiting, and if the
 * service needs no restart to continue the phase.
 */
function mayYield(agenda: Agenda, { phase, route: { plays, name } }: Task): boolean {
  const hasMuchLeft = agenda.leftMs - agenda.leftMsOf(name, [phase]) > TURN_MS || !agenda.isSurveyed;
  return hasMuchLeft && !phase.restarts && plays.restartCount === 0 && agenda.listOf(name).sizes.size > 0;
}
