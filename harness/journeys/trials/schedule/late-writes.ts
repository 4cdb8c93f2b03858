/**
 * Finds the trial that caused a delayed write, which arrived after that trial had ended. It bisects the recent trials
 * by rerunning them and waiting. The remaining trial then runs with a final wait, so that its result includes the
 * write.
 */

import { endingWith } from "../../../model/run/trial-steps.ts";
import { isExtra, placeOfWrong } from "../../../model/run/wrong-place.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import { type EndedTrial, LATE_WRITE_MS, type Observation } from "../../play/background/stray-writes.ts";
import { isWrong } from "../../play/ending/ending.ts";
import type { RouteRun } from "../../play/route-run.ts";

/** Extra waiting time, because a timer in the service may fire later than it did the first time. */
const MARGIN_MS = 500;
const WAIT_MS_MAX = 10_000;
const SEARCHES_MAX = 3;

interface Suspect extends EndedTrial {
  readonly run: RouteRun;
}

/** Waits for timers that recent trials started in the service, before a kill or the end of the run cancels them. */
export async function awaitLateWrites(run: RouteRun): Promise<void> {
  const fromMs = Date.now();
  const wrong = await wrongAfterWait(run, LATE_WRITE_MS);
  run.setting.target.strays.noteObservation({ route: run.name, wrong, atMs: Date.now() }, fromMs);
}

/** Finds the cause of each delayed write seen so far. `runs` lists the routes whose recorded requests still work. */
export async function traceLateWrites(run: RouteRun, runs: readonly RouteRun[]): Promise<void> {
  const { strays } = run.setting.target;
  const observerOf = ({ route }: Observation): RouteRun => runs.find(({ name }) => name === route) ?? run;
  const freshIn = (seen: Observation): readonly string[] =>
    seen.wrong.filter((one) => needsSearch(observerOf(seen), one));
  const first = strays.observations.find((seen) => freshIn(seen).length > 0);
  // The latest trials may have started timers too, whose writes the search would hide or blame on another trial.
  if (first) await awaitLateWrites(observerOf(first));
  for (const seen of strays.observations.splice(0)) {
    const fresh = freshIn(seen);
    const isTraced = fresh.length > 0 && (await trace({ ...seen, wrong: fresh }, observerOf(seen), runs));
    for (const one of fresh) strays.noteSearch(one, isTraced);
    const { wrong, victim } = seen;
    if (victim) strays.onceTraced(wrong, () => observerOf(seen).explain(victim));
  }
}

/** A search finds nothing if an experiment has caused the write. A later trial may cause the same, so it gets a search. */
function needsSearch(observer: RouteRun, wrong: string): boolean {
  const { strays } = observer.setting.target;
  const most = isEffect(observer, wrong) ? SEARCHES_MAX : 1;
  return !strays.isTraced(wrong) && strays.searchesFor(wrong) < most && !observer.findings.hasFailedAt(wrong);
}

function isEffect({ setting }: RouteRun, wrong: string): boolean {
  const change = { kind: "insert", place: placeOfWrong(wrong), cells: {} } as const;
  return isExtra(wrong) && !setting.target.noise.mayBeOfTimer(change);
}

/** Bisects the suspected trials to find the cause of one delayed write. Returns false if no cause was found. */
async function trace(observation: Observation, observer: RouteRun, runs: readonly RouteRun[]): Promise<boolean> {
  const { wrong, atMs, victim } = observation;
  const { service, target } = observer.setting;
  const places = wrong.map(placeOfWrong).join(", ");
  service.trialWatch?.tell(`tracing a late write to ${places}`);
  // The write may be older than all suspects, so its time gives only a lower bound for the delay.
  const waitMsOf = ([oldest]: readonly EndedTrial[]) =>
    Math.min(Math.max(atMs - (oldest?.beganAtMs ?? atMs) + MARGIN_MS, LATE_WRITE_MS), WAIT_MS_MAX);
  const reproduces = async (some: readonly Suspect[], waitMs = waitMsOf(some)): Promise<boolean> =>
    (await wrongAfter(some, observer, waitMs)).some((one) => wrong.includes(one));
  let suspects = observation.suspects.flatMap((one) =>
    runs.flatMap((run) => (run.name === one.route ? { ...one, run } : [])),
  );
  const situation = suspects.map(({ run, plan }) => run.player.situationOf(plan)).at(-1) ?? "retry";
  const candidate = { situation, id: `a late write to ${places}` };
  if (await reproduces([], waitMsOf(suspects))) {
    observer.candidates.leaveOpen(
      candidate,
      `${places} also changes seconds after a clean request, and that write got no trial`,
    );
    return true;
  }
  while (suspects.length > 1) {
    const middle = Math.floor(suspects.length / 2);
    suspects = (await reproduces(suspects.slice(middle))) ? suspects.slice(middle) : suspects.slice(0, middle);
  }
  const [cause] = suspects;
  if (cause !== undefined) {
    const seconds = Math.ceil(waitMsOf(suspects) / 1000);
    const played = await cause.run.try(
      endingWith(
        { ...cause.plan, phrases: [cause.plan.words], waitsMs: 1000 * seconds },
        `, and a wait of ${seconds} s`,
      ),
    );
    // The write is explained even if its trial passes: a correct service may retry late,
    // and so write into the next trial's state.
    if ((played && isWrong(played.review)) || (await reproduces(suspects))) return true;
  }
  // If the delayed write spoiled a trial (`victim`), the scorecard already shows that trial and needs no further entry.
  if (victim !== undefined || !wrong.some((one) => isEffect(observer, one))) return false;
  observer.candidates.leaveOpen(
    candidate,
    `a write to ${places} came after its trial had ended, and no trial caused it again. Look for a timer that writes there`,
    { blocksPass: true },
  );
  target.strays.onceTraced(wrong, () => observer.candidates.withdraw(candidate));
  return false;
}

/** Reruns the suspected trials without recording them, and returns the unexpected writes seen during or after them. */
async function wrongAfter(
  suspects: readonly Suspect[],
  observer: RouteRun,
  waitMs: number,
): Promise<readonly string[]> {
  const { strays } = observer.setting.target;
  const wrong: string[] = [];
  strays.lastLook = undefined;
  strays.observations.length = 0;
  for (const [index, { run, plan }] of suspects.entries()) {
    const played = await run.player.play(plan, false);
    if (played === null) continue;
    strays.noteTrial({ route: run.name, plan, beganAtMs: played.play.base.atMs });
    if (index > 0) wrong.push(...run.player.wrongWritesOf(played.play));
  }
  wrong.push(...(await wrongAfterWait(observer, waitMs)));
  return [...wrong, ...strays.observations.splice(0).flatMap((one) => one.wrong)];
}

/** Sends one normal request, waits, and returns the unexpected writes. A delayed write may depend on that request's rows. */
async function wrongAfterWait({ name, setting, player }: RouteRun, waitMs: number): Promise<readonly string[]> {
  const play = await setting.plays.send(sequenceTrial("clean", [name]), (one) => one.send([name], 0));
  await player.awaitTimers(waitMs);
  await setting.target.waits.settle(setting.learnt.quietMs, POLL_MS_MAX);
  await play.look();
  return player.wrongWritesOf(play);
}
