/** Reads the values of the options of `idemproof load`, as people type them. */
import { InvalidArgumentError } from "commander";
import { suggestion } from "../../core/nearest-name.ts";
import { FAULT_IDS, type FaultId } from "../../load/fault-list.ts";
import { type LoadStage, type Mix, RATE_MAX } from "../../load/load-plan.ts";
import { typedMs } from "../options/duration.ts";

const EXPECTED_RATE = `operations per second, up to ${RATE_MAX}`;

/** Parses `500`, `500/s`, or `0.5`. */
export function rateOf(text: string): number {
  const rate = typedRate(text);
  if (rate === null || rate === 0) throw new InvalidArgumentError(`Expected a number of ${EXPECTED_RATE}.`);
  return rate;
}

function typedRate(text: string): number | null {
  const digits = /^(\d+(?:\.\d+)?)(?:\/s)?$/.exec(text.trim())?.[1];
  return digits === undefined || Number(digits) > RATE_MAX ? null : Number(digits);
}

/** Parses `30s:100,2m:1000`. A repeated option adds its stages. */
export function stagesOf(text: string, before: readonly LoadStage[] = []): readonly LoadStage[] {
  const stages = text.split(",").map((part) => {
    const [time = "", amount = "", ...rest] = part.split(":");
    const [durationMs, rate] = [typedMs(time), typedRate(amount)];
    if (durationMs !== null && rate !== null && rest.length === 0) return { durationMs, rate };
    throw new InvalidArgumentError(
      `Found the stage "${part.trim()}". Expected a time, a colon, and ${EXPECTED_RATE}, such as 30s:100,2m:1000.`,
    );
  });
  return [...before, ...stages];
}

const KINDS = ["duplicates", "retries", "mismatches"] as const;

/** Parses `duplicates=10,retries=5%`. */
export function mixOf(text: string): Partial<Mix> {
  const shares = text.split(",").map((part) => {
    const [, name, share] = /^\s*(\w+)\s*[=:]\s*(\d+(?:\.\d+)?)\s*%?\s*$/.exec(part) ?? [];
    if (KINDS.some((kind) => kind === name)) return [name, Number(share)];
    throw new InvalidArgumentError(`Expected the percentages of ${KINDS.join(", ")}, such as duplicates=10,retries=5.`);
  });
  return Object.fromEntries(shares);
}

export function faultsOf(text: string, before: readonly FaultId[] = []): readonly FaultId[] {
  const faults = text.split(",").map((name) => {
    const found = FAULT_IDS.find((id) => id === name.trim());
    if (found !== undefined) return found;
    throw new InvalidArgumentError(`Expected some of ${FAULT_IDS.join(", ")}${suggestion(name, FAULT_IDS) || "."}`);
  });
  return [...new Set([...before, ...faults])];
}

/** Milliseconds, or a time with its unit. */
export function millisecondsOf(text: string): number {
  if (/^\d$/.test(text))
    throw new InvalidArgumentError(`Expected a unit, because this number is small: ${text}s or ${text}ms.`);
  const ms = /^\d+$/.test(text) ? Number(text) : typedMs(text);
  if (ms !== null && ms >= 1 && ms <= 600_000) return Math.round(ms);
  throw new InvalidArgumentError("Expected milliseconds from 1 to 600000, or a time such as 2s.");
}

/** Returns milliseconds since 1970. Requires a time zone, because a local time would differ between machines. */
export function startOf(text: string): number {
  const trimmed = text.trim();
  if (/^\d{10}(\.\d+)?$/.test(trimmed)) return Math.round(Number(trimmed) * 1000);
  if (/^\d{13}$/.test(trimmed)) return Number(trimmed);
  const time = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d.*(Z|[+-]\d\d:?\d\d)$/i.test(trimmed) ? Date.parse(trimmed) : Number.NaN;
  if (Number.isFinite(time)) return time;
  throw new InvalidArgumentError("Expected a time with its zone, such as 2030-01-31T12:00:00Z, or seconds since 1970.");
}
