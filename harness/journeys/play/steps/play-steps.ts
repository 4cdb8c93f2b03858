/** Executes the steps of a trial: sends the requests, and sets the breakpoints that pause them or inject faults. */

import { setTimeout as sleep } from "node:timers/promises";
import { deferred } from "../../../environment/deferred.ts";
import { until } from "../../../environment/until.ts";
import type { FaultStep } from "../../../model/run/fault.ts";
import { isGenerated } from "../../../model/run/generated-plan.ts";
import type { HandlerFault, HandlerPoint, ObjectStep } from "../../../model/run/trial-plan.ts";
import type { Arm } from "../../../runner/faults/placed-fault.ts";
import { underFault } from "../../../runner/trials/handler-fault.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import type { Process } from "../background/job-pace.ts";
import { ANY_TABLE } from "../background/polls.ts";
import { outlastJob, retryAfterDecline } from "../follow-up/final-failures.ts";
import type { Action, Breakpoint } from "../gate/breakpoints.ts";
import type { Play } from "../play.ts";
import { POLL_MS_MAX, QUIET_MS } from "../service/restorable-target.ts";
import { watchClaims } from "./claim-watch.ts";
import { RivalProgress } from "./rival-progress.ts";
import { givesUpOnCall } from "./slow-provider.ts";

/**
 * The bounds for pausing a request at a breakpoint. A longer pause could trigger a timeout in the service, so
 * only a competitor that is still at work gets more.
 */
const HOLD_MS = { least: 250, most: 1_300, atWork: 4_000 };
/** The delay before a kill, in which a response that is already on its way can reach the client. */
const BEFORE_KILL_MS = 30;
/** The extra time that background work gets to reach a breakpoint on a busy machine. */
const LATE_MS = 300;

/** The job of a competing request counts as finished after this silence. If it wrote last, it could hide a stale write. */
const OTHER_JOB_MS = 80;
/** A server notices a closed connection in this time. */
const AFTER_DISCONNECT_MS = 50;

type StepOf<Kind> = Extract<ObjectStep, { do: Kind }>;

/** Returns false if a breakpoint was missed. Between steps, waits for the polls with an interval up to `pollMsMax`. */
export async function takeSteps(play: Play, pollMsMax: number): Promise<boolean> {
  const { target, quietMs } = play.setting;
  const { steps, kind } = play.trial.plan;
  for (const [index, step] of steps.entries()) {
    if (index > 0) await target.settle(quietMs, pollMsMax);
    // The job of an earlier request may send a statement like the one to fail, and so take the fault of the handler.
    if (step.do === "fail" && !step.fault.at.isLate && steps[index - 1]?.do === "deliver") {
      await target.drain(quietMs);
      await target.settle(quietMs, POLL_MS_MAX);
    }
    if ("agedMs" in step) {
      if (step.do === "deliver") await target.settle(quietMs, POLL_MS_MAX);
      await play.ageTo(step.agedMs, false);
      if (step.do === "deliver") await target.settle(quietMs, POLL_MS_MAX);
      // Reset the simulated time, because this step takes a new lease that must be able to expire too.
      delete play.end.agedMs;
    }
    if (step.do === "deliver" && step.members.length === 0) continue;
    // A repeat goes to another replica, which has nothing of the first request in its memory.
    if (step.do === "deliver") await play.send(step.members, kind === "repeat" ? index : 0, step);
    else if (step.do === "overtake" ? !(await overtake(play, step)) : step.do !== "fail" || !(await failAt(play, step)))
      return false;
  }
  return true;
}

async function overtake(
  play: Play,
  {
    members: [held = "", other, third],
    at,
    isAfter,
    pauseMs,
    untilPassed,
    thenFails,
    otherWaitsAt,
  }: StepOf<"overtake">,
): Promise<boolean> {
  const [rival, nextRival] = [new Rival(play, other), new Rival(play, third, false)];
  const first = deferred();
  const onHit: Breakpoint["onHit"] = async (process) => {
    if (pauseMs !== undefined) {
      await play.ageTo(pauseMs, false);
      play.end.hasExpired = true;
    }
    // A job may begin before the client has the id that the competing request needs.
    if (other && play.setting.requestOf(other).follows) await until(() => play.outcomes.length > 0, HOLD_MS.most);
    // A pause after a statement tests in-memory state, so the competing request must go to the same process.
    const replica = isAfter ? Number(process) || 0 : 1;
    await (otherWaitsAt ? rival.runUpTo(otherWaitsAt, first.promise) : rival.run(replica, untilPassed && at));
    if (third !== undefined) await nextRival.run(replica);
    if (!thenFails || play.open.length > 0) return "go";
    play.end.hasLateFault = true;
    return "fail";
  };
  const breakpoint = new ArmedBreakpoint(play, { at, isAfter: isAfter ?? false, onHit });
  try {
    await play.send([held], 0);
    return (await breakpoint.untilHit()) && (otherWaitsAt === undefined || rival.hasWaited);
  } finally {
    first.resolve();
    breakpoint.disarm();
    await Promise.all([rival.ended, nextRival.ended]);
  }
}

/** Sends a request, and injects the fault. Returns false if the request never reached the step to fail. */
export async function failAt(play: Play, { member, fault, hasDuplicate }: StepOf<"fail">): Promise<boolean> {
  const { tools, target } = play.setting;
  const { trial } = play;
  const { id, form, at, isAfter = id === "reply-lost", holdsMs = 0 } = fault;
  if (fault.isStrict) play.end.isStrict = true;
  if (form === "disconnect") return disconnectAt(play, member, at);
  const names = trial.namesOf(play.memberOf(member));
  const send = () =>
    play.send([member], 0, { isThroughLink: id === "response-lost", isFaulted: !at.isLate, delayMs: holdsMs });
  if (at.verb !== undefined) return underFault(tools, { trial, member: play.memberOf(member), fault, send });
  const step = faultStepOf(fault, names.operation);
  if (id === "response-lost") return tools.faults.around(step, names, send);
  const rival = new Rival(play, member);
  using _ = at.isLate || id === "kill" ? watchClaims(play) : undefined;
  let breakpoint: ArmedBreakpoint | undefined;
  let isReached = false;
  let hit: Process = 0;
  let effectsBefore: number | undefined;
  const effects = (): number => target.gate.observed.filter(({ isDurable }) => isDurable).length;
  const arm: Arm = (strike) => {
    const onHit: Breakpoint["onHit"] = async (process) => {
      hit = process;
      effectsBefore = effects();
      if (hasDuplicate) await rival.run(1);
      if (id === "kill") await until(() => play.outcomes.length > 0, BEFORE_KILL_MS);
      const words = id === "kill" ? `${isAfter ? "after" : "before"} ${at.place}` : at.place;
      await strikeAt(process, words, strike);
      noteCallsInDoubt(play, id, at);
      if (form === "timeout" && !(await givesUpOnCall(play, at, holdsMs))) play.end.hasOutwaitedProvider = true;
      if (form === "outage") target.gate.outage = { place: at.place, failed: 1 };
      return actionOf(fault);
    };
    breakpoint = new ArmedBreakpoint(play, { at, isAfter, onHit });
    return breakpoint.disarm;
  };
  const work = async (): Promise<void> => {
    await send();
    isReached = (await breakpoint?.untilHit()) ?? false;
    await rival.ended;
    if (!hasDuplicate && !form && play.open.length > 0 && effects() === effectsBefore)
      play.stoppedAfter = effectsBefore;
    if (id === "kill") await target.beforeStart();
  };
  // `asking` keeps the startup statements of a restarted process from being mistaken for polling.
  await target.gate.asking(() => tools.faults.around(step, names, work, arm));
  if (id === "kill") await target.afterStart();
  if (isReached && fault.thenKills) {
    await target.settle(BEFORE_KILL_MS);
    let killed: Promise<unknown> = Promise.resolve();
    const kill: Arm = (strike) => {
      killed = strikeAt(hit, `after ${at.place} had failed`, strike).then(() => noteCallsInDoubt(play, "kill", at));
      return () => undefined;
    };
    const untilStart = () => killed.then(() => target.beforeStart());
    await target.gate.asking(() => tools.faults.around({ fault: "kill-worker" }, names, untilStart, kill));
    await target.afterStart();
  }
  // An interrupted job may be picked up again, so the trial must wait for every poll.
  if (at.isLate) target.polls.wrote([ANY_TABLE]);
  if (isReached && form === "decline") await retryAfterDecline(play, member);
  if (isReached && form === "outage") await outlastJob(play, member, at.place);
  return isReached;
}

/**
 * A fault at a call leaves only that call in doubt, and only if it took effect.
 * A kill or a failed statement may keep the service from recording any call that it has made.
 */
function noteCallsInDoubt({ end, setting, trial }: Play, id: HandlerFault["id"], at: HandlerPoint): void {
  // The other disturbances of a generated sequence may excuse calls too.
  if (isGenerated(trial.plan)) return;
  const ofCall = id === "reply-lost" ? [at.place] : [];
  const calls = at.kind === "call" && id !== "kill" ? ofCall : setting.target.gate.begunCalls;
  end.callsInDoubt = [...(end.callsInDoubt ?? []), ...calls];
}

function actionOf({ id, form }: HandlerFault): Action {
  if (form === "deadlock" || form === "decline" || form === "throttle") return form;
  if (form === "timeout") return "go";
  return id === "kill" || id === "reply-lost" ? "cut" : "fail";
}

/** Disconnects the client while its request is paused at `at`, sends a retry, and then resumes the first request. */
async function disconnectAt(play: Play, member: string, at: HandlerPoint): Promise<boolean> {
  const { target, quietMs } = play.setting;
  const { promise: hangsUp, resolve: hangUp } = deferred();
  const rival = new Rival(play, member);
  const onHit = async (): Promise<"go"> => {
    hangUp();
    await until(() => play.outcomes.length > 0, HOLD_MS.least);
    target.gate.touch();
    await until(() => target.isSettled(AFTER_DISCONNECT_MS), HOLD_MS.least);
    const { length } = target.gate.observed;
    await rival.run(1);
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
      await target.settle(quietMs + AFTER_DISCONNECT_MS + play.setting.requestOf(member).tookMs);
    }
  });
}

function strikeAt(process: Process, words: string, strike: Parameters<Arm>[0]): Promise<unknown> {
  return typeof process === "number" ? strike(process, words) : strike(null, words, process);
}

function faultStepOf({ id, at }: HandlerFault, operation: string): FaultStep {
  if (id === "response-lost") return { fault: "reset-after-execution", link: "client", replica: 0 };
  if (id === "kill") return { fault: at.isLate ? "kill-worker" : "kill-replica" };
  // The breakpoint makes the call fail, so the mock needs no failure behaviour of its own.
  if (at.kind === "call" || at.kind === "lookup")
    return { fault: "processor", operation, behaviours: [], call: at.place };
  return id === "reply-lost" ? { fault: "reply-lost" } : { fault: "write-refused" };
}

class ArmedBreakpoint {
  readonly disarm: () => void;
  readonly #play: Play;
  readonly #at: HandlerPoint;
  #hit: Promise<unknown> | undefined;

  constructor(play: Play, breakpoint: Breakpoint) {
    this.#play = play;
    this.#at = breakpoint.at;
    const onHit: Breakpoint["onHit"] = (process) => {
      if (breakpoint.at.isLate) play.end.isInJob = true;
      const action = breakpoint.onHit(process);
      this.#hit = action;
      // Let the statement continue after an error. `untilHit` rethrows that error.
      return action.catch(() => "go");
    };
    this.disarm = play.setting.target.gate.arm({ ...breakpoint, onHit });
  }

  /** Waits, after the response, until the breakpoint is hit. Returns false if the service becomes idle first. */
  async untilHit(): Promise<boolean> {
    const { target, quietMs } = this.#play.setting;
    // Always allow extra time: on a busy machine,
    // the baseline may have mistaken background work for a part of the request.
    const isOver = () => target.isSettled(quietMs + LATE_MS, this.#at.isLate ? POLL_MS_MAX : 0);
    await until(() => this.#hit !== undefined || isOver(), 3 * (quietMs + POLL_MS_MAX));
    this.disarm();
    return (await this.#hit) !== undefined;
  }
}

/** The competitor that runs while a handler is paused: another request, or else the next background poll. */
class Rival {
  ended: Promise<unknown> | undefined;
  hasWaited = false;
  readonly #play: Play;
  readonly #member: string | undefined;
  readonly #isFirst: boolean;

  /** `isFirst` is false if an earlier competitor may still run. */
  constructor(play: Play, member: string | undefined, isFirst = true) {
    this.#isFirst = isFirst;
    this.#play = play;
    this.#member = member;
  }

  /**
   * Runs the competing request, and pauses it before `at` until `resumes`.
   * The pause is limited, because it may hold a lock that the first request needs.
   */
  async runUpTo(at: HandlerPoint, resumes: Promise<void>): Promise<void> {
    const onHit = async (): Promise<"go"> => {
      this.hasWaited = true;
      await Promise.race([resumes, sleep(HOLD_MS.most, undefined, { ref: false })]);
      return "go";
    };
    const { disarm } = new ArmedBreakpoint(this.#play, { at, isAfter: false, onHit });
    await this.run(1).finally(disarm);
  }

  /** Resolves when the competitor has finished, is waiting for a lock, or has passed the statement `goal`. */
  async run(replica: number, goal?: HandlerPoint): Promise<void> {
    const [play, member] = [this.#play, this.#member];
    const { target, quietMs } = play.setting;
    let isDone = member === undefined;
    const { length } = target.gate.observed;
    // If the competing request has committed, wait for polling:
    // it may have enqueued a job that must race with the paused job.
    const needsPolls = (): boolean =>
      member === undefined ||
      (play.end.isInJob === true && target.gate.observed.slice(length).some((one) => one.isDurable));
    if (member === undefined) target.polls.wrote([ANY_TABLE]);
    else {
      this.ended = play.send([member], replica).finally(() => {
        isDone = true;
      });
      // Avoid an unhandled rejection. The caller awaits `ended` later, and gets the error there.
      this.ended.catch(() => undefined);
    }
    const tookMs = member === undefined ? 0 : play.setting.cleanMsOf(member);
    const progress = new RivalProgress(play, replica, HOLD_MS.least + 2 * tookMs, this.#isFirst ? member : undefined);
    let endsAt = Infinity;
    const isAtGoal = ({ at }: ObservedStep): boolean => at.statement?.name === goal?.statement?.name;
    const isOver = async (): Promise<boolean> => {
      if (this.hasWaited) return true;
      if (goal !== undefined && target.gate.observed.slice(length).some(isAtGoal)) return true;
      const stillMs = quietMs - QUIET_MS + (member !== undefined && needsPolls() ? OTHER_JOB_MS : 0);
      if (isDone && target.isSettled(stillMs, needsPolls() ? POLL_MS_MAX : 0)) return true;
      play.wasBlocked = target.gate.silentMs > QUIET_MS / 2 && (await target.isBlocked());
      if (isDone) endsAt = Math.min(endsAt, performance.now() + HOLD_MS.most);
      return play.wasBlocked || (isDone ? performance.now() > endsAt : progress.hasStopped());
    };
    await until(isOver, HOLD_MS.atWork + 4 * tookMs);
    play.hasRivalEnded = isDone;
    if (!play.end.isInJob) play.end.heldUntil = play.setting.tools.stage.now();
  }
}
