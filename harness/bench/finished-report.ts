/** Builds the report from everything that a bench has measured and judged. */
import type { Judgement } from "../judge/judge.ts";
import { machineFacts } from "../load/machine-facts.ts";
import type { Micros } from "../model/target/operation.ts";
import { benchTimelineOf } from "./bench-timeline.ts";
import { classReportOf } from "./class-report.ts";
import type { MeasuredCleanup } from "./cleanup.ts";
import type { ExactCosts } from "./exact-costs.ts";
import type { Generated } from "./generator.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import type { Measurements } from "./measurements.ts";
import { projectionOf } from "./projection.ts";
import { BENCH_CLASSES } from "./report/bench-class.ts";
import type { BenchReport, BenchTarget } from "./report/bench-report.ts";
import type { Volume } from "./report/storage-report.ts";
import { resultOf } from "./result.ts";
import type { MeasuredStorage } from "./storage.ts";
import { judgeThreshold, type Threshold } from "./threshold.ts";
import { generatorWarnings, type LoadLimits } from "./warnings.ts";

export interface MeasuredTarget {
  readonly operation: MeasuredOperation;
  /** When its measured requests were planned to start. */
  readonly planned: readonly Micros[];
  readonly measurements: Measurements;
  readonly exactCosts: ExactCosts;
  readonly storage: MeasuredStorage;
  /** Null without `--expired`. */
  readonly cleanup: MeasuredCleanup | null;
  readonly judged: Pick<
    BenchTarget,
    "verdict" | "reasons" | "violations" | "attempts" | "history" | "check" | "booksNote" | "rules"
  >;
}

export interface ReportOptions extends LoadLimits {
  readonly volume: Volume;
  readonly thresholds: readonly Threshold[];
  readonly version: string;
  readonly command: string;
  readonly startedAt: Date;
  readonly durationMs: number;
}

export function finishedReport(
  measured: readonly MeasuredTarget[],
  generated: Generated | null,
  blocks: number,
  options: ReportOptions,
): BenchReport {
  const { load, volume, version, command, startedAt, durationMs, lateMicrosMax } = options;
  const targets = measured.map((one) => targetReportOf(one, blocks, options));
  const loadWarnings = generatorWarnings(generated, options);
  const thresholds = options.thresholds.flatMap((threshold) =>
    targets.map((target) => judgeThreshold(threshold, target, loadWarnings.length === 0)),
  );
  const { p50 = 0, p99 = 0, max = 0 } = generated?.lateness ?? {};
  const { result, reasons } = resultOf(targets, thresholds, loadWarnings, options);
  return {
    format: 1,
    result,
    // A violation decides the result, but the reader must still learn that the figures are not reliable.
    reasons: [...new Set([...reasons, ...loadWarnings])],
    version,
    command,
    startedAt: startedAt.toISOString(),
    durationMs,
    seed: load.seed,
    load: { rate: load.rate, durationMs: load.durationMs, pace: load.pace, blocks },
    machine: machineFacts(),
    generator: {
      started: generated?.started ?? 0,
      notStarted: generated?.notStarted ?? 0,
      mostInFlight: generated?.mostInFlight ?? 0,
      lateMicros: { p50, p99, max },
      lateMicrosMax,
    },
    volume,
    targets,
    thresholds,
  };
}

function targetReportOf(measured: MeasuredTarget, blocks: number, options: ReportOptions): BenchTarget {
  const { load, volume } = options;
  const { operation, judged, exactCosts } = measured;
  const { file, contract } = operation.target;
  const classes = BENCH_CLASSES.map((name) => classReportOf(name, measured, blocks, load.seed));
  const again = classes.find((one) => one.class === "again")?.figures.find(({ quantile }) => quantile === "p50");
  const { difference = null } = again ?? {};
  return {
    target: file.name,
    operation: operation.name,
    contract: contract.id,
    comparedWith: operation.comparedWith,
    ...judged,
    againHoldsZero: difference === null ? null : difference.low <= 0 && difference.high >= 0,
    classes,
    timeline: benchTimelineOf(measured.planned, measured.measurements, operation.comparedWith),
    costsNote: exactCosts.note,
    ...storageReportOf(measured.storage, volume),
    ...cleanupReportOf(measured.cleanup),
  };
}

export function judgedBy(
  judgement: Judgement,
  { target: { file } }: MeasuredOperation,
): Omit<MeasuredTarget["judged"], "history" | "check"> {
  const rules = judgement.history.run?.rules;
  return {
    verdict: judgement.result,
    reasons: [...judgement.reasons, ...judgement.scenarios.flatMap(({ reasons }) => reasons)],
    violations: violationsIn(judgement),
    attempts: judgement.history.attempts,
    booksNote:
      file.effects === undefined
        ? `${file.name} has no \`effects\` in its target file, so effects were not checked`
        : null,
    ...(rules && { rules: [...rules] }),
  };
}

function violationsIn({ invariants }: Judgement): BenchTarget["violations"] {
  return invariants
    .filter(({ result, level }) => result === "fail" && level === "must")
    .map(({ invariant, violations }) => {
      const { message = "", expected = "", actual = "" } = violations[0]?.violation ?? {};
      const { id, statement } = invariant;
      return { invariant: id, statement, count: violations.length, message, expected, actual };
    });
}

function storageReportOf(storage: MeasuredStorage, volume: Volume): Pick<BenchTarget, "storage" | "storageNote"> {
  if ("reason" in storage) return { storage: null, storageNote: storage.reason };
  const { sizes, cycle } = storage.figures;
  const projections = sizes.map((size) => projectionOf(size, cycle, volume));
  return { storage: { ...storage.figures, projections }, storageNote: null };
}

function cleanupReportOf(cleanup: MeasuredCleanup | null): Pick<BenchTarget, "cleanup" | "cleanupNote"> {
  if (cleanup === null) return { cleanup: null, cleanupNote: null };
  if ("reason" in cleanup) return { cleanup: null, cleanupNote: cleanup.reason };
  return { cleanup: cleanup.report, cleanupNote: null };
}
