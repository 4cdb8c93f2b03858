/** The short file for `--known`. It has one line for each accepted failure, so that people can review it. */
import { z } from "zod";
import { TRIAL_FAMILIES } from "../model/run/trial-identity.ts";

const names = z.array(z.string());

export const knownFileSchema = z.strictObject({
  format: z.literal(1),
  failures: z.array(
    z.strictObject({
      invariant: z.string(),
      /** Left out: every operation. */
      operation: z.string().optional(),
      /** For a route of a journey: the table or the call that ends wrong. Left out: any. */
      place: z.string().optional(),
      harm: z.string().optional(),
      cause: z.string().optional(),
      /** For a route of a journey. With `trials`, these four decide, and `place` and `harm` only name the worst. */
      family: z.enum(TRIAL_FAMILIES).optional(),
      trials: names.optional(),
      wrong: names.optional(),
      mayVary: names.optional(),
      /** For a promise that a route of a journey breaks. Left out: any response. */
      differs: z.string().optional(),
      scenarios: names,
      /** For people, such as the number of a ticket. */
      note: z.string().optional(),
    }),
  ),
  /** By route: the trials like its failures that were played. A failure in one of the others is new. Left out: all. */
  tried: z.record(z.string(), names).optional(),
  /** By route of a journey: its scorecard cells that had trials, and the tables that it wrote. Left out by older releases. */
  routes: z.record(z.string(), z.strictObject({ tested: names, writes: names })).optional(),
  /** Scenarios that may be inconclusive, and reasons for which the whole run may be. */
  inconclusive: z.strictObject({ scenarios: names, reasons: names }).optional(),
  /** What the earlier runs checked. Left out: everything. */
  checked: z.strictObject({ invariants: names, scenarios: names }).optional(),
});

export type KnownFile = z.output<typeof knownFileSchema>;

export type KnownFailure = KnownFile["failures"][number];

export function knownFileText(file: KnownFile): string {
  const parts = Object.entries(file).map(([name, value]) => {
    const routes = Object.entries(value ?? {}).map(([route, all]) => `${oneLine(route)}: ${oneLine(all)}`);
    if (name === "tried" || name === "routes") return `  "${name}": ${inLines(routes, "{}")}`;
    return `  "${name}": ${Array.isArray(value) ? inLines(value.map(oneLine), "[]") : oneLine(value)}`;
  });
  return `{\n${parts.join(",\n")}\n}\n`;
}

function inLines(rows: readonly string[], brackets: "[]" | "{}"): string {
  return rows.length === 0 ? brackets : `${brackets[0]}\n    ${rows.join(",\n    ")}\n  ${brackets[1]}`;
}

function oneLine(value: unknown): string {
  return JSON.stringify(value, null, 1).replace(/\n */g, " ");
}
