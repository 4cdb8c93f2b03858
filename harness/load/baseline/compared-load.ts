/** What a comparison takes from a load.json, and whether two loads are comparable. */

import type { ComparedLoad } from "../report/load-baseline.ts";
import type { LoadFigures, LoadReport } from "../report/load-report.ts";
import { percentText, rateText } from "../report/load-words.ts";
import { spreadOf } from "./noise.ts";

/**
 * The conditions that define the traffic. If they differ, the same service gives different figures. Other conditions
 * may have no effect.
 */
const TRAFFIC: ReadonlySet<string> = new Set(["kind of load", "operation"]);
/** Offered rates that differ by less than this share count as equal. */
const RATE_SHARE = 0.05;

export interface Difference {
  readonly text: string;
  /** The difference is so large that meeting a limit proves nothing. */
  readonly isDecisive: boolean;
}

export function comparedLoad(report: LoadReport): ComparedLoad {
  const { figures, total, load, machine, startedAt, disruptions, otherWork } = report;
  const parts = Object.entries(figures.byOperation ?? {}).map(([name, part]) => [name, valuesOf(part)]);
  const isOffered = load.mode === "rate" || load.mode === "stages";
  const faults = new Set(disruptions.map(({ id }) => id).filter((id) => id !== "overload"));
  const shares = Object.entries(load.shares ?? {}).map(([name, share]) => `${name} ${percentText(share)}`);
  const { duplicates, retries, mismatches } = load.mix;
  const values = valuesOf(figures);
  return {
    startedAt,
    values,
    ...(values && { spread: spreadOf(report, values) }),
    ...(otherWork !== undefined && { otherWork }),
    ...(parts.length > 0 && { byOperation: Object.fromEntries(parts) }),
    conditions: {
      target: report.target,
      operation: shares.length > 1 ? shares.sort().join(", ") : report.operation,
      "kind of load": load.mode === "connections" ? `${load.connections} connections` : load.mode,
      ...(load.mode !== "search" && { duration: `${Math.round(figures.durationMs / 1000)} s` }),
      pace: load.pace,
      mix: `duplicates=${duplicates},retries=${retries},mismatches=${mismatches}`,
      timeout: `${load.timeoutMs} ms`,
      "list of faults": [...faults].sort().join(", ") || "empty",
      "watching of tables": (report.watched?.tables.length ?? 0) > 0 ? "on" : "off",
      machine: `${machine.processors} × ${machine.model}`,
    },
    offered: isOffered ? { rate: total.offeredRate, operations: total.operations + total.notStarted } : null,
    doubt: doubtOf(report),
  };
}

function valuesOf({ latencyMicros, achievedRate, errors, shed, requests }: LoadFigures): ComparedLoad["values"] {
  return latencyMicros && { rate: achievedRate, ...latencyMicros, errors: errors / requests, shed: shed / requests };
}

/** The figures of one operation, or of the whole load. Null if the load sent no such request. */
export function valuesIn(
  { values, byOperation, conditions }: ComparedLoad,
  operation?: string,
): ComparedLoad["values"] {
  if (operation === undefined || conditions["operation"] === operation) return values;
  return byOperation?.[operation] ?? null;
}

function doubtOf({ shard, ending, figures, load, held, limitedBy }: LoadReport): string | null {
  if (shard !== undefined && shard.count > 1) return "is only one shard";
  if (ending !== "done") return "did not run to its end";
  if (figures.latencyMicros === null) return "sent no request";
  if (load.mode === "search" && held === null) return "held no rate";
  return limitedBy && { generator: "was limited by its generator", "missing-shard": "lacks a shard" }[limitedBy];
}

export function differencesOf(before: ComparedLoad, now: ComparedLoad): readonly Difference[] {
  const conditions = Object.entries(now.conditions)
    .filter(([name, value]) => (before.conditions[name] ?? value) !== value)
    .map(([name, value]) => ({
      text: `the ${name} was ${before.conditions[name]}, and is ${value} now`,
      isDecisive: TRAFFIC.has(name),
    }));
  const decisive = [before.doubt && `the baseline ${before.doubt}`, now.doubt === null && otherRate(before, now)];
  return [...decisive.flatMap((text) => (text ? [{ text, isDecisive: true }] : [])), ...conditions];
}

function otherRate({ offered: before }: ComparedLoad, { offered: now, conditions }: ComparedLoad): string | null {
  if (before === null || now === null) return null;
  // Adds a tolerance for random pacing, where the number of operations varies by about its square root.
  const chance = conditions["pace"] === "constant" ? 0 : 4 / Math.sqrt(Math.min(before.operations, now.operations));
  if (Math.abs(now.rate - before.rate) <= before.rate * (RATE_SHARE + chance)) return null;
  return `the offered rate was ${rateText(before.rate)}/s, and is ${rateText(now.rate)}/s now`;
}
