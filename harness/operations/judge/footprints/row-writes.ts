/**
 * Decides when an operation in a load test may correctly write less than the sample requests, which used the first row
 * of `data` and had no fault.
 */
import type { Footprint, Part } from "./roles.ts";
import type { WrittenUse } from "./written-uses.ts";

/** As in `run`, a keyless operation that is interrupted at a call may omit writes that have no amount. */
export function mayLackWrite(use: WrittenUse, part: Part, footprint: Footprint): boolean {
  const hasAmount = part.kind === "sum" || (part.kind === "rows" && part.traits.has("quantity"));
  if (part.traits.has("shared-file")) return true;
  return (use.mayBeCutAtCall && !hasAmount) || rowMayLack(use, part, footprint);
}

/** An amount of zero changes no sum, and may need only the main write. */
function rowMayLack({ attempts }: WrittenUse, part: Part, { main }: Footprint): boolean {
  const payload = attempts[0]?.attempt.payload;
  if (payload?.kind !== "original" || payload.row === undefined) return false;
  const { amounts, first } = payload.row;
  return (part.kind === "sum" || part !== main) && amounts.some((one, index) => one === 0 && first[index] !== 0);
}

/**
 * Whether the operation uses a row of `data`. Any of its values may control a secondary write, so a missing one only
 * raises a question.
 */
export function hasRow({ attempts }: WrittenUse): boolean {
  const payload = attempts[0]?.attempt.payload;
  return payload?.kind === "original" && payload.row !== undefined;
}
