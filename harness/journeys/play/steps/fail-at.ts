/** Injects the fault of a trial at its statement or call. */

import { isGenerated } from "../../../model/run/generated-plan.ts";
import type { HandlerFault, HandlerPoint } from "../../../model/run/trial-plan.ts";
import { deferred } from "../../../service/deferred.ts";
import type { Arm } from "../../../service/failpoints.ts";
import { until } from "../../../service/until.ts";
import type { Process } from "../background/job-pace.ts";
import { ANY_TABLE } from "../background/polls.ts";
import { outlastJob, retryAfterDecline } from "../follow-up/final-failures.ts";
import type { Breakpoint } from "../gate/breakpoints.ts";
import type { Play } from "../play.ts";
import { ArmedBreakpoint } from "./armed-breakpoint.ts";
import { watchClaims } from "./claim-watch.ts";
import { Rival } from "./rival.ts";
import { HOLD_MS } from "./rival-waits.ts";
import { givesUpOnCall } from "./slow-provider.ts";
import { actionOf, callsInDoubtOf, faultStepOf, mayBeRetried, OTHER_REPLICA, type StepOf } from "./step-choices.ts";

/** How long to wait before killing a process, so that a response that it has already sent can reach the client. */
const BEFORE_KILL_MS = 30;
/** How long to wait after a disconnect, so that the server notices the closed connection. */
const AFTER_DISCONNECT_MS = 50;

/** A `performance.now()` value, and how many steps the gate had observed by then. */
interface Moment {
  readonly at: number;
  readonly steps: number;
}

/** Sends a request, and injects the fault. Returns false if the request never reached the step to fail. */
export async function failAt(play: Play, { member, fault, hasDuplicate }: StepOf<"fail">): Promise<boolean> {
  const { service, target, requests } = play.setting;
  const { trial } = play;
  const { id, form, at, isAfter = id === "reply-lost", holdsMs = 0 } = fault;
  if (fault.isStrict) play.end.isStrict = true;
  if (form === "disconnect") return disconnectAt(play, member, at);
  const names = trial.namesOf(play.memberOf(member));
  const send = () =>
    play.send([member], 0, { isThroughLink: id === "response-lost", isFaulted: !at.isLate, delayMs: holdsMs });
  if (at.verb !== undefined) {
    await service.running.controls.sqlite?.chooseWrite({ table: at.place, verb: at.verb }, (release) => {
      play.end.openTransaction = { store: "SQLite", hasEndedTrial: true };
      return target.restarts.all(release);
    });
    return service.faults.around({ fault: "write-refused", moment: 1 }, names, send);
  }
  const { kind } = requests.named(member).job ?? {};
  const killsCommand = id === "kill" && !at.isLate && (kind === "command" || kind === "start");
  const step = killsCommand ? ({ fault: "kill-command" } as const) : faultStepOf(fault, names.operation);
  if (id === "response-lost") return service.faults.around(step, names, send);
  const rival = new Rival(play, member);
  using _ = at.isLate || id === "kill" ? watchClaims(play) : undefined;
  let breakpoint: ArmedBreakpoint | undefined;
  let isReached = false;
  let hit: Process = 0;
  let effectsBefore: number | undefined;
  let failure: Moment | undefined;
  const effects = (): number => target.gate.observed.filter(({ isDurable }) => isDurable).length;
  const arm: Arm = (strike) => {
    const onHit: Breakpoint["onHit"] = async (process) => {
      hit = process;
      effectsBefore = effects();
      if (hasDuplicate) await rival.run(OTHER_REPLICA);
      if (id === "kill") await until(() => play.outcomes.length > 0, BEFORE_KILL_MS);
      const words = id === "kill" ? `${isAfter ? "after" : "before"} ${at.place}` : at.place;
      await strikeAt(process, words, strike);
      noteCallsInDoubt(play, id, at);
      if (form === "timeout" && !(await givesUpOnCall(play, at, holdsMs))) play.end.hasOutwaitedProvider = true;
      if (form === "outage") target.gate.outage = { place: at.place, failed: 1 };
      failure = { at: performance.now(), steps: target.gate.observed.length };
      return actionOf(fault);
    };
    breakpoint = new ArmedBreakpoint(play, { at, isAfter, onHit });
    return breakpoint.disarm;
  };
  const work = async (): Promise<void> => {
    await send();
    isReached = (await breakpoint?.untilHit()) ?? false;
    await rival.ended;
    if (failure && mayBeRetried(fault) && !play.end.hasOutwaitedProvider) noteFailedCall(play, fault, failure);
    if (!hasDuplicate && !form && play.open.length > 0 && effects() === effectsBefore)
      play.stoppedAfter = effectsBefore;
    if (id === "kill" && !killsCommand) await target.restarts.beforeStart();
  };
  // Inside `gate.asking`, the startup statements of a restarted process are not mistaken for background polling.
  await target.gate.asking(() => service.faults.around(step, names, work, arm));
  if (id === "kill" && !killsCommand) await target.restarts.afterStart();
  if (isReached && fault.thenKills) {
    await target.waits.settle(BEFORE_KILL_MS);
    let killed: Promise<unknown> = Promise.resolve();
    const kill: Arm = (strike) => {
      killed = strikeAt(hit, `after ${at.place} had failed`, strike).then(() => noteCallsInDoubt(play, "kill", at));
      return () => undefined;
    };
    const untilStart = () => killed.then(() => target.restarts.beforeStart());
    await target.gate.asking(() => service.faults.around({ fault: "kill-worker" }, names, untilStart, kill));
    await target.restarts.afterStart();
  }
  // Any worker may take over an interrupted job, so the trial must wait until each polling loop has run again.
  if (at.isLate) target.polls.wrote([ANY_TABLE]);
  if (isReached && form === "decline") await retryAfterDecline(play, member);
  if (isReached && form === "outage") await outlastJob(play, member, at.place);
  return isReached;
}

function noteFailedCall({ target, setting }: Play, { id, form, at }: HandlerFault, failure: Moment): void {
  const usual = setting.baselines.trials[0]?.end.changes.filter(({ place }) => place === at.place) ?? [];
  target.scheduled.failedCall = {
    place: at.place,
    isReplyLost: id === "reply-lost",
    // The gate sees the end of a throttled call after its fault.
    callsLeft: Math.max(0, usual.length - (at.statement?.nth ?? 1)) + Number(form === "throttle"),
    at: failure.at,
    steps: { atFault: failure.steps, atResponse: target.gate.observed.length },
  };
}

function noteCallsInDoubt({ end, setting, trial }: Play, id: HandlerFault["id"], at: HandlerPoint): void {
  // `callsInDoubt` lists the only calls whose outcome the service may not know after this fault. Leave the list unset
  // in a fuzzed trial, because that trial has more faults, and they may leave the outcome of other calls unknown too.
  if (isGenerated(trial.plan)) return;
  end.callsInDoubt = [...(end.callsInDoubt ?? []), ...callsInDoubtOf(id, at, setting.target.gate.begunCalls)];
}

/** Disconnects the client while its request is paused at `at`, sends a retry, and then resumes the first request. */
async function disconnectAt(play: Play, member: string, at: HandlerPoint): Promise<boolean> {
  const { target, learnt, requests } = play.setting;
  const { promise: hangsUp, resolve: hangUp } = deferred();
  const rival = new Rival(play, member);
  const onHit = async (): Promise<"go"> => {
    hangUp();
    await until(() => play.outcomes.length > 0, HOLD_MS.least);
    target.gate.touch();
    await until(() => target.waits.isSettled(AFTER_DISCONNECT_MS), HOLD_MS.least);
    const { length } = target.gate.observed;
    await rival.run(OTHER_REPLICA);
    const next = target.gate.observed
      .slice(length)
      .find((one) => one.at.kind === "lookup" || one.at.place === at.place);
    if (next?.at.kind === "call") play.end.hasBlindCall = true;
    return "go";
  };
  const breakpoint = new ArmedBreakpoint(play, { at, isAfter: at.kind === "call", onHit });
  // The handler keeps running after the disconnect, and its statements must not count as background work.
  return target.gate.asking(async () => {
    try {
      await play.send([member], 0, { hangsUp });
      return await breakpoint.untilHit();
    } finally {
      breakpoint.disarm();
      await rival.ended;
      await target.waits.settle(learnt.quietMs + AFTER_DISCONNECT_MS + requests.named(member).tookMs);
    }
  });
}

function strikeAt(process: Process, words: string, strike: Parameters<Arm>[0]): Promise<unknown> {
  return typeof process === "number" ? strike(process, words) : strike(null, words, process);
}
