/** Compares what one operation wrote with the footprint, for the harm that its count of effects does not show. */
import { counted } from "../../core/counted.ts";
import type { ComparedWrite } from "../../model/run/footprint.ts";
import type { TableRules } from "../../model/run/writes.ts";
import { amountOf, areTogether, executionsOf, hasUnusualResult, writeOf } from "./measures.ts";
import { type Footprint, isOfOwnRows, type Part } from "./roles.ts";
import { senseOfTable } from "./usual-names.ts";
import type { WrittenUse } from "./written-uses.ts";

export interface Deviation {
  readonly part: Part;
  readonly use: WrittenUse;
  readonly kind: "twice" | "lost" | "refused";
  /** The evidence is enough to fail the run. */
  readonly isProved: boolean;
}

/** `effects`: how many the operation has by the query or by its main write. Null: unknown. */
export function deviationsOf(use: WrittenUse, footprint: Footprint, effects: number | null): readonly Deviation[] {
  return footprint.parts.flatMap((part): Deviation | [] => {
    if (part.role !== "effect" && part.role !== "unclear") return [];
    if (isRepeated(part, use, footprint, effects))
      return { part, use, kind: "twice", isProved: part.role === "effect" };
    // A log may lack a line, and nothing says when a background job is done.
    const isLogLike = part.role === "unclear" && senseOfTable(part.table).endsWith("log");
    if (isLogLike || !showsPresence(part, footprint) || leftUnusualResult(use, footprint.main)) return [];
    if (use.isRefused && !effects && part.role === "unclear" && executionsOf(part, writeOf(part, use.writes)) > 0) {
      return { part, use, kind: "refused", isProved: false };
    }
    if (effects === 0 || !isMissing(part, use, footprint)) return [];
    const isExplained = use.isDisturbed || effects === null || writeOf(part, use.writes)?.deleted !== undefined;
    return { part, use, kind: "lost", isProved: part.role === "effect" && isExplained };
  });
}

function isRepeated(part: Part, use: WrittenUse, { parts, main }: Footprint, effects: number | null): boolean {
  const rows = parts.find(({ kind, table }) => kind === "rows" && table === part.table) ?? part;
  // Further rows raise the sums of their table, and the rows decide about that.
  if (rows !== part && amountOf(rows, writeOf(rows, use.writes)) > rows.unit) return false;
  // Each row of the main write has its own lines, also if it failed or if the query leaves it out.
  const isParent =
    main?.kind === "rows" &&
    part !== main &&
    part.kind === "rows" &&
    (main.role === "query" || leftUnusualResult(use, main));
  const parents = isParent ? Math.ceil(amountOf(main, writeOf(main, use.writes)) / main.unit) : 0;
  return executionsOf(part, writeOf(part, use.writes)) > Math.max(use.requests, effects ?? 0, parents);
}

function leftUnusualResult({ writes }: WrittenUse, main: Part | undefined): boolean {
  return main !== undefined && hasUnusualResult([main], writes);
}

/** Does the write show whether the operation happened? */
function showsPresence(part: Part, { parts, main }: Footprint): boolean {
  return !part.isTransient && !isOfOwnRows(part, parts) && (part === main || !part.traits.has("late"));
}

function isMissing(part: Part, { writes, isAcknowledged, hasOwnKey }: WrittenUse, { main }: Footprint): boolean {
  const write = writeOf(part, writes);
  const amount = amountOf(part, write);
  if (!isAcknowledged || !hasOwnKey || (part.kind === "rows" ? amount >= part.unit : amount !== 0)) return false;
  if (write?.deleted !== undefined) return true;
  // A transaction cannot commit in part, so the service chose to write less.
  if (amount !== 0) return part.commits > 1;
  return main === undefined || writeOf(main, writes) === undefined || !areTogether(part, main);
}

/**
 * The writes that can fail a run, in the form in which totals are compared. `omitted`: a write that the history's
 * effects already cover.
 */
export function comparedWrites(
  use: WrittenUse,
  footprint: Footprint,
  deviations: readonly Deviation[],
  { rules, omitted }: { readonly rules: TableRules; readonly omitted: Part | undefined },
): readonly ComparedWrite[] {
  return footprint.parts.flatMap((part): ComparedWrite | [] => {
    const harm = deviations.find((one) => one.part === part && one.isProved)?.kind;
    const isShown = part.role === "effect" && part !== omitted && showsPresence(part, footprint);
    if (harm === "refused" || (harm === undefined && (!isShown || leftUnusualResult(use, footprint.main)))) return [];
    const write = writeOf(part, use.writes);
    return {
      column: part.kind === "sum" ? `the change to ${part.name}` : `the number of rows in ${part.name}`,
      expected: String(part.unit),
      found: String(amountOf(part, write)),
      state: harm === "twice" ? "other" : executionsOf(part, write) > 0 ? "once" : "missing",
      ...(harm && { harm }),
      permit: lineFor("ignore", rules, part.name),
    };
  });
}

/** The line for the target file, including the names that it already lists. */
export function lineFor(list: "count" | "ignore", rules: TableRules, name: string): string {
  const names = [...new Set([...rules[list], name])];
  return `tables.${list}: [${names.map((one) => (/^[\w.]+$/.test(one) ? one : JSON.stringify(one))).join(", ")}]`;
}

export function amountInWords({ kind }: Part, amount: number): string {
  if (kind === "sum") return amount > 0 ? `+${amount}` : String(amount);
  return counted(amount, kind === "rows" ? "row" : "changed row");
}
