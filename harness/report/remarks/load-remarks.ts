/** Describes the run size (concurrency, rounds, and timeout) that was chosen for the service. */
import { counted } from "../../core/counted.ts";
import type { Speed } from "../../model/run/load.ts";
import type { ReplaySettings } from "../../model/run/replay-settings.ts";

/** The slowdown factor from which the machine counts as busy. A smaller factor is measurement noise. */
const BUSY_SLOWDOWN = 2;

const CHOSEN_BY = {
  measurement: ", because the service is slow",
  "earlier-run": ", as in the last run",
  "target-file": ", as the target file says",
} as const;

export function loadRemarks({
  recipe,
}: {
  readonly recipe: ReplaySettings | null;
}): readonly { readonly kind: "coverage"; readonly text: string }[] {
  return recipe?.speed === undefined ? [] : [{ kind: "coverage", text: loadText(recipe.speed, recipe) }];
}

export function loadText(
  { latencyMs, setupMs, slowdown }: Speed,
  { size, timeoutMs, sizing }: Pick<ReplaySettings, "size" | "timeoutMs" | "sizing">,
): string {
  const choices = [
    `up to ${size.concurrency} duplicates at once`,
    counted(size.rounds, "round"),
    ...(size.share === undefined ? [] : [`${Math.round(size.share * 100)} % of the usual keys`]),
    `timeout ${timeoutMs / 1000} s`,
  ];
  const findings = [
    ...(sizing === undefined
      ? [`a request took ${Math.ceil(latencyMs)} ms`, ...(setupMs > 0 ? [`its setup ${Math.ceil(setupMs)} ms`] : [])]
      : []),
    ...(slowdown >= BUSY_SLOWDOWN ? ["the machine was under load"] : []),
  ];
  const mayChange = sizing?.isNearLimit && sizing.by !== "target-file";
  const advice = mayChange
    ? `; another machine may choose another size → to keep this one, add \`size: ${sizing.name}\``
    : "";
  // Omits the size name "full", which would seem to contradict --quick.
  const name = sizing === undefined || sizing.name === "full" ? "" : ` ${sizing.name}${CHOSEN_BY[sizing.by]}`;
  return `run size${name}: ${choices.join(", ")}${findings.length > 0 ? ` (${findings.join(", ")})` : ""}${advice}`;
}
