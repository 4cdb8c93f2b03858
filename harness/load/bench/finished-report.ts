/** Builds the report from everything that a bench has measured and judged. */

import type { Judgement } from "../../model/judging/judgement.ts";
import { machineFacts } from "../machine-facts.ts";
import type { BaseOutcome } from "./against/against.ts";
import { type Compared, comparedTargets } from "./against/compared-targets.ts";
import type { BenchOptions } from "./bench-options.ts";
import { benchTimelineOf } from "./bench-timeline.ts";
import { busyCaveats } from "./caveats/busy-machine.ts";
import { classReportOf } from "./class-report.ts";
import type { MeasuredCleanup } from "./cleanup.ts";
import type { ExactCosts } from "./exact-costs.ts";
import { hiddenDuplicates, unreadEffects } from "./hidden-duplicates.ts";
import { isTooLateFor, TAIL_MICROS, whyLate } from "./lateness.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import type { Measurements } from "./measurements.ts";
import type { Priced } from "./price/key-price.ts";
import { projectionOf } from "./projection.ts";
import { BENCH_CLASSES } from "./report/bench-class.ts";
import type { BenchReport, BenchTarget } from "./report/bench-report.ts";
import { containsZero } from "./report/key-cost.ts";
import type { Volume } from "./report/storage-report.ts";
import { resultOf } from "./result.ts";
import { joinedGenerated, type Loaded } from "./rounds.ts";
import type { MeasuredStorage } from "./storage.ts";
import { judgeThreshold } from "./threshold.ts";
import { loadWarnings } from "./warnings.ts";

export interface MeasuredTarget {
  readonly operation: MeasuredOperation;
  readonly measurements: Measurements;
  readonly exactCosts: ExactCosts;
  readonly caveats: readonly string[];
  /** True if a repeat with the same key runs again. */
  readonly ignoresKey: boolean;
  readonly priced: Priced;
  readonly storage: MeasuredStorage;
  /** The measurement of the cleanup of expired keys. Null without `--expired`. */
  readonly cleanup: MeasuredCleanup | null;
  readonly judged: Pick<
    BenchTarget,
    "verdict" | "reasons" | "violations" | "attempts" | "history" | "check" | "booksNote" | "rules" | "spent" | "notes"
  >;
}

/** Targets that were under load together. */
export interface MeasuredLoad extends Loaded {
  readonly targets: readonly MeasuredTarget[];
  /** With `--against`: why the base was not measured, although it has this route with a key. */
  readonly baseGap?: string | undefined;
}

interface ReportOptions extends BenchOptions {
  readonly startedAt: Date;
  readonly durationMs: number;
}

export function finishedReport(loads: readonly MeasuredLoad[], options: ReportOptions): BenchReport {
  const { load, volume, version, command, startedAt, durationMs } = options;
  const lateMicrosMax = options.lateMicrosMax ?? TAIL_MICROS;
  const outcome = options.against?.outcome();
  const parts = loads.map((one) => partOf(one, options, loads.length > 1, outcome));
  const compared = parts.flatMap((one) => one.compared ?? []);
  const against = againstOf(compared, options, outcome);
  const [targets, thresholds] = [parts.flatMap((one) => one.targets), parts.flatMap((one) => one.thresholds)];
  const warnings = [...new Set(compared.flatMap(({ gaps }) => gaps)), ...parts.flatMap((one) => one.warnings)];
  const { started, notStarted, mostInFlight, lateness } = loads.map((one) => one.generated).reduce(joinedGenerated);
  const counting = against ? compared.flatMap((one) => one.counting) : targets;
  const { result, reasons } = resultOf(counting, thresholds, warnings, lateMicrosMax, against?.result === "missed");
  return {
    format: 1,
    result,
    // Always includes the warnings about unreliable figures, even if a violation has already decided the result.
    reasons: [...new Set([...reasons, ...warnings])],
    caveats: caveatsOf(loads),
    version,
    command,
    startedAt: startedAt.toISOString(),
    durationMs,
    seed: load.seed,
    load: {
      rate: Math.max(...loads.map((one) => one.load.rate)),
      durationMs: loads.reduce((sum, one) => sum + one.load.durationMs, 0),
      pace: load.pace,
      blocks: loads.reduce((sum, one) => sum + one.blocks, 0),
    },
    machine: machineFacts(),
    generator: {
      started,
      notStarted,
      mostInFlight,
      lateMicros: lateness,
      lateMicrosMax,
      isLate: parts.some(({ isLate }) => isLate),
    },
    volume,
    targets,
    thresholds,
    ...(against && { against }),
  };
}

function againstOf(
  compared: readonly Compared[],
  { against }: ReportOptions,
  outcome?: BaseOutcome,
): BenchReport["against"] {
  if (against === undefined) return undefined;
  const found = compared.flatMap(({ results, gaps }) =>
    gaps.length > 0 ? "unknown" : results.map(({ result }) => result),
  );
  return {
    ref: against.ref,
    base: against.commit,
    result: (["missed", "unknown", "met"] as const).find((one) => found.includes(one)) ?? "none",
    notes: [...new Set([...compared.flatMap(({ notes }) => notes), ...(outcome?.notes ?? [])])],
  };
}

/** A caveat that applies to only some targets starts with the target's name. */
function caveatsOf(loads: readonly MeasuredLoad[]): string[] {
  const targets = loads.flatMap((one) => one.targets);
  const ofTargets = targets.flatMap(({ caveats, operation }) =>
    caveats.map((text) =>
      targets.every((one) => one.caveats.includes(text)) ? text : `${operation.target.file.name}: ${text}`,
    ),
  );
  return [...new Set(ofTargets), ...busyCaveats(Math.max(...loads.map(({ otherWork }) => otherWork)))];
}

/** `isOneOfMany`: each route has a load of its own, so messages name their route. */
function partOf(loaded: MeasuredLoad, options: ReportOptions, isOneOfMany: boolean, outcome?: BaseOutcome) {
  const [{ generated, load, blocks, baseGap }, { against }] = [loaded, options];
  const entries = loaded.targets.map((one, at) => ({
    ...one,
    report: targetReportOf(one, loaded, at, options.volume),
  }));
  const targets = entries.map(({ report }) => report);
  const isOnlyCompared = against !== undefined && options.thresholds.length === 0;
  const late = whyLate(generated.lateness, targets, options.lateMicrosMax, isOnlyCompared);
  const named = (text: string, route = ""): string => (isOneOfMany ? `${route}: ${text}` : text);
  const warnings = loadWarnings(generated, load, late).map((text) => named(text, targets[0]?.operation));
  const thresholds = options.thresholds.flatMap((threshold) => {
    const isSound = warnings.length === 0 && !isTooLateFor(threshold, generated.lateness, options.lateMicrosMax);
    return (against ? targets.slice(0, 1) : targets).map((target) => {
      const judged = judgeThreshold(threshold, target, isSound);
      return { ...judged, reason: named(judged.reason, target.operation) };
    });
  });
  const compared =
    against &&
    outcome &&
    comparedTargets({ entries, blocks, isSound: warnings.length === 0, baseGap }, against, outcome);
  return {
    targets,
    thresholds: [...(compared?.results ?? []), ...thresholds],
    warnings,
    compared,
    isLate: late !== null,
  };
}

function targetReportOf(measured: MeasuredTarget, loaded: Loaded, at: number, volume: Volume): BenchTarget {
  const { load, blocks, planned, capacities } = loaded;
  const { operation, judged, exactCosts, priced } = measured;
  const capacity = capacities[at]?.report ?? null;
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
    againHoldsZero: difference && containsZero(difference),
    classes,
    timeline: benchTimelineOf(planned[at] ?? [], measured.measurements, operation.comparedWith),
    costsNote: exactCosts.note,
    price: "price" in priced ? priced.price : null,
    priceNote: "reason" in priced ? priced.reason : null,
    capacity: typeof capacity === "string" ? null : capacity,
    capacityNote: typeof capacity === "string" ? capacity : null,
    load: { rate: load.rate, durationMs: load.durationMs, pace: load.pace, blocks },
    ...storageReportOf(measured.storage, volume),
    ...cleanupReportOf(measured.cleanup),
  };
}

export function judgedBy(
  judgement: Judgement,
  { target }: MeasuredOperation,
  { thresholds }: Pick<BenchOptions, "thresholds">,
): Omit<MeasuredTarget["judged"], "history" | "check"> {
  const rules = judgement.history.run?.rules;
  // A bench without a threshold only measures. With one, it is a gate, and its pass needs the effects.
  const unread = thresholds.length > 0 ? unreadEffects(target) : [];
  const doubts = judgement.result === "pass" ? [...hiddenDuplicates(judgement.history, target), ...unread] : [];
  return {
    verdict: doubts.length > 0 ? "inconclusive" : judgement.result,
    reasons: [...judgement.reasons, ...judgement.scenarios.flatMap(({ reasons }) => reasons), ...doubts],
    violations: violationsIn(judgement),
    attempts: judgement.history.attempts,
    booksNote: booksNoteOf(target),
    ...(rules && { rules: [...rules] }),
  };
}

function booksNoteOf({ file, remote }: MeasuredOperation["target"]): string | null {
  if (file.effects !== undefined) return null;
  if (!remote?.isDirect) return `${file.name} has no \`effects\` in its target file, so effects were not checked`;
  return "only the responses were checked: add --effects 'GET <the list of the objects>'";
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
