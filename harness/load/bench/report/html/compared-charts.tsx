/** The charts that show all targets of a bench together. */
import type { VNode } from "preact";
import { counted } from "../../../../report/reporters/counted.ts";
import { type Bar, BarChart } from "../../../report/charts/bar-chart.tsx";
import { countOf } from "../../../report/load-words.ts";
import { capacityText } from "../answer.ts";
import type { BenchReport, BenchTarget, Estimate } from "../bench-report.ts";
import { firstOfEach, millis, nameOf, signed } from "../bench-words.ts";
import { classIn, keyCostOf } from "../key-cost.ts";
import { bytesText } from "../storage-words.ts";

type Props = Pick<BenchReport, "targets">;
type Figure = Omit<Bar, "name" | "isFirst">;

const UNKNOWN: Figure = { value: null, text: "not measured" };

function barsOf(targets: readonly BenchTarget[], figureOf: (target: BenchTarget) => Figure): readonly Bar[] {
  return targets.map((one) => ({
    name: nameOf(one, targets),
    isFirst: one.target === targets[0]?.target,
    ...figureOf(one),
  }));
}

export function CostCharts({ targets }: Props): VNode {
  return (
    <>
      <BarChart title="Latency that a key adds, p50" unit="95 % interval" bars={barsOf(targets, addedMedian)} />
      <BarChart title="Latency that a key adds, p99" unit="95 % interval" bars={barsOf(targets, addedTail)} />
      <BarChart title="Statements that a key adds" bars={barsOf(targets, statementsOf)} />
      <BarChart title="Storage for one key" bars={barsOf(targets, storageOf)} />
    </>
  );
}

/** A bench finds the highest rate with a short burst. `load` measures it for longer, and goes beyond it. */
export function CapacityCharts({ targets }: Props): VNode {
  return (
    <>
      <BarChart title="Breaking rate" unit="new keys a second, in a burst" bars={barsOf(targets, capacityOf)} />
      <BarChart
        title="Violations"
        unit="in the bursts too"
        bars={barsOf(firstOfEach(targets), (one) => harmOf(one, targets))}
      />
    </>
  );
}

function timeOf({ value, low, high }: Estimate, prefix = ""): Figure {
  const text = `${prefix}${signed(value)} ms (${millis(low)} to ${millis(high)})`.replaceAll("-", "−");
  return { value, interval: [low, high], text };
}

function addedMedian(target: BenchTarget): Figure {
  const cost = keyCostOf(target);
  return cost === null ? UNKNOWN : timeOf(cost.time, cost.isLowerBound ? "at least " : "");
}

function addedTail(target: BenchTarget): Figure {
  if (target.comparedWith !== "baseline") return { value: null, text: "needs requests without a key" };
  const added = classIn(target, "first-use")?.figures.find(({ quantile }) => quantile === "p99")?.difference;
  return added ? timeOf(added) : { value: null, text: "too few samples" };
}

function statementsOf(target: BenchTarget): Figure {
  const { statements, commits } = keyCostOf(target) ?? {};
  if (statements === undefined) return UNKNOWN;
  return { value: statements, text: countOf(statements) + (commits ? `, and ${counted(commits, "commit")}` : "") };
}

function storageOf({ storage }: BenchTarget): Figure {
  const [size] = storage?.sizes ?? [];
  if (size === undefined) return UNKNOWN;
  const value = size.row + size.toast + size.index;
  return { value, text: bytesText(value) };
}

function capacityOf({ capacity }: BenchTarget): Figure {
  if (!capacity) return UNKNOWN;
  return {
    value: capacity.withKeys,
    text: `${capacity.isSaturated ? "" : "at least "}${capacityText(capacity.withKeys)}/s`,
  };
}

function harmOf({ target, violations, verdict, booksNote }: BenchTarget, all: readonly BenchTarget[]): Figure {
  const value = violations.reduce((sum, { count }) => sum + count, 0);
  if (value === 0 && (verdict !== "pass" || booksNote !== null)) return { value: null, text: "not fully checked" };
  const requests = all.reduce((sum, one) => sum + (one.target === target ? one.attempts : 0), 0);
  return {
    value,
    text: `${value === 0 ? "none" : countOf(value)} in ${counted(requests, "request")}`,
    isHarm: value > 0,
  };
}
