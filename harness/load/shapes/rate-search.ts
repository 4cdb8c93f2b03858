/** Searches for the highest rate that a service can sustain ("hold"). It uses only the result of each trial. */
import { RATE_MAX } from "../load-plan.ts";

const FIRST_RATE = 25;
/**
 * The lowest first rate. A journey with pauses is slow at any rate, and a search from a lower one would take minutes.
 */
const FIRST_RATE_MIN = 3;
const RATE_MIN = 0.5;
/** The search ends when the lowest failed rate is within this factor of the highest sustained rate. */
const PRECISION = 1.04;
/** Short trials are enough until the highest rate is known within this factor. */
const ROUGH_PRECISION = 1.15;
const TRIALS_MAX = 30;
const CONFIRMED_PRECISION = 1.05;
const CONFIRMATIONS_MAX = 8;

/**
 * Runs the load at one rate. A `rough` trial is short, and is used while the rate is still far from known. The result is
 * `unknown` if the load was stopped.
 */
export type Trial = (rate: number, kind: "rough" | "fine" | "confirm") => Promise<"held" | "failed" | "unknown">;

/**
 * Returns null if no rate held. Confirms the rate with long trials, because a service that allows bursts holds more in
 * short ones.
 *
 * `journeyMs` is how long one user takes. The search then begins with one user at a time, because each user that an
 * early overload stops makes the sums less exact.
 */
export async function highestRate(trial: Trial, journeyMs = 0): Promise<number | null> {
  let rate = await candidateOf(trial, rounded(Math.max(FIRST_RATE_MIN, Math.min(FIRST_RATE, 1000 / journeyMs))));
  let held: number | null = null;
  let failed = Infinity;
  for (let count = 0; rate !== null && count < CONFIRMATIONS_MAX; count += 1) {
    const result = await trial(rate, "confirm");
    if (result === "unknown") return null;
    if (result === "held") held = rate;
    else failed = rate;
    if (held !== null && (failed === Infinity || failed <= held * CONFIRMED_PRECISION)) break;
    rate = held === null ? Math.max(RATE_MIN, rounded(rate / PRECISION ** (2 ** count))) : nextRate(held, failed);
  }
  return held;
}

/**
 * Finds the highest rate that passes short trials. A cold cache or a machine pause can fail one trial. So
 * the rate that ends the doubling must fail twice, and so must the rate above the result.
 */
async function candidateOf(trial: Trial, firstRate: number): Promise<number | null> {
  let held = 0;
  let failures: readonly number[] = [];
  for (let count = 0; count < TRIALS_MAX && held < RATE_MAX; count += 1) {
    const failed = Math.min(...failures);
    const isClose = failed <= held * PRECISION || failed <= RATE_MIN;
    if (isClose && failures.filter((one) => one <= failed * PRECISION).length > 1) break;
    const isUnsure = isClose || (failures.length === 1 && failed === 2 * held);
    const rate = count === 0 ? firstRate : isUnsure ? failed : nextRate(held, failed);
    const result = await trial(rate, failed > held * ROUGH_PRECISION ? "rough" : "fine");
    if (result === "unknown") return null;
    if (result === "held") held = rate;
    failures = result === "held" ? failures.filter((one) => one > rate) : [...failures, rate];
  }
  return held > 0 ? held : null;
}

function nextRate(held: number, failed: number): number {
  if (failed === Infinity) return Math.min(RATE_MAX, held * 2);
  return rounded(held === 0 ? Math.max(RATE_MIN, failed / 4) : Math.sqrt(held * failed));
}

function rounded(rate: number): number {
  return Number(rate.toPrecision(3));
}
