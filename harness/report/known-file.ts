/** The short file for `--known`. It has one line for each accepted failure, so that people can review it. */
import { z } from "zod";
import { TRIAL_FAMILIES } from "../model/run/trial-identity.ts";
import { upgradedKnownFile } from "./upgrade/known-file.ts";

export const KNOWN_FORMAT = 2;

const names = z.array(z.string());

const knownFile = z.strictObject({
  format: z.literal(KNOWN_FORMAT),
  failures: z.array(
    z.strictObject({
      /** A free-text note, such as a ticket number. It comes first, so that reviewers see it. */
      note: z.string().optional(),
      invariant: z.string(),
      /** If absent, the entry covers every operation. */
      operation: z.string().optional(),
      /** For a journey's route: the table or call with the wrong result. If absent, the entry covers any. */
      place: z.string().optional(),
      harm: z.string().optional(),
      cause: z.string().optional(),
      /**
       * For a journey's route. If `trials` is set, these five fields identify the failure, and `place` and `harm` only
       * describe its worst part.
       */
      family: z.enum(TRIAL_FAMILIES).optional(),
      trials: names.optional(),
      wrong: names.optional(),
      /** If absent, the entry covers every column of the tables in `wrong`. */
      columns: names.optional(),
      mayVary: names.optional(),
      /**
       * For a promise that a journey's route breaks: how the response differs. If absent, the entry covers any
       * response.
       */
      differs: z.string().optional(),
      scenarios: names,
      /** The id of the finding that the entry belongs to. It only groups entries, and accepts nothing. */
      finding: z.string().optional(),
    }),
  ),
  /**
   * By route: the trials that ran and are similar to its known failures. If one that passed then fails now, the failure
   * is new. For a route that is not listed, all trials count as run.
   */
  tried: z.record(z.string(), names),
  /** By route of a journey: its scorecard cells that had trials, and the tables that it wrote. */
  routes: z.record(z.string(), z.strictObject({ tested: names, writes: names })),
  /** The scenarios that are allowed to be inconclusive, and the accepted reasons for an inconclusive run. */
  inconclusive: z.strictObject({ scenarios: names, reasons: names }),
  /** The invariants and scenarios that the earlier runs checked. */
  checked: z.union([z.literal("all"), z.strictObject({ invariants: names, scenarios: names })]),
});

/** Reads a file of any format as today's. */
export const knownFileSchema = z.preprocess(upgradedKnownFile, knownFile);

export type KnownFile = z.output<typeof knownFile>;

export type KnownFailure = KnownFile["failures"][number];

export function knownFileText(file: KnownFile): string {
  const parts = Object.entries(file).map(([name, value]) => {
    const routes = Object.entries(value).map(([route, all]) => `${oneLine(route)}: ${oneLine(all)}`);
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
