/** Holds the cost of a new key on the branch to that on the base, for one route or operation. */
import type { BenchClass } from "../report/bench-class.ts";
import type { ThresholdResult } from "../report/bench-report.ts";
import { millis, signed } from "../report/bench-words.ts";
import type { Sample } from "../statistics.ts";
import { type Counted, countGrowthOf, isCounted } from "./count-growth.ts";
import type { Count, GrowthLimit, GrowthLimits } from "./growth-limit.ts";
import { allowedMicros, type LatencyGrowth, latencyGrowthOf, latencyResult } from "./latency-growth.ts";

export interface Side extends Counted {
  readonly measurements: ReadonlyMap<BenchClass, Sample>;
}

export interface Pair {
  readonly branch: Side;
  readonly base: Side;
  readonly blocks: number;
  /** False if the load was not the one that was asked for. Counts do not depend on it. */
  readonly isSound: boolean;
}

type Judged = Pick<ThresholdResult, "result" | "reason">;

/** A count that neither side shows is not decided. If the user limits only the latency, it is a note. */
export function judgeGrowth({ all, tripsFollowStatements, isOfLatency }: GrowthLimits, pair: Pair) {
  const statements = countGrowthOf("statements", pair.branch, pair.base);
  const addedStatements = Math.max(0, statements ? statements.now - statements.before + statements.unclear : 0);
  // The proxy sees no statement of a key that lives in SQLite, in a file, or in memory. That does not make it free.
  const isHidden = "reason" in pair.branch.priced && statements?.now === 0;
  const uncounted: Count[] = [];
  const results = all.flatMap((limit) => {
    const { figure } = limit;
    if (figure === "p50") return { text: limit.text, ...judgeLatency(limit, pair) };
    const addend = figure === "round-trips" && tripsFollowStatements ? addedStatements : limit.addend;
    const text = addend === limit.addend ? limit.text : `${limit.text} + ${addend}`;
    const judged = judgeCount(figure, { ...limit, addend }, pair);
    if (judged !== undefined && !(isHidden && judged.result === "met")) return { text, ...judged };
    if (judged === undefined && (isCounted(pair.branch) || isCounted(pair.base)))
      return { text, result: "unknown" as const, reason: `the ${figure} of only one side were counted` };
    uncounted.push(figure);
    return [];
  });
  const why = "reason" in pair.branch.priced ? `: ${pair.branch.priced.reason}` : "";
  if (uncounted.length === 0) return { results, notes: [] };
  const found = `${uncounted.join(", ")} were not compared${why}`;
  if (isOfLatency) return { results, notes: [found] };
  const reason = `${found}. To compare only the latency, add --threshold 'p50 <= base + 10%'`;
  return { results: [...results, { text: `${uncounted[0]} <= base`, result: "unknown" as const, reason }], notes: [] };
}

function judgeCount(count: Count, { addend, isInclusive }: GrowthLimit, { branch, base }: Pair): Judged | undefined {
  const found = countGrowthOf(count, branch, base);
  if (found === undefined) return undefined;
  const { now, before, unclear } = found;
  // Rounds down, because the median of counts that vary can lie between two whole numbers.
  const isBeyond = (growth: number): boolean => Math.floor(growth) > addend || (!isInclusive && growth >= addend);
  const reason = `a new key costs ${now}, and ${before} on the base`;
  if (isBeyond(now - before)) return { result: "missed", reason };
  if (!isBeyond(now - before + unclear)) return { result: "met", reason };
  const more = `first uses and replays have ${unclear} more that do not name the key`;
  return {
    result: "unknown",
    reason: `${reason}, but ${more}. Only a request without a key could show whose they are`,
  };
}

function judgeLatency(limit: GrowthLimit, pair: Pair): Judged {
  const found = latencyGrowthOf(pair.branch.measurements, pair.base.measurements, pair.blocks);
  if (found === null) return { result: "unknown", reason: "there are too few samples" };
  const { growth, routeMicros, hasBaseline } = found;
  const subject = hasBaseline ? "the latency that a new key adds" : "with no baseline, the whole first use counts, and";
  const change = `${subject} changed by ${signed(growth.value)} ms [${signed(growth.low)}, ${signed(growth.high)}]`;
  const reason = `${change}; the limit is ${signed(allowedMicros(limit, found))} ms, at a median of ${millis(routeMicros)} ms`;
  if (!pair.isSound) return { result: "unknown", reason: `${reason}, but not under the load that was asked for` };
  const result = latencyResult(limit, found);
  if (result === "unknown")
    return { result, reason: `${reason}. It takes an idle machine or a longer --duration to decide` };
  if (result === "missed" && latencyResult(limit, withoutHandler(limit, found, pair)) !== "missed")
    return { result: "unknown", reason: `${reason}, but statements that do not serve the key may explain that` };
  return { result, reason };
}

/** Without a baseline, takes off the time by which the other statements of the request may have grown. */
function withoutHandler(limit: GrowthLimit, found: LatencyGrowth, { branch, base }: Pair): LatencyGrowth {
  if (found.hasBaseline || !("price" in branch.priced && "price" in base.priced)) return found;
  const [now, before] = [branch.priced.price.rest, base.priced.price.rest];
  // These times come from single requests at different moments, so a small difference is noise.
  const isSlower = now.micros.low - before.micros.high > allowedMicros(limit, found);
  if (!isSlower && now.statements <= before.statements) return found;
  const low = found.growth.low - Math.max(0, now.micros.high - before.micros.low);
  return { ...found, growth: { ...found.growth, low } };
}
