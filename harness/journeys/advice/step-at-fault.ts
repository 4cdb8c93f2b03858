/** The statement or call that a repair changes. It names a finding, and tells one cause from another. */
import { lineText } from "../../core/source-line.ts";
import type { TracedStep } from "../../model/run/trace.ts";
import type { FailedRoute } from "../../report/reported-route.ts";
import { isWrite } from "../../report/trace/timeline.ts";
import { keyStatementsOf } from "./repairs/key-layer.ts";
import type { Repair, Seen } from "./repairs/seen.ts";

export function stepAtFault(seen: Seen, repair: Repair | undefined): FailedRoute["atFault"] {
  // Each trial trips over another statement of a middleware, but all have its first write of the key.
  const save = repair?.isWholeClaim && keyStatementsOf(seen).find(isWrite)?.step;
  const step = save ?? repair?.about;
  if (step === undefined || step.type === "disconnect") return undefined;
  const route = senderOf(seen, step);
  return {
    text: textOf(step),
    ...(save ? { isShared: true } : route && { route }),
    ...(step.source && { source: [...step.source] }),
  };
}

/** Equal for two steps of the same code. Without a line, only a statement with the key is taken for shared code. */
export function codeOf(seen: Seen, step: TracedStep | undefined): string | undefined {
  if (step === undefined) return undefined;
  const [line] = step.source ?? [];
  const place = line ? lineText(line) : step.type === "statement" && step.hasKey ? "keys" : senderOf(seen, step);
  // One line may send several statements, so their tables count too. An ORM varies the columns.
  const what = line && step.type === "statement" ? [step.reads, step.writes] : textOf(step);
  return place && JSON.stringify([place, what]);
}

function senderOf({ deeds, group, route }: Seen, step: TracedStep): string | undefined {
  const makers = deeds.find((one) => one.step === step)?.makers ?? [];
  const [first, ...others] = new Set(
    makers.map(({ attempt }) =>
      route.partners.length > 0 ? group.facts.requests[attempt.endpoint]?.route : route.name,
    ),
  );
  return others.length === 0 ? first : undefined;
}

function textOf(step: TracedStep): string {
  return step.type === "call" ? `${step.route} at ${step.dependency}` : step.type === "statement" ? step.text : "";
}
