/** The result of `run --dry-run`, for people and for programs. */

import { grouped } from "../../core/grouped.ts";
import { faultName } from "../../model/run/fault-name.ts";
import type { Outline } from "../../operations/run/outline.ts";
import { boundText } from "../../operations/run/remote/bound.ts";

export function outlineText(outline: Outline, asJson: boolean): string {
  if (asJson) return `${JSON.stringify(outline, null, 2)}\n`;
  const { target, requests, faults, scenarios, skipped } = outline;
  if (outline.journeys && scenarios.length > 0)
    return `${target}: a run records ${outline.journeys.join(", ")}, and only then knows its routes. Nothing was sent
requests   each recorded request that writes: repeated, duplicated, and raced with others
faults     an error at each statement and call, a lost response, kills\n`;
  const total = Object.values(requests).reduce((sum, count) => sum + count, 0);
  if (outline.bound)
    return `${target}: ${boundText(outline.bound)}. Nothing was sent
objects    a broken service may create one for each request that writes, and a correct one creates fewer. --max-objects sets the bound
scenarios  ${outline.bound.writes < total ? "as many as the bound allows of: " : ""}${scenarios.join(", ")}
faults     ${faultCounts(faults) || "none"}
skipped    ${skipped.length} scenarios, most of which need a target file. --json has the reasons\n`;
  const lines = [
    `${target}: ${scenarios.length} of ${scenarios.length + skipped.length} scenarios, about ${total} requests. Nothing was sent`,
    `requests   ${counts(requests)}`,
    `faults     ${faultCounts(faults) || "none"}`,
    ...skipped.map(({ id, reason }) => `skipped    ${id}: ${reason}`),
  ];
  return `${lines.join("\n")}\n`;
}

function counts(byName: Readonly<Record<string, number>>): string {
  return Object.entries(byName)
    .map(([name, count]) => `${name} ${count}`)
    .join(", ");
}

function faultCounts(byId: Readonly<Record<string, number>>): string {
  const injected = Object.entries(byId).filter(([id]) => id !== "undisturbed");
  return [...grouped(injected, ([id]) => faultName(id))]
    .map(([name, same]) => `${name} (${same.reduce((sum, [, count]) => sum + count, 0)})`)
    .join(", ");
}
