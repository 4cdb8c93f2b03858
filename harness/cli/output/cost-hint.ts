/** A run says whether the keys work. Only `bench` says what they cost. */
import { ownCommand } from "../../api/own-command.ts";
import type { Report } from "../../report/report.ts";

/** A line for a whole run of the reference, which is what `npm start` shows to a visitor. */
export function costHint({ recipe, verdict }: Report, isNarrowed = false): string | null {
  const isReference = recipe?.source.kind === "file" && recipe.source.path === null;
  if (!isReference || verdict !== "pass" || recipe.size.takesTurns || isNarrowed) return null;
  return `to measure what the keys cost in latency and throughput: ${ownCommand("bench")}`;
}
