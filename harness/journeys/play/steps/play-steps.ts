/** Takes the steps of a trial on a checkpoint. The gate places each hold and each fault. */

import { setTimeout as sleep } from "node:timers/promises";
import { deferred } from "../../../environment/deferred.ts";
import { until } from "../../../environment/until.ts";
import type { FaultStep } from "../../../model/run/fault.ts";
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

/** Limits for a hold. The held request must not run into a timeout of its own. */
const HOLD_MS = { least: 250, most: 1_300 };
/** A response that does not wait for the point of a kill gets out in this time. */
const BEFORE_KILL_MS = 30;
/** On a busy machine, late work may come this much later than usual. */
const LATE_MS = 300;

/** A server notices a closed connection in this time. */
const AFTER_DISCONNECT_MS = 50;

type StepOf<Kind> = Extract<ObjectStep, { do: Kind }>;

/** `pollMsMax`: which polls run between two steps. False: a point was not reached. */
export async function takeSteps(play: Play, pollMsMax: number): Promise<boolean> {
  const { target, quietMs } = play.setting;
  const { steps, kind } = play.trial.plan;
  for (const [index, step] of steps.entries()) {
    if (index > 0) await target.settle(quietMs, pollMsMax);
    if ("agedMs" in step) {
      if (step.do === "deliver") await target.settle(quietMs, POLL_MS_MAX);
      await play.ageTo(step.agedMs, false);
      if (step.do === "deliver") await target.settle(quietMs, POLL_MS_MAX);
      // The step takes a new lease, which must be able to run out too.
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
  { members: [held = "", other], at, isAfter, pauseMs, untilPassed, thenFails, otherWaitsAt }: StepOf<"overtake">,
): Promise<boolean> {
  const rival = new Rival(play, other);
  const first = deferred();
  const onHit: Breakpoint["onHit"] = async (process) => {
    if (pauseMs !== undefined) {
      await play.ageTo(pauseMs, false);
      play.end.hasExpired = true;
    }
    // Between a reply and the next statement only the memory of that process can change.
    const replica = isAfter ? Number(process) || 0 : 1;
    await (otherWaitsAt ? rival.runUpTo(otherWaitsAt, first.promise) : rival.run(replica, untilPassed && at));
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
    await rival.ended;
  }
}

/** False: the point was not reached. */
export async function failAt(play: Play, { member, fault, hasDuplicate }: StepOf<"fail">): Promise<boolean> {
  const { tools, target } = play.setting;
  const { trial } = play;
  const { id, form, at, isAfter = id === "reply-lost" } = fault;
  if (fault.isStrict) play.end.isStrict = true;
  if (form === "disconnect") return disconnectAt(play, member, at);
  const names = trial.namesOf(play.memberOf(member));
  const send = () => play.send([member], 0, { isThroughLink: id === "response-lost", isFaulted: !at.isLate });
  if (at.verb !== undefined) return underFault(tools, { trial, member: play.memberOf(member), fault, send });
  const step = faultStepOf(fault, names.operation);
  if (id === "response-lost") return tools.faults.around(step, names, send);
  const rival = new Rival(play, member);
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
  // What a process sends when it starts again is no poll.
  await target.gate.asking(() => tools.faults.around(step, names, work, arm));
  if (id === "kill") await target.afterStart();
  if (isReached && fault.thenKills) {
    await target.settle(BEFORE_KILL_MS);
    let killed: Promise<unknown> = Promise.resolve();
    const kill: Arm = (strike) => {
      killed = strikeAt(hit, `after ${at.place} had failed`, strike);
      return () => undefined;
    };
    const untilStart = () => killed.then(() => target.beforeStart());
    await target.gate.asking(() => tools.faults.around({ fault: "kill-worker" }, names, untilStart, kill));
    await target.afterStart();
  }
  // A job that was cut short is due again.
  if (at.isLate) target.polls.wrote([ANY_TABLE]);
  if (isReached && form === "decline") await retryAfterDecline(play, member);
  if (isReached && form === "outage") await outlastJob(play, member, at.place);
  return isReached;
}

function actionOf({ id, form }: HandlerFault): Action {
  if (form === "deadlock" || form === "decline" || form === "throttle") return form;
  return id === "kill" || id === "reply-lost" ? "cut" : "fail";
}

/** The client hangs up while its request waits at the point, and retries at once. Then the first request goes on. */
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
  // The handler outlives its client, and its statements are still those of a request.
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
  // The gate fails the call, so the mock needs no behaviour.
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
      // `untilHit` throws its error.
      return action.catch(() => "go");
    };
    this.disarm = play.setting.target.gate.arm({ ...breakpoint, onHit });
  }

  /** Call it after the response. False: the work has ended without the point. */
  async untilHit(): Promise<boolean> {
    const { target, quietMs } = this.#play.setting;
    // On a busy machine, a clean play may have taken a late point for a step of the request.
    const isOver = () => target.isSettled(quietMs + LATE_MS, this.#at.isLate ? POLL_MS_MAX : 0);
    await until(() => this.#hit !== undefined || isOver(), 3 * (quietMs + POLL_MS_MAX));
    this.disarm();
    return (await this.#hit) !== undefined;
  }
}

/** What runs while a handler is held: another request, or else the next poll. */
class Rival {
  ended: Promise<unknown> | undefined;
  hasWaited = false;
  readonly #play: Play;
  readonly #member: string | undefined;

  constructor(play: Play, member: string | undefined) {
    this.#play = play;
    this.#member = member;
  }

  /** It then waits before the point for `resumes`, but not for long, because it may hold a lock that the other one needs. */
  async runUpTo(at: HandlerPoint, resumes: Promise<void>): Promise<void> {
    const onHit = async (): Promise<"go"> => {
      this.hasWaited = true;
      await Promise.race([resumes, sleep(HOLD_MS.most, undefined, { ref: false })]);
      return "go";
    };
    const { disarm } = new ArmedBreakpoint(this.#play, { at, isAfter: false, onHit });
    await this.run(1).finally(disarm);
  }

  /** Resolves when its work has ended, waits for a lock, or has passed the `goal`. */
  async run(replica: number, goal?: HandlerPoint): Promise<void> {
    const [play, member] = [this.#play, this.#member];
    const { target, quietMs } = play.setting;
    let isDone = member === undefined;
    const { length } = target.gate.observed;
    // A request that has committed something may have a job of its own, which must meet the held one.
    const needsPolls = (): boolean =>
      member === undefined ||
      (play.end.isInJob === true && target.gate.observed.slice(length).some((one) => one.isDurable));
    if (member === undefined) target.polls.wrote([ANY_TABLE]);
    else {
      this.ended = play.send([member], replica).finally(() => {
        isDone = true;
      });
      // The step awaits it again, and gets its error.
      this.ended.catch(() => undefined);
    }
    const tookMs = member === undefined ? 0 : play.setting.requestOf(member).tookMs;
    const isAtGoal = ({ at }: ObservedStep): boolean => at.statement?.name === goal?.statement?.name;
    const isOver = async (): Promise<boolean> => {
      if (this.hasWaited) return true;
      if (goal !== undefined && target.gate.observed.slice(length).some(isAtGoal)) return true;
      if (isDone && target.isSettled(quietMs - QUIET_MS, needsPolls() ? POLL_MS_MAX : 0)) return true;
      play.wasBlocked = target.gate.silentMs > QUIET_MS / 2 && (await target.isBlocked());
      // Not every store tells its lock waits, and a lock may be in the process.
      return play.wasBlocked || (!isDone && target.gate.silentMs > HOLD_MS.least + tookMs);
    };
    await until(
      isOver,
      Math.max(
        member === undefined || play.end.isInJob || quietMs > QUIET_MS ? HOLD_MS.most : 2 * HOLD_MS.least,
        4 * tookMs,
      ),
    );
    if (!play.end.isInJob) play.end.heldUntil = play.setting.tools.stage.now();
  }
}
