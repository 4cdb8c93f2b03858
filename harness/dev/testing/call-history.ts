/** Test helpers that add outgoing calls to a history built with `HistorySketch`. */

import { historyOf } from "../../history/history-builder.ts";
import type { Event, RunFacts } from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import type { Outbound, OutboundCall } from "../../model/run/outbound.ts";
import type { HistorySketch } from "./history-builder.ts";

export const CHARGE = { dependency: "pay", route: "POST /charges", noun: "charge" };

/** Builds an outgoing call at time `ms`. By default, it is a successful charge for the operation `op`. */
export function callAt(ms: number, changes: Partial<OutboundCall> = {}): OutboundCall {
  const tie = { reference: "op", endpoint: "create", by: "name" } as const;
  return { ...CHARGE, at: ms * 1000, key: "k", result: "executed", tie, ...changes };
}

export function withOutbound(sketch: HistorySketch, given: Partial<Outbound>, facts: Partial<RunFacts> = {}): History {
  const footprints = { create: [{ ...CHARGE, count: 1, isAwaited: true, isNamed: true }] };
  const outbound = { calls: [], footprints, uncertain: [], called: ["pay"], refusedHosts: [], ...given };
  const dependencies = { pay: { honoursKeys: true, atMostOnce: false } };
  const events = sketch
    .events()
    .map(
      (event): Event => (event.type === "run" ? { ...event, run: { ...event.run, dependencies, ...facts } } : event),
    );
  const [history] = historyOf([...events, { type: "calls", at: 0, stage: "calm", outbound }]).scenarios;
  if (history === undefined) throw new Error("a sketch has one scenario");
  return history;
}
