/** Describes how a change affected each value of a row: as an increment (`step`), or as a replacement. */
import { isContainer } from "../../../core/json.ts";
import { onceFor } from "../../../core/once-for.ts";
import { EXTENSION_MS_MIN } from "../../../model/run/tolerances.ts";
import { documentOf, placeIn, stepBetween, timeOf } from "../../../service/stores/changes/cell-values.ts";
import type { RowChange } from "../../../service/stores/changes/change-log.ts";

export type Difference = { readonly column: string } & (
  | { readonly step: number }
  | { readonly step: null; readonly from: string | null; readonly to: string | null }
);

const DEPTH_MAX = 8;

/**
 * For an insert, the differences are relative to an empty row. An update whose old row is unknown has no differences.
 */
export const differencesOf = onceFor(compared);

/** Whether the value is a timestamp close to `atMs`, the time of its write. */
export function isNow(text: string | null, atMs: number): boolean {
  return text !== null && Math.abs((timeOf(text, atMs) ?? Infinity) - atMs) < EXTENSION_MS_MIN;
}

function compared({ kind, before, after }: RowChange, atMs: number): readonly Difference[] {
  if (after === null || (kind === "update" && before === null)) return [];
  const found: Difference[] = [];
  const compare = (column: string, from: unknown, to: unknown, depth: number): void => {
    if (from === to) return;
    if (!isContainer(to) || !(isContainer(from) || from === null) || depth > DEPTH_MAX) {
      found.push(...ofValues(column, textOf(from), textOf(to), atMs));
      return;
    }
    const old = from ?? {};
    const growth = Object.keys(to).length - Object.keys(old).length;
    const keys = [...new Set([...Object.keys(old), ...Object.keys(to)])];
    const isCollection = Array.isArray(to) || keys.every((key) => placeIn("", key) === "/*");
    if (isCollection && growth !== 0) found.push({ column, step: growth });
    else for (const key of keys) compare(placeIn(column, key), old[key] ?? null, to[key] ?? null, depth + 1);
  };
  for (const [column, to] of Object.entries(after)) {
    const from = before?.[column] ?? null;
    if (from !== to) compare(column, documentOf(from) ?? from, documentOf(to) ?? to, 0);
  }
  return found;
}

function ofValues(column: string, from: string | null, to: string | null, atMs: number): readonly Difference[] {
  if (from === to) return [];
  const replaced = [{ column, step: null, from, to }];
  if (to === null) return replaced;
  const time = timeOf(to, atMs);
  if (time !== null) {
    const earlier = from === null ? null : timeOf(from, atMs);
    if (earlier === null) return replaced;
    const isStamp = Math.min(Math.abs(time - earlier), Math.abs(time - atMs)) < EXTENSION_MS_MIN;
    return isStamp ? [] : [{ column, step: (time - earlier) / 1000 }];
  }
  const isAppended = from !== null && from !== "" && to.startsWith(from);
  const step = stepBetween(from ?? "0", to) ?? (isAppended ? to.length - from.length : null);
  if (step === null) return replaced;
  return step === 0 ? [] : [{ column, step }];
}

function textOf(value: unknown): string | null {
  return value === null ? null : isContainer(value) ? JSON.stringify(value) : String(value);
}
