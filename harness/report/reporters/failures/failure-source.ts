/** Finds the main line of code to show for a failure. */
import type { Source } from "../../../core/source-line.ts";
import type { ReportedRecipe, ReportedViolation } from "../../report.ts";

interface Cause {
  readonly lead: ReportedViolation;
  readonly recipe?: ReportedRecipe | undefined;
}

/** The source of the step that the repair is about, or else of the step that the trace highlights. */
export function sourceOf({ recipe, lead }: Cause): Source | undefined {
  const { advice, route, trace } = recipe?.failure ?? lead;
  if (route && ["race", "repeat"].includes(route.disturbance) && advice === undefined) return route.source;
  const steps = trace?.rows.filter(({ kind }) => kind === "statement" || kind === "call") ?? [];
  return (
    route?.source ??
    advice?.source ??
    (steps.find(({ mark }) => mark) ?? steps.find(({ notes, source }) => notes && source))?.source
  );
}
