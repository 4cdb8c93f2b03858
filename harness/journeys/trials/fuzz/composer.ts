/**
 * Turns the fuzzer's random actions ("moves") into the steps of a trial.
 *
 * A retry that takes over an idempotency key runs other statements than a first request. So before a fault or a pause
 * is placed, a probe runs the steps so far plus one plain request, and observes that request's statements.
 */

import type { GeneratedPlan, GeneratedStep } from "../../../model/run/generated-plan.ts";
import { RUNS_MAX } from "../../../model/run/tolerances.ts";
import { type HandlerFault, isOverlap } from "../../../model/run/trial-plan.ts";
import { faultOf, membersIn } from "../../../model/run/trial-steps.ts";
import { generatedTrial } from "../../plans/generated-plans.ts";
import { leasePoints } from "../../plans/lease-plans.ts";
import { toPlay } from "../../plans/planned-trial.ts";
import type { Handler, ObservedStep } from "../../plans/route-plans.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { takeGeneratedSteps } from "../../play/steps/generated-steps.ts";
import { killTrials } from "../columns/crash/candidates.ts";
import { errorTrials, lostCommitTrials } from "../columns/errors/candidates.ts";
import { handlerOf } from "../columns/try-plans.ts";
import type { Rivals } from "../experiments/rivals/join-rival.ts";
import { AGEINGS_MAX, type Ingredients } from "./ingredients.ts";
import { chosen, type Move } from "./moves.ts";

const FAULTS = ["error", "abandon", "error-after-duplicate", "deadlock", "kill"] as const;
const PAUSED_MAX = 2;
const ALL_KILLS = { isOnce: true, stops: new Set<number>(), records: [] };

type Steps = readonly GeneratedStep[];

export class Composer {
  readonly #run: RouteRun;
  readonly #ingredients: Ingredients;
  readonly #mayKill: boolean;
  /** Caches the statements and calls of each probe's last request, keyed by the probe's description. */
  readonly #probes = new Map<string, readonly ObservedStep[]>();
  /** The pause steps during which a lease can expire, because the row that holds it is committed and unlocked. */
  readonly #expiring = new WeakSet<GeneratedStep>();
  /** The rival of the sequence that is being composed. Its setup gives the checkpoint. */
  #rivals: Rivals | undefined;

  constructor(run: RouteRun, ingredients: Ingredients, mayKill: boolean) {
    this.#run = run;
    this.#ingredients = ingredients;
    this.#mayKill = mayKill;
  }

  /**
   * Builds a trial from random moves, and skips the impossible ones.
   * Returns undefined if no fault, race, or pause remains.
   */
  async planOf(moves: readonly Move[]): Promise<GeneratedPlan | undefined> {
    const { siblings, rivals } = this.#ingredients;
    const second = moves.slice(1).find((move) => this.#isSecondOperation(move));
    const other = second && chosen(second, [...siblings, ...rivals]);
    this.#rivals = typeof other === "function" ? await other() : undefined;
    let steps: Steps = [];
    for (const move of moves) {
      const step = await this.#stepOf(move, steps);
      if (step !== undefined && this.#canBeJudged([...steps, step])) steps = [...steps, step];
    }
    const isDisturbed = steps.some(
      (step) => step.do === "fail" || isOverlap(step) || (step.pausesAt && steps.length > 1),
    );
    const { patienceMs } = this.#ingredients;
    return isDisturbed
      ? { ...generatedTrial(steps), ...this.#rivals?.start, ...(patienceMs && { patienceMs }) }
      : undefined;
  }

  /** A route without other payloads spends those moves on its rivals. */
  #isSecondOperation({ does }: Move): boolean {
    return does === "sibling" || (does === "payload" && this.#ingredients.payloads.length === 0);
  }

  async #stepOf(move: Move, before: Steps): Promise<GeneratedStep | undefined> {
    const { name } = this.#run;
    const { ageMs, payloads, siblings } = this.#ingredients;
    const time = move.isLater && ageMs && this.#mayAge(before) ? { afterMs: ageMs } : {};
    const plain = { do: "deliver", members: [name], ...time } as const;
    if (move.does === "pause") return this.#pause(move, before, plain);
    if (isFault(move.does)) {
      const step = await this.#fault(move, before, plain);
      return step && { ...step, ...time };
    }
    const rival = this.#isSecondOperation(move) ? this.#rivals?.rival : undefined;
    const other =
      rival ?? chosen(move, { send: [name], burst: [name], payload: payloads, sibling: siblings }[move.does]);
    // A sequence never starts with a plain request: that would complete the operation, and leave no recovery to test.
    if (other === undefined || before.length === 0) return undefined;
    return { ...plain, members: move.does === "burst" ? [name, name] : [other] };
  }

  #mayAge(before: Steps): boolean {
    const isFree = before.every((step) => !step.pausesAt || this.#expiring.has(step));
    return isFree && before.length > 0 && before.filter(({ afterMs }) => afterMs).length < AGEINGS_MAX;
  }

  async #pause(move: Move, before: Steps, plain: GeneratedStep): Promise<GeneratedStep | undefined> {
    if (before.filter(({ pausesAt }) => pausesAt).length >= PAUSED_MAX) return undefined;
    const points = await this.#pointsOf(before, plain);
    const ofLease = leasePoints({ member: this.#run.name, points }, false);
    const others = points.slice(1).filter(({ at }) => at.statement && !at.isImplicit && !at.isLate);
    // A breakpoint at which a lease can expire may be in both lists, which doubles its chance of being picked.
    const point = chosen(move, [...others, ...ofLease]);
    if (point === undefined) return undefined;
    const callsAhead = points
      .slice(points.indexOf(point))
      .flatMap(({ at }) => (at.kind === "call" && !at.isLate ? at.place : []));
    const step = { ...plain, pausesAt: point.at, callsAhead };
    if (ofLease.includes(point)) this.#expiring.add(step);
    return step;
  }

  async #fault(move: Move, before: Steps, plain: GeneratedStep): Promise<GeneratedStep | undefined> {
    const hasPause = before.some(({ pausesAt }) => pausesAt);
    // Skip kills and duplicates while a request is paused, because they could block on that request's locks.
    if ((hasPause && ["kill", "error-after-duplicate"].includes(move.does)) || (move.does === "kill" && !this.#mayKill))
      return undefined;
    const handler = { member: this.#run.name, points: await this.#pointsOf(before, plain) };
    const faults = faultsOf(move, handler).filter(({ at }) => !(at.isLate && hasPause));
    const fault = chosen(move, faults);
    const hasDuplicate = move.does === "error-after-duplicate" && !fault?.at.isLate && !this.#run.facts.isScheduled;
    return fault && { do: "fail", member: handler.member, fault, ...(hasDuplicate && { hasDuplicate }) };
  }

  async #pointsOf(before: Steps, plain: GeneratedStep): Promise<readonly ObservedStep[]> {
    const { name, target, plays } = this.#run.setting;
    const clean = (await handlerOf(this.#run, name)).points;
    if (before.length === 0) return clean;
    const probe = { ...generatedTrial([...before, plain]), ...this.#rivals?.start };
    if (!this.#canBeJudged(probe.steps)) return [];
    const known = this.#probes.get(probe.words);
    if (known !== undefined) return known;
    const { gate } = target;
    let observed: readonly ObservedStep[] = [];
    await plays.send({ ...probe, kind: "clean" }, async (play) => {
      const isReached = await takeGeneratedSteps(play, probe.steps, () => {
        gate.reset();
        return () => {
          observed = gate.observed.filter(({ at }) => !at.isLate);
        };
      });
      if (!isReached) observed = [];
    });
    const job = observed.some(({ isDurable }) => isDurable) ? clean.filter(({ at }) => at.isLate) : [];
    this.#probes.set(probe.words, [...observed, ...job]);
    return [...observed, ...job];
  }

  #canBeJudged(steps: Steps): boolean {
    const { facts, setting } = this.#run;
    const faults = steps.filter((step) => step.do === "fail");
    const sent = steps.flatMap(membersIn);
    if (sent.filter((one) => one === this.#rivals?.rival).length > 1) return false;
    if (setting.requests.main.onceBy !== undefined || facts.repeat?.effect !== "runs-again") return true;
    // This route is not idempotent, so count every possible execution: each request, each duplicate,
    // and the retry after a fault.
    const runs = sent.length + faults.filter((one) => one.hasDuplicate).length + Number(faults.length > 0);
    return runs <= RUNS_MAX;
  }
}

function isFault(kind: Move["does"]): kind is (typeof FAULTS)[number] {
  return FAULTS.some((one) => one === kind);
}

function faultsOf({ does }: Move, handler: Handler): readonly HandlerFault[] {
  if (does === "abandon") {
    const effects = handler.points.filter(({ isDurable, at }) => isDurable && at.statement && !at.isLate);
    return effects.slice(0, -1).map(({ at }) => ({ id: "reply-lost", at }));
  }
  if (does === "deadlock")
    return handler.points
      .filter((one) => one.mayDeadlock && !one.at.isImplicit)
      .map(({ at }) => ({ id: "write-refused", form: "deadlock", at }));
  const plans =
    does === "kill" ? killTrials(handler, false, ALL_KILLS) : [...errorTrials(handler), ...lostCommitTrials(handler)];
  const faults = toPlay(plans).flatMap((plan) => faultOf(plan)?.fault ?? []);
  // Keep the errors in the order of the handler's steps. The fuzzer picks a fault by its index in this list, so another
  // order would make the same seed pick another fault.
  return does === "kill" ? faults : handler.points.flatMap((one) => faults.filter(({ at }) => at === one.at));
}
