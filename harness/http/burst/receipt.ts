/** The race receipt: the proof that the attempts of a burst were in flight together. */

import { grouped } from "../../core/grouped.ts";
import { mostAtOnce } from "../../core/most-at-once.ts";
import type { Barrier, RaceReceipt } from "../../model/run/event.ts";
import type { Headers, Micros, Outcome } from "../../model/target/operation.ts";

/** One attempt of a burst. Its times are those of Idemproof's clock. */
export interface Flight {
  readonly attemptId: string;
  /** The idempotency key. Attempts with the same key race each other. */
  readonly race: string;
  readonly replica: number;
  readonly releasedAt: Micros;
  readonly completedAt: Micros;
  readonly outcome: Outcome;
}

/** Names of the response headers with the times at which a request arrived and its response left. */
export interface ArrivalHeaders {
  readonly header: string;
  readonly answered?: string | undefined;
}

/**
 * If the replicas' clocks seem to differ by more than this, they are on different hosts or one clock is wrong. Their
 * times are then converted to Idemproof's clock. A smaller difference is assumed to be queueing time.
 */
const ONE_CLOCK_MICROS = 60_000_000;

interface Span {
  readonly race: string;
  readonly from: number;
  readonly until: number;
}

export function receiptOf(
  scenario: string,
  barrier: Barrier,
  flights: readonly Flight[],
  arrival: ArrivalHeaders | undefined,
): RaceReceipt {
  const released = flights.map(({ releasedAt }) => releasedAt);
  const atTarget = arrival ? spansAtTarget(flights, arrival) : null;
  const spans =
    atTarget ?? flights.map(({ race, releasedAt, completedAt }) => ({ race, from: releasedAt, until: completedAt }));
  return {
    scenario,
    attempts: flights.map(({ attemptId }) => attemptId),
    gate: barrier,
    releaseSpreadMicros: spread(released),
    arrivalSpreadMicros: atTarget ? spread(atTarget.map(({ from }) => from)) : null,
    closestMicros: closestIn(racesOf(spans)),
    // Use the key with the least overlap, because the attempts of every key must have overlapped.
    inFlight: Math.min(...racesOf(spans).map(mostAtOnce)),
    measuredBy: atTarget ? "target" : "client",
    replicas: [...new Set(flights.map(({ replica }) => replica))].sort((one, other) => one - other),
  };
}

interface Arrival {
  readonly flight: Flight;
  readonly from: number;
  readonly answered: number | null;
}

/**
 * Reads each request's start and end time from the target's response headers. Returns null unless every key that was
 * sent repeatedly has two such responses.
 */
function spansAtTarget(flights: readonly Flight[], names: ArrivalHeaders): readonly Span[] | null {
  const arrivals = flights.flatMap((flight) => arrivalOf(flight, names));
  const clocks = clocksOf(arrivals);
  const isOneClock = spread([...clocks.values()]) < ONE_CLOCK_MICROS;
  const spans = arrivals.map(({ flight, from, answered }): Span => {
    const ahead = clocks.get(flight.replica) ?? 0;
    const until = answered ?? flight.completedAt + ahead;
    const shift = isOneClock ? 0 : ahead;
    return { race: flight.race, from: from - shift, until: Math.max(from, until) - shift };
  });
  // Require two timed requests for every key, or that key's overlap could not be proved.
  const hasEachTimes = racesOf(flights).every((race) => {
    const names = new Set(race.map((flight) => flight.race));
    return spans.filter((span) => names.has(span.race)).length >= 2;
  });
  return hasEachTimes && spans.length >= 2 ? spans : null;
}

function arrivalOf(flight: Flight, names: ArrivalHeaders): readonly Arrival[] {
  if (flight.outcome.kind !== "responded") return [];
  const from = microsIn(flight.outcome.headers, names.header);
  if (from === null) return [];
  const answered = names.answered === undefined ? null : microsIn(flight.outcome.headers, names.answered);
  return [{ flight, from, answered: answered !== null && answered >= from ? answered : null }];
}

function microsIn(headers: Headers, name: string): number | null {
  const text = headers[name.toLowerCase()] ?? "";
  return /^\d+(\.\d+)?$/.test(text) ? Number(text) : null;
}

/**
 * Returns an upper bound for how far each replica's clock is ahead of Idemproof's, taken from the fastest request. The
 * bound converts the end of a response to the target's clock. The client's waiting time is no substitute, because it
 * includes queueing at the target. Requests that ran one after another would then seem to overlap.
 */
function clocksOf(arrivals: readonly Arrival[]): ReadonlyMap<number, number> {
  const clocks = new Map<number, number>();
  for (const { flight, from } of arrivals) {
    const ahead = from - flight.releasedAt;
    clocks.set(flight.replica, Math.min(clocks.get(flight.replica) ?? ahead, ahead));
  }
  return clocks;
}

/**
 * Groups the requests by key, and keeps the keys that were sent more than once. If there are none, all requests form
 * one group.
 */
function racesOf<Racer extends { readonly race: string }>(racers: readonly Racer[]): readonly (readonly Racer[])[] {
  const races = grouped(racers, ({ race }) => race);
  const raced = [...races.values()].filter((race) => race.length > 1);
  return raced.length === 0 ? [racers] : raced;
}

function spread(times: readonly number[]): number {
  return times.length === 0 ? 0 : Math.max(...times) - Math.min(...times);
}

/**
 * The smallest gap between the starts of two requests with one key. The burst would have hit a race window of at least
 * this length.
 */
function closestIn(races: readonly (readonly Span[])[]): number {
  let smallest = Number.POSITIVE_INFINITY;
  for (const race of races) {
    const starts = race.map(({ from }) => from).sort((one, other) => one - other);
    for (let index = 1; index < starts.length; index += 1) {
      smallest = Math.min(smallest, (starts[index] ?? 0) - (starts[index - 1] ?? 0));
    }
  }
  return Number.isFinite(smallest) ? smallest : 0;
}
