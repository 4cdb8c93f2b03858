/** Measures the cost of one request, such as statements and commits, in every store that has counters. */

import type { Cost } from "../../model/run/cost.ts";
import { type Calls, callsBetween, callsOfOne } from "./calls.ts";

export type Costs = Partial<Record<Cost, number>>;

export interface CostMeter extends AsyncDisposable {
  /** Runs `request` `times` times, and returns what one of them costs. `before` and `after` are not counted. */
  measure(times: number, request: Work, before: Work, after: Work): Promise<Costs>;
}

/** A meter, or the reason why the server cannot count costs. */
export type OpenedMeter = { readonly meter: CostMeter } | { readonly reason: string };

export interface CommandCounter extends AsyncDisposable {
  /** The cost in the report that this counter measures. */
  readonly cost: Cost;
  calls(): Promise<Calls>;
}

/** A meter is null if the target does not use that store, or if the store cannot count. */
export interface Meters {
  readonly database: CostMeter | null;
  readonly counters: readonly (CommandCounter | null)[];
}

type Work = () => Promise<void>;

export const nothing: Work = async () => undefined;

/** `before` and `after` run around each request, and are not counted. */
export async function requestCosts(
  { database, counters }: Meters,
  times: number,
  request: Work,
  { before = nothing, after = nothing } = {},
): Promise<Costs> {
  const tallies = counters.flatMap((counter) => (counter === null ? [] : { counter, counts: [] as Calls[] }));
  const counted = tallies.reduce((work, { counter, counts }) => countingCommands(counter, work, counts), request);
  const costs =
    database === null
      ? await repeat(times, counted, before, after)
      : await database.measure(times, counted, before, after);
  return { ...costs, ...Object.fromEntries(tallies.map(({ counter, counts }) => [counter.cost, callsOfOne(counts)])) };
}

function countingCommands(counter: CommandCounter, request: Work, counts: Calls[]): Work {
  return async () => {
    const start = await counter.calls();
    await request();
    counts.push(callsBetween(start, await counter.calls()));
  };
}

async function repeat(times: number, request: Work, before: Work, after: Work): Promise<Costs> {
  for (let count = 0; count < times; count += 1) {
    await before();
    await request();
    await after();
  }
  return {};
}
