/** Reads the time in a flag. Every flag takes a unit. What a bare number means differs by flag. */
import { InvalidArgumentError } from "commander";
import { msWithUnit } from "../../core/duration.ts";

const DURATION_MS_MAX = 24 * 3_600_000;

/** A bare number is seconds. */
export function durationMs(text: string): number {
  const ms = typedMs(text);
  if (ms === null || ms < 1_000 || ms > DURATION_MS_MAX) {
    throw new InvalidArgumentError("Expected a time from 1s to 24h, such as 20s, 5m, or 1m30s.");
  }
  return Math.round(ms);
}

/** A bare number is milliseconds. */
export function upToMs(most: number, least = 1): (text: string) => number {
  return (text) => {
    const ms = msWithUnit(text) ?? Number(text);
    if (Number.isSafeInteger(ms) && ms >= least && ms <= most) return ms;
    throw new InvalidArgumentError(
      `Expected a time from ${least}ms to ${most / 1000}s, such as 250ms or 2s. A bare number is milliseconds.`,
    );
  };
}

/** A bare number is seconds. Returns null if the text is not a time. */
export function typedMs(text: string): number | null {
  return /^\s*\d+(\.\d+)?\s*$/.test(text) ? Number(text) * 1_000 : msWithUnit(text);
}
