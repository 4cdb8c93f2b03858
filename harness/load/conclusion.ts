/** Derives a load's result from its measurements. A single process and a merge of shards use the same rules. */

import type { MeasuredStep } from "./figures/step-tally.ts";
import { headlineOf } from "./headline.ts";
import { RATE_MAX } from "./load-plan.ts";
import type { LoadFigures, LoadReport, LoadStep } from "./report/load-report.ts";
import { isLate } from "./report/load-steps.ts";
import { countText, LOAD_INTERRUPTED, rateText, thresholdText, timeText } from "./report/load-words.ts";
import { isHeld, judgeLoadThreshold, type LoadThreshold, missedLimit, withUsualLimits } from "./thresholds.ts";

type Concluded = "result" | "headline" | "reasons" | "limitedBy" | "held" | "figures" | "peak" | "thresholds";

export type MeasuredLoad = Omit<LoadReport, Concluded | "steps"> & { readonly steps: readonly MeasuredStep[] };

/**
 * Violations decide first, then anything that makes the figures unreliable, then the thresholds. `gaps` describes the
 * missing shards.
 */
export function conclude(
  measured: MeasuredLoad,
  given: readonly LoadThreshold[],
  gaps: readonly string[] = [],
): LoadReport {
  const { load, violations, disruptions, stillDown } = measured;
  const steps = measured.steps.map((step): LoadStep => {
    const missed = missedLimit(step, given);
    return { ...step, isHeld: isHeld(step, given), ...(missed !== undefined && { missed }) };
  });
  // Ignores the last step of a ramp or a search that ended early, because it is too short to judge.
  const isCut = measured.ending !== "done" && (load.mode === "stages" || load.mode === "search");
  const held = heldStep(isCut ? steps.slice(0, -1) : steps, load.mode);
  const figures =
    held !== undefined && (load.mode === "search" || load.mode === "connections") ? figuresOf(held) : measured.total;
  const isAtRateMax = load.mode === "search" && (held?.offeredRate ?? 0) >= RATE_MAX * 0.99;
  const ofGenerator = generatorDoubt(measured, isAtRateMax ? [] : steps, held);
  const behind = ofGenerator ?? (isAtRateMax ? `the search ends at ${rateText(RATE_MAX)} operations/s` : null);
  const isFound = load.mode !== "search" || held !== undefined;
  const isPart = (measured.shard?.count ?? 1) > 1;
  const untrusted = [
    behind !== null && "the generator fell behind",
    isPart && "only the merge of all shards decides",
    gaps.length > 0 && "a part of the load is missing",
  ].find((reason) => reason !== false);
  const thresholds = (load.mode === "search" ? withUsualLimits(given) : given).map((threshold) =>
    judgeLoadThreshold(threshold, figures, disruptions, untrusted ?? null),
  );
  const ofThresholds = (result: string): string[] =>
    thresholds.filter((one) => one.result === result && !isPart).map(thresholdText);
  const doubts = [...gaps, ...endingReasons(measured), ...measured.judged.gaps, ...(behind === null ? [] : [behind])];
  if (measured.total.completed === 0 && doubts.length === 0) doubts.push("no operation succeeded during the load");
  if (doubts.length === 0 && !isPart) doubts.push(...withoutSuccess(measured));
  const missed = [
    ...(isFound ? ofThresholds("missed") : []),
    ...(!isFound && measured.ending === "done" ? ["the service could not sustain any rate that was tried"] : []),
    ...disruptions
      .filter(({ recovery }) => recovery === "not-recovered")
      .map(({ label }) => `no recovery after: ${label}`),
    ...(stillDown === null ? [] : [`the service did not recover: after the load, ${stillDown}`]),
  ];
  const unknown = ofThresholds("unknown");
  const harms = violations.map(({ invariant, count }) => `${invariant} is violated (${countText(count)})`);
  const lists = [
    ["fail", harms],
    ["inconclusive", doubts],
    ["missed", missed],
    ["inconclusive", unknown],
  ] as const;
  const report: Omit<LoadReport, "headline"> = {
    ...measured,
    result: lists.find(([, reasons]) => reasons.length > 0)?.[0] ?? "pass",
    reasons: [...harms, ...doubts, ...missed, ...(untrusted === undefined ? unknown : [])],
    limitedBy: ofGenerator !== null ? "generator" : gaps.length > 0 ? "missing-shard" : null,
    steps,
    held: held === undefined ? null : steps.indexOf(held),
    figures,
    peak: peakOf(steps),
    thresholds,
  };
  return { ...report, headline: headlineOf(report, behind !== null) };
}

/** Lists the operations that never succeeded. Their checks had nothing to examine. */
function withoutSuccess({ load, total }: MeasuredLoad): readonly string[] {
  const names = Object.keys(load.shares ?? {}).filter((name) => !total.byOperation?.[name]?.completed);
  return names.map((name) => `no ${name} succeeded during the load`);
}

function figuresOf(step: LoadStep): LoadFigures {
  const { kind: _kind, keepsUp: _keepsUp, lateMicros: _late, isHeld: _isHeld, missed: _missed, ...figures } = step;
  return figures;
}

function heldStep(steps: readonly LoadStep[], mode: LoadReport["load"]["mode"]): LoadStep | undefined {
  if (mode === "connections") return steps.find(({ kind }) => kind === "with-keys");
  const held = steps.filter(
    (step) => step.isHeld && (step.kind === "rate" || step.kind === "search" || step.kind === "confirm"),
  );
  if (mode !== "search") return held.toSorted((one, other) => other.offeredRate - one.offeredRate)[0];
  // A search that was cut short has no confirmation step, so use its last successful step.
  const confirmations = steps.filter(({ kind }) => kind === "confirm");
  return confirmations.length > 0 ? confirmations.findLast((step) => step.isHeld) : held.at(-1);
}

function peakOf(steps: readonly LoadStep[]): LoadReport["peak"] {
  const [withKeys, withoutKeys] = (["with-keys", "without-keys"] as const).map((kind) => {
    const own = steps.filter((step) => step.kind === kind);
    const seconds = own.reduce((sum, { durationMs }) => sum + durationMs, 0) / 1000;
    return seconds === 0
      ? undefined
      : Math.round((own.reduce((sum, { completed }) => sum + completed, 0) / seconds) * 100) / 100;
  });
  return withKeys === undefined || withoutKeys === undefined ? null : { withKeys, withoutKeys };
}

function endingReasons({ ending, endingMessage }: MeasuredLoad): readonly string[] {
  if (ending === "done") return [];
  const what = {
    interrupted: LOAD_INTERRUPTED,
    "target-lost": "the service was lost",
    failed: "the load ended early",
  };
  return [endingMessage === null ? what[ending] : `${what[ending]}: ${endingMessage}`];
}

/**
 * Explains why the generator, and not the service, limited the load. In a search, only the steps at the limit matter:
 * the generator may fall behind during overload.
 */
function generatorDoubt(
  { load, generatorFailure }: MeasuredLoad,
  steps: readonly LoadStep[],
  held: LoadStep | undefined,
): string | null {
  const advice = "Lower the rate, give it a machine of its own, or split the load with --shard";
  if (generatorFailure !== null) return `the generator could not send some requests: ${generatorFailure}`;
  const wasLate = (step: LoadStep): boolean => isLate(step, { load });
  const nearest = steps
    .filter(
      (step) =>
        !step.isHeld &&
        (step.kind === "search" || step.kind === "confirm") &&
        step.offeredRate > (held?.offeredRate ?? 0),
    )
    .toSorted((one, other) => one.offeredRate - other.offeredRate)
    .slice(0, 2);
  const late = load.mode !== "search" ? steps.find(wasLate) : nearest.every(wasLate) ? nearest[0] : undefined;
  if (late === undefined) return null;
  const left = late.notStarted === 0 ? "" : `, and ${countText(late.notStarted)} operations were not started`;
  const how = `p99 of its starts was ${timeText(late.lateMicros)} late, ${timeText(load.lateMicrosMax)} is allowed${left}`;
  return `the generator fell behind at ${rateText(late.offeredRate)} operations/s: ${how}. ${advice}`;
}
