/**
 * Searches for the highest rate that a service can sustain ("hold"). An overloaded service shows its capacity, so the
 * search goes straight to that rate. If the failed trials show none, it bisects.
 */
import { median } from "../../core/median.ts";
import { RATE_MAX } from "../load-plan.ts";

const FIRST_RATE = 25;
/**
 * The lowest first rate. A journey with pauses is slow at any rate, and a search from a lower one would take minutes.
 */
const FIRST_RATE_MIN = 3;
const RATE_MIN = 0.5;
/** The rate grows by this factor until a trial fails. */
const GROWTH = 3;
/** A bisection ends when the lowest failed rate is within this factor of the highest sustained rate. */
const PRECISION = 1.04;
/** Two rates within this factor count as the same. */
const AGREEMENT = 1.05;
/** The shares of the capacity at which the search measures it, and at which the service should hold. */
const OF_CAPACITY = { beyond: 1.15, held: 0.98 };
/** After this many measurements of the capacity that disagree, the search takes their median. */
const MEASUREMENTS_MAX = 5;
/** A service that serves less than expected by this factor was paused or has collapsed. */
const LOSS_MAX = 1.5;
/** By chance, a fine trial may hold this many times the capacity. */
const LUCK_MAX = 1.12;
const TRIALS_MAX = 30;
const CONFIRMATIONS_MAX = 8;
const ROUNDS_MAX = 4;

/** A `rough` trial is short, and is used while the rate still grows. */
export type TrialKind = "rough" | "fine" | "confirm";
/** A failed trial may report the rate that the service served. The result is `unknown` if the load was stopped. */
export type TrialResult = "held" | "failed" | { readonly servedRate: number } | "unknown";
export type Trial = (rate: number, kind: TrialKind) => Promise<TrialResult>;

/**
 * Returns null if no rate held. Confirms the rate with long trials, because a service that allows bursts holds more in
 * short ones. A long trial also warms the service up, so the search then tries a higher rate again.
 *
 * `journeyMs` is how long one user takes. The search then begins with one user at a time, because each user that an
 * early overload stops makes the sums less exact.
 */
export async function highestRate(trial: Trial, journeyMs = 0): Promise<number | null> {
  let [first, held] = [rounded(Math.max(FIRST_RATE_MIN, Math.min(FIRST_RATE, 1000 / journeyMs))), 0];
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const candidate = await candidateOf(trial, first, held);
    if (candidate === null) return null;
    if (candidate <= held * AGREEMENT) break;
    const found = await confirmed(trial, candidate, held);
    if (found !== candidate) return found || null;
    [first, held] = [rounded(found * OF_CAPACITY.beyond), found];
  }
  return held || null;
}

/** Finds the highest rate up to `candidate` that passes a long trial. `known` has passed one, or is 0. */
async function confirmed(trial: Trial, candidate: number, known: number): Promise<number | null> {
  let [rate, held, failed, precision] = [candidate, known, Infinity, AGREEMENT];
  for (let count = 0; count < CONFIRMATIONS_MAX; count += 1) {
    const result = await trial(rate, "confirm");
    if (result === "unknown") return null;
    const served = capacityIn(result, Math.max(held, rate / LOSS_MAX), rate / PRECISION);
    if (result === "held") held = rate;
    else [failed, precision] = [rate, served === undefined ? AGREEMENT : OF_CAPACITY.beyond];
    if (held > 0 && (failed === Infinity || failed <= held * precision)) break;
    const lower = served === undefined ? rate / PRECISION ** (2 ** count) : served * OF_CAPACITY.held;
    const hasGuess = held === 0 || (served !== undefined && lower > held * AGREEMENT);
    rate = hasGuess ? Math.max(RATE_MIN, rounded(lower)) : nextRate(held, failed);
  }
  return held;
}

/**
 * Finds the highest rate that passes short trials. A cold cache or a machine pause can fail one trial. So two
 * measurements of the capacity must agree. Without them, the rate that ends the growth must fail twice, and so must the
 * rate above the result. Returns 0 if no rate held. `known` has passed a long trial, or is 0.
 */
async function candidateOf(trial: Trial, firstRate: number, known: number): Promise<number | null> {
  let [rate, held] = [firstRate, known];
  /** The lowest capacity that fits the rates that held. A rough trial may hold well above the capacity. */
  let least = 0;
  let capacities: readonly number[] = [];
  let failures: readonly number[] = [];
  for (let count = 0; count < TRIALS_MAX && held < RATE_MAX; count += 1) {
    const isRough = (known === 0 || count > 0) && capacities.length === 0 && failures.every((one) => one === rate);
    const result = await trial(rate, isRough ? "rough" : "fine");
    if (result === "unknown") return null;
    // The service holds more than its measured capacity, so it was cold or paused in the trials that failed.
    if (result === "held" && capacities.length > 0) failures = [];
    const served = capacityIn(result, least, capacities.length > 0 ? Infinity : rate / PRECISION);
    if (known > 0 && count === 0 && result !== "held" && (served ?? 0) * OF_CAPACITY.held <= known * AGREEMENT) break;
    capacities = served === undefined ? [] : [...capacities, served];
    const capacity = agreedOf(capacities);
    if (capacity !== undefined) return rounded(capacity * OF_CAPACITY.held);
    if (result === "held") [held, least] = [rate, Math.max(least, rate / (isRough ? LOSS_MAX : LUCK_MAX))];
    failures = result === "held" ? failures.filter((one) => one > rate) : [...failures, rate];
    const failed = Math.min(...failures);
    const isClose = failed <= held * PRECISION || failed <= RATE_MIN;
    if (isClose && failures.filter((one) => one === failed).length > 1) break;
    const isUnsure = isClose || (failures.length === 1 && failed === GROWTH * held);
    if (served !== undefined) rate = rounded(served * OF_CAPACITY.beyond);
    else rate = isUnsure ? failed : nextRate(held, failed);
  }
  return held;
}

/** A service that served more than `most` has not fallen behind, and so has not shown its capacity. */
function capacityIn(result: TrialResult, least: number, most: number): number | undefined {
  if (typeof result === "string") return undefined;
  const { servedRate } = result;
  const isLikely = servedRate >= Math.max(RATE_MIN, least) && servedRate <= most;
  return isLikely ? servedRate : undefined;
}

function agreedOf(capacities: readonly number[]): number | undefined {
  if (capacities.length >= MEASUREMENTS_MAX) return median(capacities);
  const last = capacities.slice(-2);
  return last.length === 2 && Math.max(...last) <= Math.min(...last) * AGREEMENT ? median(last) : undefined;
}

function nextRate(held: number, failed: number): number {
  if (failed === Infinity) return Math.min(RATE_MAX, held * GROWTH);
  return rounded(held === 0 ? Math.max(RATE_MIN, failed / 4) : Math.sqrt(held * failed));
}

function rounded(rate: number): number {
  return Math.min(RATE_MAX, Number(rate.toPrecision(3)));
}
