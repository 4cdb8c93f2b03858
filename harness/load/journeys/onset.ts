/** Says at which rate the sums of a journey load went wrong. They can be read only while no user is active. */
import { rateText } from "../report/load-words.ts";

/** The names of the sums that were wrong after one rate of a search. */
export interface RateReading {
  readonly rate: number;
  readonly wrong: readonly string[];
  /** Those of them that would have failed a load of this length for lost updates. */
  readonly overwritten?: readonly string[];
}

interface Onset {
  readonly rate?: number;
  readonly text: string;
}

/** `names` are the wrong sums, without those of background jobs. Only a search has `readings`. */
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

/** The sums that had lost only some updates when they were first wrong. A timer that sweeps a sum takes most at once. */
export function overwrittenEarly(readings: readonly RateReading[] = []): readonly string[] {
  return readings.flatMap(({ overwritten = [] }, at) =>
    overwritten.filter((name) => readings.findIndex(({ wrong }) => wrong.includes(name)) === at),
  );
}
