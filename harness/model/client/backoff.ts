/**
 * Analyses how long a client waits between retries. A chain is the sequence of attempts of one operation. With jitter,
 * one chain proves nothing, so the runner repeats chains until these functions have a result. The judge calls the same
 * functions.
 */

import { grouped } from "../../core/grouped.ts";
import { CLEAR_WAIT_MS } from "../run/tolerances.ts";
import type { ClientRequest, Round } from "./client-history.ts";
import type { ResponseFault } from "./response-fault.ts";

/** The waits between the attempts of one operation, in milliseconds. */
export type Waits = readonly number[];
/**
 * Whether the waits show a property, such as jitter. `open`: more chains are needed. `unseen`: the client retries too
 * rarely to show the property.
 */
export type Sign = "present" | "absent" | "open" | "unseen";

export const CHAINS_MIN = 5;
export const CHAINS_MAX = 60;
/** The test for a wait after a lost connection needs at most this many retry chains. */
export const PAUSE_CHAINS_MAX = 10;
/** After this many retry chains, the jitter test accepts its best estimate. */
const JITTER_CHAINS_MAX = 12;
/** The smallest growth of the waits that the test must detect, as a fraction of the early wait. */
const GROWTH_MIN = 0.2;
/** A core is shared if work takes this many times as long as on a free one. */
const BUSY_SLOWDOWN = 1.5;
/** On a busy machine, a program may need this long to load code. */
const BUSY_LOADING_MS = 300;
/** Measurements of two equal waits can differ by this much. */
const NOISE_MS = 2.5;
/** On free cores, a few chains whose waits differ by this much more than the noise have jitter. */
const CLEAR_JITTER_MS = 10;
/** Even on an overloaded machine, a quarter of the pairs of equal waits differ by less than this. */
const BUSY_NOISE_MS = 25;
/** A retry within this time counts as immediate. The time covers a new connection and a request. */
const AT_ONCE_MS = 25;

/**
 * Builds one retry chain per round and route: the requests that got `fault`, and the retry that followed the last one.
 */
export function chainsOf(rounds: readonly Round[], fault: ResponseFault): readonly (readonly ClientRequest[])[] {
  return rounds.flatMap(({ requests }) =>
    [...grouped(requests, ({ route }) => route).values()].flatMap((sent) => {
      const failed = sent.filter(({ disturbance }) => disturbance === fault);
      const last = failed.at(-1);
      if (last === undefined) return [];
      const later = sent.slice(sent.indexOf(last) + 1);
      // Requires the same key. A request with another key may be the next operation, after the client gave up.
      return [[...failed, ...later.filter(({ key }) => key && key === last.key).slice(0, 1)]];
    }),
  );
}

export function waitsOf(chain: readonly ClientRequest[]): Waits {
  return chain.slice(1).map(({ arrivedAt }, index) => (arrivedAt - (chain[index]?.answeredAt ?? 0)) / 1000);
}

/** Whether the machine lacked CPU. The client's own work then adds tens of milliseconds of noise to each wait. */
export function wasBusy(rounds: readonly Round[]): boolean {
  // Each round samples the machine only briefly, so most samples of a busy one may look free.
  return rounds.some(({ end }) => (end?.slowdown ?? 1) > BUSY_SLOWDOWN);
}

/** Tests whether the client backs off: on average, the last wait of a retry chain must be longer than an early wait. */
export function growthIn(all: readonly Waits[], isBusy = false): Sign {
  const chains = all.filter(({ length }) => length >= 2);
  if (chains.length === 0) return "unseen";
  if (chains.length < CHAINS_MIN) return "open";
  // Also compares with the second wait, because the first includes the time to load the client's error handling code.
  const hasThree = chains.every(({ length }) => length >= 3);
  const signs = (hasThree ? [0, 1] : [0]).map((early) => growthFrom(early, chains));
  if (signs.includes("present")) return "present";
  const isHidden = !hasThree && isBusy && (meanWaits(chains)[1] ?? 0) < BUSY_LOADING_MS;
  return signs.includes("open") || isHidden ? "open" : "absent";
}

function growthFrom(early: number, chains: readonly Waits[]): Sign {
  const wait = meanWaits(chains)[early] ?? 0;
  const gains = chains.map((waits) => (waits.at(-1) ?? 0) - (waits[early] ?? 0));
  const gain = mean(gains);
  const error = Math.sqrt(mean(gains.map((one) => (one - gain) ** 2)) / (chains.length - 1));
  // The confidence margin. The factor approximates Student's t for a one-sided test at 99.9 %.
  const margin = (3 + 16 / (chains.length - 1)) * error;
  const isLast = chains.length >= CHAINS_MAX;
  if (gain > wait / 10 + NOISE_MS && gain > (isLast ? 3 * error : margin)) return "present";
  // If the waits vary widely, the test can only rule out that they double.
  if (isLast) return gain < 2 * error + NOISE_MS && gain + margin < wait + NOISE_MS ? "absent" : "open";
  return gain + margin < wait * GROWTH_MIN + NOISE_MS ? "absent" : "open";
}

/** Tests for jitter: the wait before the same retry must vary between chains by more than the measurement noise. */
export function jitterIn(all: readonly Waits[], isBusy = false): Sign {
  const chains = all.filter(({ length }) => length >= 1);
  if (chains.length === 0) return "unseen";
  if (chains.length < CHAINS_MIN) return "open";
  const columns = columnsOf(chains).filter(({ length }) => 2 * length > chains.length);
  // Ignores the first wait if possible, because its measurement is the least exact.
  const spreads = (columns.length > 1 ? columns.slice(1) : columns).map(spreadOf);
  const clearMs = isBusy ? BUSY_NOISE_MS * (chains.length < JITTER_CHAINS_MAX ? 2 : 1) : CLEAR_JITTER_MS;
  if (spreads.some(({ low, noise }) => low > noise + clearMs)) return "present";
  if (spreads.every(({ high, noise }) => high <= noise)) return "absent";
  if (chains.length < JITTER_CHAINS_MAX) return "open";
  if (mean(spreads.map(({ low, noise }) => low / noise)) <= 1) return "absent";
  return isBusy ? "open" : "present";
}

/**
 * Whether the client waits after a lost connection. Ignores the first retry, which HTTP libraries send immediately by
 * themselves. A machine's delay looks like a wait, so one chain proves nothing, and a busy machine needs longer waits.
 */
export function pauseIn(all: readonly Waits[], isBusy = false): Sign {
  const chains = all.map((waits) => waits.slice(1)).filter(({ length }) => length > 0);
  if (chains.length === 0) return "unseen";
  const oftenExceeds = (limitMs: number): boolean =>
    chains.filter((waits) => waits.some((ms) => ms > limitMs)).length > Math.max(1, chains.length / CHAINS_MIN);
  if (oftenExceeds(isBusy ? CLEAR_WAIT_MS : AT_ONCE_MS)) return "present";
  return chains.length < PAUSE_CHAINS_MAX || oftenExceeds(AT_ONCE_MS) ? "open" : "absent";
}

/** The mean of the first waits, of the second waits, and so on. */
export function meanWaits(chains: readonly Waits[]): Waits {
  return columnsOf(chains).map(mean);
}

function columnsOf(chains: readonly Waits[]): readonly Waits[] {
  const length = Math.max(0, ...chains.map((waits) => waits.length));
  return Array.from({ length }, (_, index) => chains.flatMap((waits) => waits[index] ?? []));
}

/** The quartiles of the differences between all pairs of waits. A few late timers do not affect the lower quartile. */
function spreadOf(waits: Waits): { low: number; high: number; noise: number } {
  const distances = waits.flatMap((one, index) => waits.slice(0, index).map((other) => Math.abs(one - other)));
  distances.sort((one, other) => one - other);
  const at = (share: number): number => distances[Math.floor(share * distances.length)] ?? 0;
  const wait = mean(waits);
  // The noise limit grows with the wait: short waits have little jitter, and Linux timers may fire 0.1 % late.
  return { low: at(0.25), high: at(0.75), noise: Math.min(NOISE_MS, 0.5 + wait / 100) + wait / 1000 };
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
