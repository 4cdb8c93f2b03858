/** When an operation of a load may rightly write less than the samples, which had the first row of `data` and no fault. */
import type { Footprint, Part } from "./roles.ts";
import type { WrittenUse } from "./written-uses.ts";

/** As in a run, an operation without a key that is stopped at a call may leave out what has no amount. */
export function mayLackWrite(use: WrittenUse, part: Part, footprint: Footprint): boolean {
  const hasAmount = part.kind === "sum" || (part.kind === "rows" && part.traits.has("quantity"));
  if (part.traits.has("shared-file")) return true;
  return (use.mayBeCutAtCall && !hasAmount) || rowMayLack(use, part, footprint);
}

/** An amount of zero moves no sum, and may need no write beside the main one. */
function rowMayLack({ attempts }: WrittenUse, part: Part, { main }: Footprint): boolean {
  const payload = attempts[0]?.attempt.payload;
  if (payload?.kind !== "original" || payload.row === undefined) return false;
  const { amounts, first } = payload.row;
  return (part.kind === "sum" || part !== main) && amounts.some((one, index) => one === 0 && first[index] !== 0);
}

/** Any value of a row may decide whether there is a write beside the main one. So a missing one only raises a question. */
export function hasRow({ attempts }: WrittenUse): boolean {
  const payload = attempts[0]?.attempt.payload;
  return payload?.kind === "original" && payload.row !== undefined;
}
