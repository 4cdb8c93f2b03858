/** Checks each option of `load()`. Their combination is checked by the same code as on the command line. */
import { z } from "zod";
import { FAULT_IDS } from "../../load/fault-list.ts";
import { CONNECTIONS_MAX, LOAD_MS_MAX, RATE_MAX } from "../../load/load-plan.ts";
import { PACES } from "../../load/report/measurement.ts";
import type { LoadChoices } from "../load/load-choices.ts";
import type { LoadOptions } from "../public-types.ts";
import { isText } from "./checked-arguments.ts";
import { arrayOf, BASELINE, checkedBy, RUN_RULES, type Rule, wholeNumber } from "./checked-options.ts";

const rate = z.number().min(0).max(RATE_MAX);
const percent = z.number().min(0).max(100).exactOptional();

const RULES: Record<keyof LoadOptions, Rule> = {
  signal: RUN_RULES.signal,
  onProgress: RUN_RULES.onProgress,
  cwd: RUN_RULES.cwd,
  reportDir: RUN_RULES.reportDir,
  database: RUN_RULES.database,
  toxiproxy: RUN_RULES.toxiproxy,
  skipAddressCheck: RUN_RULES.skipAddressCheck,
  shard: RUN_RULES.shard,
  runName: RUN_RULES.runName,
  seed: RUN_RULES.seed,
  allowHost: RUN_RULES.allowHost,
  timeoutMs: RUN_RULES.timeoutMs,
  rate: ruleOf(`operations per second, above 0 and up to ${RATE_MAX}`, rate.positive()),
  stages: ruleOf(
    "an array such as [{ durationMs: 30000, rate: 100 }]",
    z.array(z.strictObject({ durationMs: z.number().min(0), rate })),
  ),
  connections: wholeNumber(1, CONNECTIONS_MAX),
  durationMs: wholeNumber(1_000, LOAD_MS_MAX),
  thresholds: arrayOf('limits such as "p99 < 250ms"'),
  baseline: BASELINE,
  faults: ruleOf(
    `true, or an array with any of ${FAULT_IDS.join(", ")}`,
    z.union([z.boolean(), z.array(z.enum(FAULT_IDS))]),
  ),
  mix: ruleOf(
    "percentages of duplicates, retries, and mismatches",
    z.strictObject({ duplicates: percent, retries: percent, mismatches: percent }),
  ),
  pace: ruleOf(PACES.join(" or "), z.enum(PACES)),
  operation: { expected: 'the name of an operation, or a mix such as "order=70,capture=30"', accepts: isText },
  route: { expected: 'a route such as "POST /orders"', accepts: isText },
  budgetMs: wholeNumber(1_000, LOAD_MS_MAX),
  latenessMs: RUN_RULES.timeoutMs,
  startAt: ruleOf("a Date, or milliseconds since 1970", z.union([z.date(), z.int().min(1e12).max(1e13)])),
  metricsPort: wholeNumber(1, 65_535),
  keepHistory: ruleOf("true or false", z.boolean()),
  watch: ruleOf("true or false", z.boolean()),
};

export function checkedLoadOptions(options: LoadOptions): Partial<LoadChoices> {
  const choices = checkedBy(RULES, "load", options) as Partial<LoadChoices>;
  return { ...choices, ...(options.startAt !== undefined && { startAt: Number(options.startAt) }) };
}

function ruleOf(expected: string, schema: z.ZodType): Rule {
  return { expected, accepts: (value) => schema.safeParse(value).success };
}
