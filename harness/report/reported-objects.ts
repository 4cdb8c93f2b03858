/** The states of each object in a report. Each route has a copy of its objects, and the report joins these copies. */
import { z } from "zod";
import { grouped } from "../core/grouped.ts";
import { type ObjectStates, STEP_MARKS } from "../model/run/object-states.ts";
import type { RouteGroup } from "../model/run/route-group.ts";
import { STEP_OUTCOMES } from "../model/target/saved-state.ts";

const booking = z.strictObject({
  site: z.string().describe("A column, or a route of a dependency"),
  amount: z.number().optional().describe("The change of the column, or the number in the new row or the call"),
  isCall: z.literal(true).optional(),
});

const step = z.strictObject({
  name: z.string(),
  route: z.string(),
  outcome: z
    .enum(STEP_OUTCOMES)
    .describe("`books` moves an amount or calls a provider. `runs` changes only other data"),
  bookings: z.array(booking),
  to: z.int().optional().describe("The index of the next state. Absent without an effect, or if the search ended here"),
  was: z.enum(STEP_OUTCOMES).optional().describe("The outcome in the snapshot, if that differs"),
  mark: z.enum(STEP_MARKS).optional(),
});

const state = z.strictObject({
  after: z.array(z.string()).describe("The names of the steps that lead to this state"),
  values: z.array(z.string()).describe("The stored values that those steps have changed"),
  steps: z.array(step),
});

export const reportedObject = z.strictObject({
  journey: z.string(),
  object: z.string(),
  states: z.array(state),
  bound: z.string().optional().describe("The bound that ended the search early"),
  isUnsaved: z.literal(true).optional().describe("The snapshot has no line of this object"),
  unchecked: z.array(z.string()).optional().describe("The lines of the snapshot that were not checked in full"),
  requests: z.int(),
  durationMs: z.number(),
});

export type ReportedObject = z.output<typeof reportedObject>;
export type ReportedState = z.output<typeof state>;
export type ReportedStep = z.output<typeof step>;

/** Lists each object once, those with the worst marks first. */
export function objectsIn(groups: readonly RouteGroup[]): { readonly objects?: ReportedObject[] } {
  const objects = [...grouped(groups, ({ facts }) => facts.journey)].flatMap(([journey, routes]) => {
    const whole = routes.flatMap(({ facts }) => facts.objects ?? []);
    const unfinished = routes.flatMap(({ facts }) => facts.unfinishedObjects ?? []);
    const copies = [...whole, ...unfinished.filter((one) => whole.every(({ object }) => object !== one.object))];
    return [...grouped(copies, ({ object }) => object)].map(([object, same]) => ({ journey, object, ...joined(same) }));
  });
  const worstIn = ({ states }: ReportedObject): number =>
    Math.min(rankOf({}), ...states.flatMap(({ steps }) => steps.map(rankOf)));
  return objects.length === 0 ? {} : { objects: objects.sort((one, other) => worstIn(one) - worstIn(other)) };
}

/** Sorts the worst mark first, then other changes, and then the steps that agree with the snapshot. */
export function rankOf({ mark, was }: Pick<ReportedStep, "mark" | "was">): number {
  return mark ? STEP_MARKS.indexOf(mark) : STEP_MARKS.length + (was ? 0 : 1);
}

function joined(copies: readonly ObjectStates[]): Omit<ReportedObject, "journey" | "object"> {
  const bound = copies.find((one) => one.bound)?.bound;
  const unchecked = [...new Set(copies.flatMap((one) => one.unchecked ?? []))];
  return {
    states: joinedStates(copies),
    ...(bound && { bound }),
    ...(copies.some(({ isUnsaved }) => isUnsaved) && { isUnsaved: true }),
    ...(unchecked.length > 0 && { unchecked }),
    requests: Math.max(...copies.map(({ requests }) => requests)),
    durationMs: Math.max(...copies.map(({ ms }) => ms)),
  };
}

/** Matches states by the steps that lead to them, because the searches of two shards may number them differently. */
function joinedStates(copies: readonly ObjectStates[]): ReportedState[] {
  const all = copies.flatMap(({ states }) => states.map((one) => ({ ...one, states })));
  const byWay = grouped(all, ({ after }) => JSON.stringify(after));
  const ways = [...byWay.keys()];
  return [...byWay.values()].map((same) => {
    const steps = same.flatMap(({ steps, states }) =>
      steps.map(({ name, route, outcome, bookings, to, was, mark }): ReportedStep => {
        const next = to === undefined ? undefined : states[to];
        const link = next && { to: ways.indexOf(JSON.stringify(next.after)) };
        return {
          name,
          route,
          outcome,
          bookings: bookings.map(withoutOddAmount),
          ...link,
          ...(was && { was }),
          ...(mark && { mark }),
        };
      }),
    );
    return {
      after: [...same[0].after],
      values: [...same[0].values],
      steps: [...grouped(steps, ({ route, name }) => `${route}\n${name}`).values()].map(worstStep),
    };
  });
}

/** Drops an amount that is null, which is how the history stores NaN and Infinity. */
function withoutOddAmount({ amount, ...rest }: z.output<typeof booking>): z.output<typeof booking> {
  return Number.isFinite(amount) ? { ...rest, amount } : rest;
}

function worstStep(copies: readonly ReportedStep[]): ReportedStep {
  const worst = copies.reduce((first, one) => (rankOf(one) < rankOf(first) ? one : first));
  const to = worst.to ?? copies.find((one) => one.outcome === worst.outcome && one.to !== undefined)?.to;
  return { ...worst, ...(to !== undefined && { to }) };
}
