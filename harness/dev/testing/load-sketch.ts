/** Load reports of a fictional service that handles 850 operations per second, for tests of the HTML report. */
import {
  LOAD_FORMAT,
  type LoadFigures,
  type LoadReport,
  type LoadStep,
  loadSchema,
} from "../../load/report/load-report.ts";
import { benchesOnRecord } from "./reports-on-record.ts";

const CAPACITY = 850;

function figuresOf(atMs: number, durationMs: number, offeredRate: number): LoadFigures {
  const achievedRate = Math.min(CAPACITY, offeredRate);
  const countOf = (rate: number): number => Math.round((rate * durationMs) / 1000);
  const shed = countOf(offeredRate - achievedRate);
  const p50 = offeredRate > CAPACITY ? offeredRate * 700 : 5_000 / (1.15 - offeredRate / CAPACITY);
  return {
    atMs,
    durationMs,
    operations: countOf(offeredRate),
    notStarted: 0,
    completed: countOf(achievedRate),
    requests: countOf(offeredRate * 1.2),
    shed,
    errors: shed,
    offeredRate,
    achievedRate,
    requestRate: offeredRate * 1.2,
    latencyMicros: { p50, p90: p50 * 2, p99: p50 * 3.6, "p99.9": p50 * 4, max: p50 * 5 },
    histogram: "",
    statuses: { 201: countOf(offeredRate * 1.2) - shed, ...(shed > 0 && { 503: shed }) },
  };
}

/**
 * Builds a load report with one step per entry of `rates`. Each step lasts `stepMs`, and has `pointsPerStep` timeline
 * points.
 */
export function loadSketch(
  rates: readonly (readonly [LoadStep["kind"], number])[],
  more: Partial<LoadReport> = {},
  { stepMs = 5_000, pointsPerStep = 5 } = {},
): LoadReport {
  const steps = rates.map(([kind, rate], index) => {
    const isHeld = rate <= CAPACITY;
    return { ...figuresOf(index * stepMs, stepMs, rate), kind, keepsUp: isHeld, isHeld, lateMicros: 900 };
  });
  const pointMs = stepMs / pointsPerStep;
  const timeline = steps.flatMap(({ atMs, offeredRate }) =>
    Array.from({ length: pointsPerStep }, (_, index) => {
      const figures = figuresOf(atMs + index * pointMs, pointMs, offeredRate);
      const harmed = more.violations?.filter((one) => one.atMs >= figures.atMs && one.atMs < figures.atMs + pointMs);
      return { ...figures, violations: harmed?.length ?? 0 };
    }),
  );
  const heldRates = steps.map(({ isHeld, offeredRate }) => (isHeld ? offeredRate : -1));
  const total = figuresOf(0, steps.length * stepMs, rates[0]?.[1] ?? 0);
  return loadSchema.parse({
    format: LOAD_FORMAT,
    result: "pass",
    headline: ["Held 850 operations/s at p99 120 ms.", "No duplicate in 412,000 operations."],
    reasons: [],
    limitedBy: null,
    notes: [],
    target: "orders",
    operation: "create-order",
    contract: "strict",
    version: "0",
    command: "npx idemproof load --seed 1",
    seed: 1,
    startedAt: "2026-12-01T00:00:00.000Z",
    ending: "done",
    endingMessage: null,
    machine: benchesOnRecord.pass.machine,
    load: { ...LOAD, mode: "search" },
    held: steps.some(({ isHeld }) => isHeld) ? heldRates.indexOf(Math.max(...heldRates)) : null,
    figures: total,
    total,
    peak: null,
    steps,
    timeline,
    disruptions: [],
    stillDown: null,
    generatorFailure: null,
    judged: { operations: 412_000, duplicated: 0, hasGroundTruth: true, gaps: [] },
    violations: [],
    thresholds: [],
    ...more,
  });
}

const LOAD: LoadReport["load"] = {
  mode: "rate",
  connections: null,
  pace: "exponential",
  timeoutMs: 2_000,
  mix: { duplicates: 5, retries: 5, mismatches: 1 },
  lateMicrosMax: 50_000,
};

export const SEARCH = [
  ...[100, 200, 400, 800, 1_600, 1_200, 900].map((rate) => ["search", rate] as const),
  ["confirm", 850],
  ["overload", 1_700],
  ["recovery", 400],
] as const;

const overload = { id: "overload", label: "overload", atMs: 40_000, untilMs: 45_000 } as const;
const HOUR_MS = 3_600_000;

/** Returns the report of a failed load, with `text` in every field that a target file or a service controls. */
export function failedLoad(text = "one operation took effect twice"): LoadReport {
  const violation = {
    invariant: "at-most-one-effect",
    statement: "An operation takes effect at most once",
    harm: "twice" as const,
    count: 12,
    atMs: 42_300,
    message: text,
    expected: "at most 1 effect",
    actual: text,
    key: text,
    attempts: [
      { id: "load#1", replica: 0, sentAtMs: 42_300, endedAtMs: 44_300, outcome: text },
      { id: "load#2", replica: 1, sentAtMs: 44_400, endedAtMs: 45_100, outcome: "201" },
      { id: "load#3", replica: 1, sentAtMs: 44_500, endedAtMs: null, outcome: "no response" },
    ],
    history: text,
    page: text,
  };
  return loadSketch(SEARCH, {
    result: "fail",
    headline: ["Held 850 operations/s at p99 120 ms.", "12 of 412,000 operations took effect twice."],
    target: text,
    reasons: [text],
    notes: [text],
    judged: { operations: 412_000, duplicated: 12, hasGroundTruth: true, gaps: [] },
    violations: [violation],
    disruptions: [{ ...overload, label: text, recovery: "recovered", recoveryMs: 2_000 }],
    thresholds: [{ text: "p99 < 500ms", result: "met", reason: text }],
    shards: [1, 2].map((index) => ({ index, result: index === 1 ? "pass" : "fail", total: figuresOf(0, 50_000, 425) })),
  });
}

export const loadSketches = {
  search: loadSketch(SEARCH, { disruptions: [{ ...overload, recovery: "recovered", recoveryMs: 2_000 }] }),
  failed: failedLoad(),
  short: loadSketch([["rate", 850]], { load: LOAD }, { stepMs: 3_000, pointsPerStep: 3 }),
  soak: loadSketch(
    [["rate", 850]],
    {
      result: "missed",
      reasons: ["the service did not recover from 1 fault"],
      load: LOAD,
      disruptions: Array.from({ length: 200 }, (_, index) => ({
        id: "kill",
        label: "replica 1 is killed",
        atMs: index * 100_000,
        untilMs: index * 100_000 + 2_000,
        recovery: index === 7 ? "not-recovered" : "recovered",
        recoveryMs: index === 7 ? null : 1_500,
      })),
    },
    { stepMs: 6 * HOUR_MS, pointsPerStep: 512 },
  ),
  closed: loadSketch(
    [
      ["with-keys", 600],
      ["without-keys", 800],
    ],
    { load: { ...LOAD, mode: "connections", connections: 50 }, peak: { withKeys: 600, withoutKeys: 800 } },
  ),
  empty: loadSketch([], { result: "inconclusive", ending: "interrupted", reasons: ["the load was interrupted"] }),
} satisfies Record<string, LoadReport>;
