/** `--threshold 'statements <= base + 1'`: how much more a new key may cost than on the merge base. */
import { microsIn, mistake, oneOf } from "../../threshold-text.ts";
import { type Threshold, thresholdOf } from "../threshold.ts";

const COUNTS = ["statements", "round-trips", "commits"] as const;
const FIGURES = ["p50", ...COUNTS] as const;
export type Count = (typeof COUNTS)[number];

export interface GrowthLimit {
  readonly text: string;
  readonly figure: (typeof FIGURES)[number];
  readonly isInclusive: boolean;
  /** The allowed growth is this share of the route's median on the base, plus `addend`: microseconds, or a count. */
  readonly share: number;
  readonly addend: number;
}

export interface GrowthLimits {
  readonly all: readonly GrowthLimit[];
  /** True if the user limits the statements and not the round trips. Each added statement may then add a round trip. */
  readonly tripsFollowStatements: boolean;
  /** True if the user limits only the latency. Counts that cannot be seen then do not prevent a pass. */
  readonly isOfLatency: boolean;
}

const DEFAULTS = ["p50 <= base + 10%", "statements <= base", "round-trips <= base", "commits <= base"];
const FORM = "a limit such as 'p50 <= base + 20%', 'p50 <= base + 2ms', or 'statements <= base + 1'";
const PATTERN =
  /^\s*(?:first-use\.)?([a-z0-9.-]+?)(?:\.difference)?\s*(<=?)\s*base\s*(?:\+\s*(\d+(?:\.\d+)?)\s*([a-zµ%]*)\s*)?$/i;

/** Splits the texts of `--threshold`. Each limit for what a new key adds replaces the default of its figure. */
export function limitsOf(texts: readonly string[], hasBase: boolean): { fixed: Threshold[]; growth: GrowthLimits } {
  const ofGrowth = texts.filter((text) => /<.*base/i.test(text));
  const [first] = ofGrowth;
  if (first !== undefined && !hasBase) throw mistake(first, "found no base to compare with: add --against <ref>");
  const fixed = texts.filter((text) => !ofGrowth.includes(text)).map(thresholdOf);
  const own = ofGrowth.map(growthLimitOf);
  const added = fixed.filter((one) => one.class === "first-use" && one.kind === "difference");
  const isGiven = (figure: string): boolean => [...own, ...added].some((one) => one.figure === figure);
  const defaults = DEFAULTS.map(growthLimitOf).filter(({ figure }) => !isGiven(figure));
  const tripsFollowStatements = isGiven("statements") && !isGiven("round-trips");
  const isOfLatency = isGiven("p50") && !COUNTS.some(isGiven);
  return { fixed, growth: { all: [...own, ...defaults], tripsFollowStatements, isOfLatency } };
}

function growthLimitOf(text: string): GrowthLimit {
  const [, name, sign, digits = "0", unit] = PATTERN.exec(text) ?? [];
  if (name === undefined) throw mistake(text, `expected ${FORM}`);
  const figure = oneOf(text, "figure", name, FIGURES);
  const limit = { text, figure, isInclusive: sign === "<=", share: 0, addend: Number(digits) };
  if (figure !== "p50" && unit) throw mistake(text, `found the unit ${unit}, expected a number without one`);
  if (figure !== "p50" || unit === undefined) return limit;
  if (unit === "%") return { ...limit, share: limit.addend / 100, addend: 0 };
  return { ...limit, addend: limit.addend * microsIn(text, unit) };
}
