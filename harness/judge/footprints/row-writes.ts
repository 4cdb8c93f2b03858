/** The samples had the first row of `data`. In a load, another row may rightly write less. */
import type { Footprint, Part } from "./roles.ts";
import type { WrittenUse } from "./written-uses.ts";

/** An amount of zero moves no sum, and may need no write beside the main one. */
export function rowMayLack({ attempts }: WrittenUse, part: Part, { main }: Footprint): boolean {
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
