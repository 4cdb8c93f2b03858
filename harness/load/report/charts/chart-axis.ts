/** The axes of a chart: their range, their ticks, and the text of each tick. */
import { scaleLinear, scaleLog } from "d3-scale";
import { rateText } from "../load-words.ts";

export interface Axis {
  readonly min: number;
  readonly max: number;
  readonly isLog?: boolean;
  /** Returns about `count` tick values, or fewer. */
  ticks(count: number): readonly number[];
  text(value: number): string;
}

export type Scale = (value: number) => number;

export function scaleOf({ min, max, isLog }: Axis, from: number, to: number): Scale {
  const scale = (isLog ? scaleLog() : scaleLinear()).domain([min, max]).range([from, to]).clamp(true);
  return (value) => Math.round(scale(Math.max(min, value)) * 10) / 10;
}

/** From zero to a round number that is at least the largest value. */
export function linearAxis(values: readonly number[], text: Axis["text"] = shortCount): Axis {
  const scale = scaleLinear([0, largest(values) * 1.02 || 1], [0, 1]).nice(4);
  return { min: 0, max: scale.domain()[1] ?? 1, ticks: (count) => scale.ticks(count), text };
}

/**
 * Uses a log scale if the slowest value is this many times the fastest. A linear axis would show the fast values as
 * zero.
 */
const LOG_RATIO_MIN = 50;

/** An axis in milliseconds. It is linear, unless overload makes the range so wide that it needs a log scale. */
export function latencyAxis(valuesMs: readonly number[]): Axis {
  const positive = valuesMs.filter((ms) => ms > 0);
  const [fastest, slowest] = [-largest(positive.map((ms) => -ms)), largest(positive)];
  if (positive.length === 0 || slowest / fastest < LOG_RATIO_MIN) return linearAxis(positive, durationText);
  const [low, high] = [Math.floor(Math.log10(fastest)), Math.log10(slowest * 1.25)];
  const controls = Array.from({ length: Math.floor(high) - low + 1 }, (_, index) => 10 ** (low + index));
  return { min: 10 ** low, max: 10 ** high, isLog: true, ticks: () => controls, text: durationText };
}

const STEPS_SECONDS = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600];
const DAY_SECONDS = 86_400;

/** Milliseconds since the start, with ticks at round seconds, minutes, or hours. */
export function timeAxis(endMs: number): Axis {
  const max = Math.max(1, endMs);
  const ticks = (count: number): number[] => {
    const wanted = max / 1000 / count;
    const seconds = STEPS_SECONDS.find((step) => step >= wanted) ?? Math.ceil(wanted / DAY_SECONDS) * DAY_SECONDS;
    return Array.from({ length: Math.floor(max / 1000 / seconds) + 1 }, (_, index) => index * seconds * 1000);
  };
  return { min: 0, max, ticks, text: (ms) => (ms === 0 ? "0" : clockText(ms)) };
}

/** Formats a latency, such as `0.25 ms`, `120 ms`, or `1.5 s`. */
export function durationText(ms: number): string {
  if (ms === 0) return "0";
  const rounded = Number(ms.toPrecision(ms < 1 ? 2 : 3));
  return rounded < 1000 ? `${rounded} ms` : `${Number((ms / 1000).toPrecision(3))} s`;
}

/** Formats an elapsed time, such as `2.5 s`, `1 min 30 s`, or `2 h 15 min`. */
export function clockText(ms: number): string {
  if (ms < 59_950) return `${Number((ms / 1000).toFixed(1))} s`;
  const seconds = Math.round(ms / 1000);
  const parts = [
    [Math.floor(seconds / 3_600), "h"],
    [Math.floor(seconds / 60) % 60, "min"],
    [seconds < 3_600 ? seconds % 60 : 0, "s"],
  ] as const;
  return parts.flatMap(([count, unit]) => (count === 0 ? [] : [`${count} ${unit}`])).join(" ");
}

function shortCount(count: number): string {
  return count >= 10_000 ? `${count / 1000}k` : count < 10 ? String(count) : rateText(count);
}

export function largest(values: readonly number[]): number {
  return values.length === 0 ? 0 : values.reduce((most, value) => Math.max(most, value));
}
