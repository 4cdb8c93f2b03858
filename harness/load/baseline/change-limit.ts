/** `--threshold 'p99 < baseline + 10%'`: a limit for the change from an earlier load. */

import { isShare } from "../report/baseline-lines.ts";
import { COMPARED, type ComparedFigure } from "../report/load-baseline.ts";
import { microsIn, mistake, oneOf } from "../threshold-text.ts";
import { scopeOf } from "../thresholds.ts";

export interface ChangeLimit {
  readonly text: string;
  readonly figure: ComparedFigure;
  /** If set, the limit applies only to this operation of a mix. */
  readonly operation?: string;
  readonly isInclusive: boolean;
  /** The limit is the figure of the baseline times `factor`, plus `addend`. */
  readonly factor: number;
  readonly addend: number;
}

const FORM = "a limit such as 'p99 < baseline + 10%', 'p50 < baseline + 5ms', or 'rate > baseline - 5%'";
const PATTERN = /^\s*([a-z0-9.()]+)\s*([<>]=?)\s*baseline\s*(?:([+-])\s*(\d+(?:\.\d+)?)\s*([a-zµ%/]*)\s*)?$/i;

export function isChangeLimit(text: string): boolean {
  return /[<>].*baseline/i.test(text);
}

/** Throws a `usage` failure that shows the expected syntax. */
export function changeLimitOf(text: string): ChangeLimit {
  const { operation, rest } = scopeOf(text);
  const [, name, sign = "", direction, digits, unit = ""] = PATTERN.exec(rest) ?? [];
  if (name === undefined) throw mistake(text, `expected ${FORM}`);
  const figure = oneOf(text, "figure", name.toLowerCase().replace(/[()]/g, ""), COMPARED);
  const expected = figure === "rate" ? ">" : "<";
  if (!sign.startsWith(expected)) throw mistake(text, `found ${sign}, expected ${expected} for ${figure}`);
  const equal = {
    text,
    figure,
    ...(operation !== undefined && { operation }),
    isInclusive: sign.endsWith("="),
    factor: 1,
    addend: 0,
  };
  if (digits === undefined) return equal;
  const amount = Number(`${direction}${digits}`);
  if (unit === "%")
    return isShare(figure) ? { ...equal, addend: amount / 100 } : { ...equal, factor: 1 + amount / 100 };
  if (figure === "rate" && unit === "/s") return { ...equal, addend: amount };
  if (figure !== "rate" && !isShare(figure) && unit !== "") return { ...equal, addend: amount * microsIn(text, unit) };
  const units = figure === "rate" ? "% or /s" : isShare(figure) ? "%" : "%, us, ms or s";
  throw mistake(text, `found ${unit === "" ? "no unit" : `the unit ${unit}`}, expected ${units}`);
}

export function keepsLimit({ figure, isInclusive, factor, addend }: ChangeLimit, before: number, now: number): boolean {
  // Rounds both sides, because 100 * 1.1 is not 110 in floating point.
  const [limit = 0, value = 0] = [before * factor + addend, now].map((one) => Number(one.toPrecision(12)));
  return value === limit ? isInclusive : value > limit === (figure === "rate");
}
