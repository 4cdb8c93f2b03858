/**
 * Sends load to all measured operations or routes (subjects) together. Without `--rate`, it measures their capacity and
 * stays well below it. Without `--duration`, it adds rounds until the confidence intervals are narrow enough and each
 * class has a p99, or the time is over.
 */

import type { Micros } from "../../model/target/operation.ts";
import { watchOtherWork } from "../other-work.ts";
import type { LoadOptions } from "./bench-options.ts";
import { capacityOf, type MeasuredCapacity } from "./capacity.ts";
import type { Generated } from "./generator.ts";
import { lackOf, lackOfGrowth, missingForTail } from "./precision.ts";
import { BLOCKS_MIN, blocksIn, type Load, type ScheduledRequest, scheduleOf, WARM_UP_SHARE } from "./schedule.ts";
import { exactly, isNew, type Subject } from "./subject.ts";

/** The default rate, as a share of the measured capacity. At this rate, requests hardly ever queue. */
const CAPACITY_SHARE = 0.2;
/** The highest default rate per second. Two cores can send this while they also run the service and its database. */
const RATE_MAX = 150;
/** Sample counts for each class: the minimum of any round, and the goal of the first round. */
const SAMPLES = { least: 2 * BLOCKS_MIN, first: 100 };
const FIRST_ROUND_MS = 5_000;
/** The time limit for all rounds, including the users and setups that they need. */
export const ROUNDS_MS = 20_000;
/** The same limit while the samples of a p99 are within reach, or a comparison with the base is not decided. */
const LONG_ROUNDS_MS = 120_000;
/** With thresholds, the duration is fixed. A bench that stopped at a favourable moment would meet them too often. */
export const WITH_THRESHOLDS_MS = 60_000;

/** Sends one round of requests. `isCut` is true if no further round may follow, because a process has exited. */
export type SendRound = (
  schedule: readonly ScheduledRequest[],
  load: Load,
) => Promise<{ readonly generated: Generated; readonly planned: readonly Micros[][]; readonly isCut: boolean }>;

export interface Loaded {
  readonly load: Load;
  readonly blocks: number;
  readonly generated: Generated;
  /** For each subject, when its measured requests were planned to start. The pauses between rounds are left out. */
  readonly planned: readonly (readonly Micros[])[];
  /** The measured maximum throughput of each subject. Empty with `--rate`. */
  readonly capacities: readonly MeasuredCapacity[];
  /** The share of the machine's CPU that other processes used. */
  readonly otherWork: number;
}

export async function underLoad(subjects: readonly Subject[], send: SendRound, options: LoadOptions): Promise<Loaded> {
  const { load: wanted, signal, progress } = options;
  const capacities: MeasuredCapacity[] = [];
  for (const subject of wanted.rate === null ? subjects : []) {
    progress.step(`measuring the capacity of ${subject.operation.name}`);
    capacities.push(await capacityOf(subject, signal));
  }
  const durationMs = wanted.durationMs ?? (options.thresholds.length > 0 ? WITH_THRESHOLDS_MS : null);
  const rate = wanted.rate ?? rateFor(subjects, capacities, durationMs);
  const rounds = new Rounds(subjects, send, { ...wanted, rate });
  const otherWork = watchOtherWork();
  const loaded = await (durationMs === null ? rounds.untilPrecise(options) : rounds.add(durationMs));
  return { ...loaded, capacities, otherWork: otherWork() };
}

/** Combines the capacities of all subjects, because they share one machine. */
function rateFor(subjects: readonly Subject[], capacities: readonly MeasuredCapacity[], durationMs: number | null) {
  const secondsOfEach = capacities.reduce((sum, { rate }) => sum + 1 / Math.max(1, rate), 0) / capacities.length;
  const least = durationMs === null ? 1 : (classesOf(subjects).length * BLOCKS_MIN * 1000) / durationMs;
  return Math.ceil(Math.max(least, Math.min(RATE_MAX, CAPACITY_SHARE / secondsOfEach)));
}

export function classesOf(subjects: readonly Pick<Subject, "operation">[]) {
  return subjects.flatMap(({ operation }, target) => operation.classes.map((name) => ({ target, class: name })));
}

/** Builds `Loaded.planned`. `measured` holds the counted requests that were started. */
export function plannedTimesOf(
  subjects: readonly unknown[],
  measured: readonly Pick<ScheduledRequest, "target" | "at">[],
  { began }: Generated,
): Micros[][] {
  return subjects.map((_, index) => measured.filter(({ target }) => target === index).map(({ at }) => began + at));
}

type Sent = Omit<Loaded, "capacities" | "otherWork">;

class Rounds {
  readonly #subjects: readonly Subject[];
  readonly #send: SendRound;
  readonly #load: Omit<Load, "durationMs">;
  #sent: Sent | undefined;
  #isCut = false;

  constructor(subjects: readonly Subject[], send: SendRound, load: Omit<Load, "durationMs">) {
    this.#subjects = subjects;
    this.#send = send;
    this.#load = load;
  }

  async untilPrecise({ signal, against }: LoadOptions): Promise<Sent> {
    const from = performance.now();
    const sampleMs = (classesOf(this.#subjects).length * 1000) / this.#load.rate;
    const first = Math.max(SAMPLES.least, Math.min(SAMPLES.first, FIRST_ROUND_MS / sampleMs));
    let samples = await this.#prepare(first, ROUNDS_MS / 2);
    let sent = await this.add(Math.ceil(samples * sampleMs));
    while (!this.#isCut && !signal.aborted) {
      const spentMs = performance.now() - from;
      const affordable = (withinMs: number): number => (samples * (withinMs - spentMs)) / spentMs;
      // Adds 20 %, because an estimate from few samples is often too low, and each extra round needs a warm-up.
      const toMake = (lack: number, withinMs: number): number =>
        lack <= 1 || affordable(withinMs) < SAMPLES.least
          ? 0
          : Math.min(affordable(withinMs), samples * (1.2 * lack - 1));
      const forTail = missingForTail(this.#subjects);
      const wanted = Math.max(
        toMake(Math.max(...this.#subjects.map((one) => lackOf(one, sent.blocks))), ROUNDS_MS),
        against ? toMake(lackOfGrowth(this.#subjects, against.limits, sent.blocks), LONG_ROUNDS_MS) : 0,
        forTail > 0 && forTail <= affordable(LONG_ROUNDS_MS) ? forTail + SAMPLES.least : 0,
      );
      if (wanted === 0) break;
      const more = await this.#prepare(Math.max(SAMPLES.least, wanted), LONG_ROUNDS_MS - spentMs);
      sent = await this.add(Math.ceil(more * sampleMs));
      samples += more;
    }
    return sent;
  }

  async add(durationMs: number): Promise<Sent> {
    const { blocks: before = 0 } = this.#sent ?? {};
    const load = { ...this.#load, durationMs };
    const own = scheduleOf(classesOf(this.#subjects), { ...load, seed: load.seed + before });
    const schedule = own.map((one) => (one.block < 0 ? one : { ...one, block: before + one.block }));
    const ofEachClass = own.length / classesOf(this.#subjects).length;
    for (const subject of this.#subjects) await subject.prepare(newClassesOf(subject), exactly(ofEachClass));
    const times = this.#subjects.flatMap(({ measurements }) =>
      [...measurements.values()].flatMap(({ plannedAt, servedAt, shedAt }) => [plannedAt, servedAt, shedAt]),
    );
    const known = times.map(({ length }) => length);
    const { generated, planned, isCut } = await this.#send(schedule, load);
    this.#isCut = isCut || generated.notStarted > 0;
    const round = { load, blocks: blocksIn(own), generated, planned };
    if (this.#sent === undefined) this.#sent = round;
    else {
      // Removes the pause between the rounds. The time charts would show it as an outage.
      const pause = (planned[0]?.[0] ?? 0) - (this.#sent.planned[0]?.at(-1) ?? 0);
      for (const [at, list] of times.entries()) moveBack(list, known[at] ?? 0, pause);
      for (const list of planned) moveBack(list, 0, pause);
      this.#sent = joined(this.#sent, round);
    }
    return this.#sent;
  }

  /** Returns how many samples of each class all subjects can provide, rounded down to whole blocks. */
  async #prepare(samples: number, withinMs: number): Promise<number> {
    const withWarmUp = (count: number): number => Math.ceil(count * (1 + WARM_UP_SHARE));
    const inBlocks = (count: number): number => Math.floor(count / BLOCKS_MIN + 1e-9) * BLOCKS_MIN;
    let most = withWarmUp(inBlocks(samples));
    for (const subject of this.#subjects) {
      const amount = { least: withWarmUp(SAMPLES.least), most, withinMs: withinMs / this.#subjects.length };
      most = await subject.prepare(newClassesOf(subject), amount);
    }
    return inBlocks(most / (1 + WARM_UP_SHARE));
  }
}

function newClassesOf({ operation }: Subject) {
  return operation.classes.filter((name) => isNew(name, operation));
}

function moveBack(times: Micros[], from: number, micros: Micros): void {
  for (let at = from; at < times.length; at += 1) times[at] = (times[at] ?? 0) - micros;
}

function joined(earlier: Sent, round: Sent): Sent {
  return {
    load: { ...earlier.load, durationMs: earlier.load.durationMs + round.load.durationMs },
    blocks: earlier.blocks + round.blocks,
    generated: joinedGenerated(earlier.generated, round.generated),
    planned: earlier.planned.map((times, at) => [...times, ...(round.planned[at] ?? [])]),
  };
}

/** Combines two loads. Each lateness value is the worse of the two. */
export function joinedGenerated(earlier: Generated, later: Generated): Generated {
  const worse = (figure: keyof Generated["lateness"]) => Math.max(earlier.lateness[figure], later.lateness[figure]);
  return {
    ...later,
    started: earlier.started + later.started,
    notStarted: earlier.notStarted + later.notStarted,
    mostInFlight: Math.max(earlier.mostInFlight, later.mostInFlight),
    lateness: { p50: worse("p50"), p99: worse("p99"), max: worse("max") },
  };
}
