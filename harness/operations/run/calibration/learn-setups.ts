/**
 * Learns how an operation with a `setup` appears in `effects` and `totals`: which value identifies its rows, and which
 * rows the setup creates. One fault-free request per operation shows both.
 */

import { Failure } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import type { Effect, GroundTruthReading } from "../../../model/run/event.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { type Setup, valueNamesOf } from "../../../model/target/setup.ts";
import type { GroundTruthProbe } from "../../probes/ground-truth.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { ROW_SOURCES, type RowRule, type RowRules, type RowSource } from "../sending/setup-rows.ts";
import { allRowsOf, type Stage } from "../stage.ts";
import { failureOfJob } from "./plain-job.ts";
import { firstCallerOf, isSuccess, sendPlain } from "./plain-request.ts";

const QUIET_WITHIN_MS = 10_000;

type Rules = Record<RowSource, RowRule>;

/** Thrown when `effects` shows no new row for an operation that has a setup. */
export class UnseenEffect extends Failure {}

export async function learnSetups(stage: Stage): Promise<RowRules> {
  const { file } = stage.target;
  const rules = new Map<string, Rules>();
  if (ROW_SOURCES.every((source) => file[source] === undefined)) return rules;
  for (const [endpoint, { setup }] of Object.entries(file.operations)) {
    const learned = setup && (await learn(stage, endpoint, setup));
    if (learned) rules.set(endpoint, learned);
  }
  return rules;
}

/** Returns null if the request or the read failed. The plain requests that follow report the cause. */
async function learn(stage: Stage, endpoint: string, steps: Setup): Promise<Rules | null> {
  const { file } = stage.target;
  const builder = new AttemptBuilder(stage, "learn-setup");
  const plan = await withDistinctValues(stage, builder, endpoint, steps);
  const probe = allRowsOf(stage);
  const before = await probe.readWhenQuiet(QUIET_WITHIN_MS);
  const sent = await sendPlain(stage, builder, plan);
  if (!isSuccess(stage, sent) || before.failure !== null) return null;
  if ((await failureOfJob(stage, sent.attempt, sent.outcome)) !== null) return null;
  const { reference } = sent.attempt;
  const names: Names = [[null, reference], ...Object.entries(stage.setups.valuesOf(reference) ?? {})];
  const isShown = (after: GroundTruthReading): boolean =>
    ROW_SOURCES.every((source) => file[source] === undefined || ruleOf(source, names, before, after) !== undefined);
  const after = await readUntil(probe, isShown);
  if (after.failure !== null) return null;
  const [effects, totals] = ROW_SOURCES.map((source) => ruleOf(source, names, before, after));
  if (file.effects !== undefined && effects === undefined) throw noEffect(file.name, endpoint, names, before);
  const unchanged = { step: null, before: before.totals?.filter(({ operation }) => operation === reference) ?? [] };
  return { effects: effects ?? { step: null, before: [] }, totals: totals ?? unchanged };
}

/**
 * Repeats the setup until its steps return distinct values. Two tables often assign the same ids, so account 7 has
 * payment 7. Running only the first steps makes the ids differ.
 */
async function withDistinctValues(
  stage: Stage,
  builder: AttemptBuilder,
  endpoint: string,
  steps: Setup,
): Promise<AttemptPlan> {
  const caller = firstCallerOf(stage);
  const triesMax = valueNamesOf(steps).length ** 2;
  for (let tries = 1; ; tries += 1) {
    const plan = { operation: `${endpoint}-${tries}`, endpoint, caller };
    await builder.prepare([plan]);
    const values = Object.entries(stage.setups.valuesOf(builder.namesOf(plan.operation).reference) ?? {});
    const [repeated] =
      values.find(([, value], index) => values.findIndex((one) => `${one[1]}` === `${value}`) < index) ?? [];
    if (repeated === undefined || tries >= triesMax) return plan;
    const earlier = Object.entries(steps).slice(0, Object.keys(steps).indexOf(repeated));
    const { reference } = builder.namesOf(`${plan.operation}-part`);
    await stage.setups.run({ reference, endpoint, caller }, Object.fromEntries(earlier));
  }
}

/**
 * The values that may identify an operation's rows: its `${operation}` marker (`step` is null), and the result of each
 * setup step.
 */
type Names = readonly (readonly [step: string | null, value: string | number])[];

/** Finds the first value in `names` for which the request added an effect row or changed a total. */
function ruleOf(
  source: RowSource,
  names: Names,
  before: GroundTruthReading,
  after: GroundTruthReading,
): RowRule | undefined {
  const [old, now] = [before, after].map((groundTruth) =>
    grouped(groundTruth[source] ?? [], ({ operation }) => operation),
  );
  for (const [step, value] of names) {
    const rows = old?.get(String(value)) ?? [];
    if (hasChanged(source, rows, now?.get(String(value)) ?? [])) return { step, before: rows };
  }
  return undefined;
}

function hasChanged(source: RowSource, before: readonly Effect[], after: readonly Effect[]): boolean {
  return source === "effects" ? after.length > before.length : JSON.stringify(after) !== JSON.stringify(before);
}

async function readUntil(
  probe: GroundTruthProbe,
  isShown: (groundTruth: GroundTruthReading) => boolean,
): Promise<GroundTruthReading> {
  const end = performance.now() + EFFECT_WITHIN_MS;
  let groundTruth = await probe.read();
  while (!isShown(groundTruth) && performance.now() < end) groundTruth = await probe.readWhenQuiet(QUIET_WITHIN_MS);
  return groundTruth;
}

function noEffect(target: string, endpoint: string, names: Names, before: GroundTruthReading): Failure {
  const all = names.map(([step]) => `\${${step ?? "operation"}}`).join(" or ");
  const advice = before.effects?.some(({ operation }) => names.some(([, value]) => `${value}` === operation))
    ? "It has such a row after `setup` alone. Add a condition that only the operation makes true, such as where status = 'captured'"
    : "Return one of these values in that column";
  return new UnseenEffect(
    "not-ready",
    `${target}: ${endpoint} was acknowledged, and within ${EFFECT_WITHIN_MS} ms \`effects\` got no new row whose \`operation\` is ${all}. ${advice}`,
  );
}
