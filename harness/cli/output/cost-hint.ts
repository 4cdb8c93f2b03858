/** Suggests `idemproof bench` after a run, because a run checks idempotency keys but does not measure their cost. */
import { ownCommand } from "../../api/own-command.ts";
import type { Report } from "../../report/report.ts";

/** Returns the hint only after a full, passing run of the reference service, which a new user sees with `npm start`. */
export function costHint({ recipe, verdict }: Report, isNarrowed = false): string | null {
  const isReference = recipe?.source.kind === "file" && recipe.source.path === null;
  if (!isReference || verdict !== "pass" || recipe.size.takesTurns || isNarrowed) return null;
  return `to measure what the keys cost in latency and throughput: ${ownCommand("bench")}`;
}
