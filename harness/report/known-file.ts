/** The short file for `--known`. It has one line for each accepted failure, so that people can review it. */
import { z } from "zod";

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
      scenarios: names,
      /** For people, such as the number of a ticket. */
      note: z.string().optional(),
    }),
  ),
  /** Scenarios that may be inconclusive, and reasons for which the whole run may be. */
  inconclusive: z.strictObject({ scenarios: names, reasons: names }).optional(),
  /** What the earlier runs checked. Left out: everything. */
  checked: z.strictObject({ invariants: names, scenarios: names }).optional(),
});

export type KnownFile = z.output<typeof knownFileSchema>;

export function knownFileText(file: KnownFile): string {
  const parts = Object.entries(file).map(([name, value]) => {
    const rows = Array.isArray(value) ? value.map((one) => `    ${oneLine(one)}`) : [];
    return `  "${name}": ${rows.length === 0 ? oneLine(value) : `[\n${rows.join(",\n")}\n  ]`}`;
  });
  return `{\n${parts.join(",\n")}\n}\n`;
}

function oneLine(value: unknown): string {
  return JSON.stringify(value, null, 1).replace(/\n */g, " ");
}
