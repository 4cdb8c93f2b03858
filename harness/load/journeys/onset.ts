/**
 * Says at which request rate the stored totals of a load test, such as balances, first went wrong. The test reads the
 * totals before each change of rate, while no user is active.
 */
import { rateText } from "../report/load-words.ts";

/** The names of the stored totals that were wrong after the load test had run at `rate`. */
export interface RateReading {
  readonly rate: number;
  readonly wrong: readonly string[];
}

interface Onset {
  readonly rate?: number;
  readonly text: string;
}

/**
 * Describes at which rate the totals in `names` first went wrong. `readings` exists only if the load test tried several
 * rates, and not one fixed rate.
 */
export function onsetOf(names: readonly string[], readings: readonly RateReading[] | undefined): Onset {
  if (names.length === 0) return { text: "A job changes these sums, so the rate at which that began is unknown" };
  if (readings === undefined) return { text: "A load without a given rate looks for the rate at which that begins" };
  const first = readings.find(({ wrong }) => wrong.some((name) => names.includes(name)));
  const clean = readings.slice(0, first && readings.indexOf(first)).map(({ rate }) => rate);
  const highest = `${rateText(Math.max(0, ...clean))} journeys/s`;
  if (first === undefined)
    return {
      text:
        clean.length > 0
          ? `It did not show in the search, which went up to ${highest}`
          : "The rate at which that began is unknown",
    };
  const before = clean.length > 0 ? `and did not show before at up to ${highest}` : "the first rate that was checked";
  return { rate: first.rate, text: `It began at ${rateText(first.rate)} journeys/s, ${before}` };
}
