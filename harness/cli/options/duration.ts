/** Reads a time as people type it: `20s`, `5m`, `1m30s`, `1.5 min`, or a number of seconds. */
import { InvalidArgumentError } from "commander";

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, sec: 1_000, m: 60_000, min: 60_000, h: 3_600_000 };
const PART = /(\d+(?:\.\d+)?)\s*(ms|sec|min|s|m|h)/gy;
const DURATION_MS_MAX = 24 * 3_600_000;

export function durationMs(text: string): number {
  const ms = typedMs(text);
  if (ms === null || ms < 1_000 || ms > DURATION_MS_MAX) {
    throw new InvalidArgumentError("Expected a time from 1s to 24h, such as 20s, 5m, or 1m30s.");
  }
  return Math.round(ms);
}

/** Null: the text is not a time. */
export function typedMs(text: string): number | null {
  const trimmed = text.trim().toLowerCase();
  return /^\d+(\.\d+)?$/.test(trimmed) ? Number(trimmed) * 1_000 : sumOf(trimmed.replaceAll(" ", ""));
}

function sumOf(text: string): number | null {
  const parts = [...text.matchAll(PART)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) return null;
  return parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (UNITS[unit] ?? 0), 0);
}
