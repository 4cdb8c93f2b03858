/**
 * Measures the latency and the capacity of one replica before the first scenario. Noise only makes a request slower, so
 * the best sample counts, and the measurement ends when a sample shows a fast target.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { settleAll } from "../../../core/settle-all.ts";
import type { Speed } from "../../../model/run/load.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { times } from "../../plan/attempts.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { sendAttempt } from "../sending/send-attempt.ts";
import type { Stage } from "../stage.ts";
import { firstCallerOf } from "./plain-request.ts";
import { FRESH_SHARE, isClearlyFast, SLOW_MS } from "./sizing.ts";

const SINGLES = 3;
/**
 * A wave is a batch of concurrent requests. Several are allowed, because the first may have to fill a connection pool.
 */
const WAVES = 3;
const WAVE_SIZE = 4;
/** If the best sample is this slow, further samples would take long and would not change the result. */
const ENOUGH_MS = 3_000;
/** The CPU time of the test computation. It must span several time slices of the OS scheduler. */
const SPIN_MS = 60;
/** Only this share of the measured CPU time counts. A new process uses the rest to compile and load its code. */
const CPU_SHARE = 0.5;

/** Returns the speed of the slowest operation. `bestMs` has each operation's best time from earlier plain requests. */
export async function measureSpeed(
  stage: Stage,
  bestMs: Readonly<Record<string, number>>,
  inFlightMax = Infinity,
): Promise<Speed> {
  let slowdown: Promise<number> | undefined;
  const speeds: Speed[] = [];
  for (const endpoint of Object.keys(stage.target.file.operations)) {
    const sampler = new Sampler(stage, "speed", endpoint);
    const known = sampler.alone(bestMs[endpoint] ?? Infinity);
    const waveSize = Math.min(WAVE_SIZE, inFlightMax);
    speeds.push(
      isClearlyFast(known) ? known : await speedOf(sampler, known, waveSize, () => (slowdown ??= machineSlowdown())),
    );
  }
  // Count a missing value as zero. It is missing only for operations that were clearly fast without a wave.
  const worst = (name: keyof Speed): number => Math.round(10 * Math.max(...speeds.map((one) => one[name] ?? 0))) / 10;
  return {
    latencyMs: worst("latencyMs"),
    costMs: worst("costMs"),
    setupMs: worst("setupMs"),
    slowdown: worst("slowdown"),
    ...(speeds.some(({ cpuMs }) => cpuMs !== undefined) && { cpuMs: worst("cpuMs") }),
  };
}

/**
 * Sends a request to each replica. A large application loads much code at its first request, which would delay a
 * scenario.
 */
export async function warmUpReplicas(stage: Stage): Promise<void> {
  const [endpoint = ""] = Object.keys(stage.target.file.operations);
  const sampler = new Sampler(stage, `warm-up-${stage.name}`, endpoint);
  for (const replica of stage.running.urls.keys()) await sampler.time(1, replica);
}

async function speedOf(
  sampler: Sampler,
  known: Speed,
  waveSize: number,
  slowdownOf: () => Promise<number>,
): Promise<Speed> {
  const isShort = (ms: number): boolean => ms <= SLOW_MS;
  const latencyMs = isShort(known.latencyMs) ? known.latencyMs : await sampler.best(SINGLES, 1, isShort);
  const slowdown = await slowdownOf();
  const speedAt = (waveMs: number): Speed => {
    const cpuMs = sampler.cpuMs === null ? undefined : sampler.cpuMs * CPU_SHARE;
    const addedMs = Math.min(latencyMs, Math.max(0, waveMs - latencyMs) / Math.max(1, waveSize - 1));
    // Use the CPU time as a lower bound. On a busy machine or after a cold start, a wave can be as fast as a single
    // request.
    const costMs = Math.max(addedMs, sampler.requestCpuMs * CPU_SHARE * slowdown);
    return { ...sampler.alone(latencyMs), costMs, slowdown, ...(cpuMs !== undefined && { cpuMs }) };
  };
  return speedAt(await sampler.best(WAVES, waveSize, (ms) => isClearlyFast(speedAt(ms))));
}

/** Measures how busy the machine is: the elapsed time of a short computation, divided by its CPU time. */
async function machineSlowdown(): Promise<number> {
  const from = performance.now();
  const before = process.cpuUsage();
  for (;;) {
    await nextTurn();
    const { user, system } = process.cpuUsage(before);
    const usedMs = (user + system) / 1000;
    if (usedMs >= SPIN_MS) return Math.max(1, (performance.now() - from) / usedMs);
  }
}

/**
 * Sends requests with new keys and measures their duration. It ignores errors, because the scenarios check the
 * responses later.
 */
class Sampler {
  readonly #stage: Stage;
  readonly #builder: AttemptBuilder;
  readonly #endpoint: string;
  #samples = 0;
  setupMs: number;
  /** The lowest CPU times of one operation in a wave, or null if they are unknown. */
  #cpu: { readonly requestMs: number; readonly setupMs: number } | null = null;

  constructor(stage: Stage, scenario: string, endpoint: string) {
    this.#stage = stage;
    this.#builder = new AttemptBuilder(stage, scenario);
    this.#endpoint = endpoint;
    this.setupMs = stage.setups.meanMs;
  }

  get requestCpuMs(): number {
    return this.#cpu?.requestMs ?? 0;
  }

  get cpuMs(): number | null {
    return this.#cpu && Math.max(this.#cpu.requestMs, this.#cpu.setupMs * FRESH_SHARE);
  }

  /** Estimates the speed from the duration of a single request. */
  alone(ms: number): Speed {
    return { latencyMs: ms, costMs: ms, setupMs: this.setupMs, slowdown: 1 };
  }

  async best(tries: number, count: number, isGood: (ms: number) => boolean): Promise<number> {
    let bestMs = await this.time(count);
    for (let done = 1; done < tries && !isGood(bestMs) && (done < 2 || bestMs < ENOUGH_MS); done += 1) {
      bestMs = Math.min(bestMs, await this.time(count));
    }
    return bestMs;
  }

  /** Sends `count` concurrent requests, and returns the milliseconds until the last one ends. */
  async time(count: number, replica = 0): Promise<number> {
    this.#samples += 1;
    const endpoint = this.#endpoint;
    const caller = firstCallerOf(this.#stage);
    const plans = times(
      count,
      (number): AttemptPlan => ({ operation: `${endpoint}-${this.#samples}-${number}`, endpoint, caller, replica }),
    );
    const cpuMs = (): number | null => (count > 1 ? (this.#stage.running.cpuMs?.() ?? null) : null);
    const beforeSetup = cpuMs();
    const began = performance.now();
    await this.#builder.prepare(plans);
    this.setupMs = Math.min(this.setupMs, (performance.now() - began) / count);
    const before = cpuMs();
    const from = performance.now();
    await settleAll(plans.map((plan) => sendAttempt(this.#stage, this.#builder.build(plan))));
    const tookMs = performance.now() - from;
    const after = cpuMs();
    if (beforeSetup !== null && before !== null && after !== null) {
      this.#cpu = {
        requestMs: Math.min(this.#cpu?.requestMs ?? Infinity, (after - before) / count),
        setupMs: Math.min(this.#cpu?.setupMs ?? Infinity, (before - beforeSetup) / count),
      };
    }
    return tookMs;
  }
}
