/** Simulates a service and its stores with one function, so that tests can run the real code that executes trials. */

import type { ObservedStep } from "../../../journeys/plans/route-plans.ts";
import type { Breakpoint } from "../../../journeys/play/gate/breakpoints.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { sketchedHandler } from "../../testing/handler-sketch.ts";

/**
 * Simulates one request. Returns its status followed by its statements, such as `201 select keys`. `nth` counts the
 * requests since the stores were last restored, and `ageMs` is how far the stored keys were backdated.
 */
export type Serve = (now: { ageMs: number; nth: number }) => string;

/**
 * Parses a text such as `select a, update a` into steps, as `sketchedHandler` does. It also accepts the verb `lookup`,
 * for an outgoing call that has no effect.
 */
export function stepsOf(text: string): readonly ObservedStep[] {
  return (text ? sketchedHandler(text).points : []).map((one) =>
    one.at.statement?.name.startsWith("lookup") ? { ...one, at: { ...one.at, kind: "lookup" } } : one,
  );
}

/**
 * Parses a text such as `insert orders, call bank amount` into changes of state. Each entry has a verb, a table or a
 * provider, and optionally a column.
 */
export function changesOf(text: string) {
  return [...text.matchAll(/(insert|update|delete|call) ([^ ,]+) ?(\w*)/g)].map(([, kind, place, cell]) => ({
    kind,
    place,
    cells: cell ? { [cell]: "5" } : {},
  }));
}

export const responseOf = (status: number) => ({
  kind: "responded",
  status,
  headers: {},
  body: { text: "{}", bytes: 2 },
});

export function scriptedService(serve: Serve) {
  const nothing = async () => undefined;
  const now = { ageMs: 0, nth: 0, last: "", isSignedOut: false, crash: "" };
  const tables = new Map(["keys", "prices", "totals"].map((one) => [`public.${one}`, tableOf([], ["id"])]));
  const checkpoint = async () => ({ ...now, atMs: 0, states: [{ tables }] });
  const armed = new Set<Breakpoint>();
  const gate = {
    observed: [] as ObservedStep[],
    begunCalls: [],
    job: {},
    open: { flights: new Set(), held: new Set() },
    touch: nothing,
    reset: () => void gate.observed.splice(0),
    asking: (work: () => unknown) => work(),
    arm: (one: Breakpoint) => armed.add(one) && (() => armed.delete(one)),
  };
  const target = {
    gate,
    waits: { settle: nothing, drain: nothing, untilUp: nothing },
    jobs: { untilDone: nothing },
    restarts: { all: gate.asking },
    aliases: { toService: Object, fromService: Object },
    signIns: { renewFor: nothing, toService: Object, fromService: Object },
    origin: { first: {}, lastLateSteps: new Map(), lateQuietMs: new Map(), pinnedRoutes: new Set() },
    noise: { outwaited: new Map(), doubts: { note: () => false }, guesses: { between: () => [] } },
    state: {
      checkpoint,
      changesOfPlay: () => changesOf(now.last),
      restore: () => {
        gate.reset();
        Object.assign(now, { ageMs: 0, nth: 0, isSignedOut: false });
        return checkpoint();
      },
      age: (since: object, ms: number, _: boolean, mayMove: (epochMs: number, site: string) => boolean) => {
        if (mayMove(0, "keys.at")) now.ageMs += ms;
        now.isSignedOut ||= since === target.origin.first && mayMove(0, "sessions.at");
      },
    },
  };
  const send = async () => {
    now.nth += 1;
    now.last = now.isSignedOut ? "401" : serve(now);
    gate.observed.push(...stepsOf(now.last.slice(4)));
    for (const one of armed) void one.onHit(0);
    return [{ outcome: responseOf(Number.parseInt(now.last, 10)) }];
  };
  const around = (
    step: { fault: string },
    _: unknown,
    work: () => Promise<unknown>,
    arm?: (strike: unknown) => () => void,
  ) => {
    now.crash = step.fault;
    const disarm = arm?.(nothing);
    return work().finally(disarm);
  };
  const builder = { namesOf: (reference: string) => ({ reference }), nextId: () => 1 };
  return { target, service: { builder, faults: { around }, sender: { send, checkTarget: nothing } } };
}
