/**
 * Runs the groups of one kind, and records what each trial left behind.
 *
 * The trials first follow each other without a pause, which suits a service that works before it responds. If work turns
 * up later and the pace may have mattered, they run again with waits that fit that work.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { routeLine, siteOf } from "../../model/run/outbound.ts";
import type { RelatedGroup } from "../../model/run/related.ts";
import type { Step } from "../../model/run/scenario.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { ChangeLog } from "../../probes/tables/change-log.ts";
import { learnSecret } from "../calibration/signing-secret.ts";
import { type Logs, openLogs } from "../tables/open-logs.ts";
import { rulesOf } from "../tables/table-rules.ts";
import { CellReader } from "./cell-reader.ts";
import type { Group } from "./group.ts";
import { groupsOf } from "./groups.ts";
import { playInterleavings } from "./interleaved-trials.ts";
import { Measures } from "./measures.ts";
import { type Booking, ObjectWatch } from "./object-watch.ts";
import { measureCalls, measureQueries, measureReads } from "./other-measures.ts";
import { measureTables } from "./table-measures.ts";
import type { Trial, TrialTools } from "./trial.ts";
import { trialPlansOf } from "./trial-plans.ts";
import { type Pace, TrialPlayer } from "./trial-player.ts";

type RelatedStep = Extract<Step, { do: "related" }>;

const AT_ONCE: Pace = { quietMs: 0, isInStep: false };
/** The shortest wait for work after a response. */
const QUIET_MS = 300;
const QUIET_MS_MAX = 10_000;

export async function runGroups(step: RelatedStep, tools: TrialTools): Promise<void> {
  const { stage, scenario } = tools;
  for (const group of groupsOf(stage).filter(({ kind }) => kind === step.kind)) {
    const opened: ChangeLog[] = [];
    try {
      const found = await runGroup(group, step, tools, await openLogs(stage, false, opened));
      stage.journal.record({ type: "related", at: stage.now(), scenario, group: found });
    } finally {
      await Promise.all(opened.map((log) => log[Symbol.asyncDispose]()));
    }
  }
}

async function runGroup(group: Group, step: RelatedStep, tools: TrialTools, logs: Logs): Promise<RelatedGroup> {
  const { stage } = tools;
  const beganMs = Date.now();
  const watch = new ObjectWatch(stage, logs.logs);
  const first = await warmUp(group, tools, watch);
  const respondedAt = performance.now();
  const playAll = async (pace: Pace): Promise<readonly Trial[] | null> => {
    const player = new TrialPlayer(tools, group, watch, pace);
    const plans = trialPlansOf(group, step.rounds);
    const others = plans.others.filter(({ turns, variant }) => turns.flat().some((one) => one.message(first, variant)));
    if (pace.isInStep) await player.play([...plans.clean, ...others]);
    else {
      await player.play(plans.clean);
      // Events that wait for a worker together would race, so they run again in any case.
      if (pace === AT_ONCE && group.kind === "inOrder" && (await overdueIn(watch)).length > 0) return null;
      await player.play(others);
    }
    if (group.kind === "same" && step.withoutInterleavings === null) await playInterleavings(tools, group, player);
    await player.play(plans.clean);
    return player.trials;
  };
  let trials = await playAll(AT_ONCE);
  let late = await settle(watch, respondedAt);
  const needsPauses = group.kind === "inOrder" || late.isOfSetup || trials?.some((one) => one.open.length > 0);
  if (trials === null || late.isUnnamed || (late.quietMs > 0 && needsPauses)) {
    trials = await playAll({ quietMs: late.quietMs, isInStep: !late.isUnnamed });
    // A job for an early event may fail, and come back.
    const lastMs = Math.max(late.quietMs, EFFECT_WITHIN_MS, stage.target.file.work?.comesBackMs ?? 0);
    late = { ...late, isQuiet: await watch.untilQuiet(lastMs) };
  }
  const omitted = [
    ...logs.omitted(),
    ...untestedAlone(group, tools),
    ...(group.kind === "same" && step.withoutInterleavings
      ? [`no interleaving was run: ${step.withoutInterleavings}`]
      : []),
  ];
  const tables = logs.logs.flatMap((log) => log.tables().map(({ name }) => name));
  return recordOf(group, tools, { watch, trials: trials ?? [], beganMs, tables, omitted, isQuiet: late.isQuiet });
}

/** A page has no key to test. */
function untestedAlone({ name, members }: Group, { stage: { target } }: TrialTools): readonly string[] {
  const alone = members
    .map((member) => member.name)
    .filter((one) => target.onlyMembers?.includes(one) && target.file.operations[one]?.request.method !== "GET");
  return alone.length === 0 ? [] : [`only the group ${name} sends ${alone.join(", ")}, without faults and crashes`];
}

/** The first requests fill caches, and make the rows that all objects share. They also show how a secret is read. */
async function warmUp(group: Group, tools: TrialTools, watch: ObjectWatch): Promise<Trial> {
  const player = new TrialPlayer(tools, group, watch, AT_ONCE);
  const facts = { kind: "clean", words: "", variant: "plain" } as const;
  const play = (replica: number) =>
    player.playOwn(facts, async (trial) => {
      for (const member of group.members) {
        const sign = tools.stage.target.file.operations[member.name]?.sign;
        const isAccepted = async (): Promise<boolean> => {
          const [outcome] = await trial.send([member], () => replica);
          return outcome?.kind === "responded" && outcome.status < 300;
        };
        if (sign !== undefined) await learnSecret(sign, isAccepted);
        await isAccepted();
      }
    });
  for (const replica of tools.stage.running.urls.keys()) await play(replica);
  const [first] = player.trials;
  if (first === undefined) throw new Error("the target has no URL");
  return first;
}

interface Lateness {
  /** How long a pause between two pieces of late work can be. 0: no work came late. */
  readonly quietMs: number;
  /** Some of it names no object. */
  readonly isUnnamed: boolean;
  /** An object is not complete when its setup has responded. */
  readonly isOfSetup: boolean;
  readonly isQuiet: boolean;
}

/** `respondedAt`: when the first object had its responses. A job for it would have run by the end of the first wait. */
export async function settle(watch: ObjectWatch, respondedAt: number): Promise<Lateness> {
  await watch.idle();
  const idleAt = performance.now();
  await sleep(Math.max(0, respondedAt + EFFECT_WITHIN_MS - QUIET_MS - performance.now()));
  let isQuiet = await watch.untilQuiet(QUIET_MS);
  if ((await overdueIn(watch)).length === 0) return { quietMs: 0, isUnnamed: false, isOfSetup: false, isQuiet };
  isQuiet &&= await watch.untilQuiet(EFFECT_WITHIN_MS);
  const work = await overdueIn(watch);
  // Work without a name is known to be late only after the last trial.
  const from = work.some(({ isNamed }) => isNamed) ? respondedAt : idleAt;
  const times = [from, ...work.map(({ at }) => at).sort((one, other) => one - other)];
  const pauseMs = times.reduce((most, at, index) => Math.max(most, at - (times[index - 1] ?? at)), 0);
  const quietMs = work.length === 0 ? 0 : Math.min(Math.max(QUIET_MS, 1.5 * pauseMs), QUIET_MS_MAX);
  const isOfSetup = work.some(({ trial }) => trial?.messages.length === 0);
  return { quietMs, isUnnamed: work.some(({ isNamed }) => !isNamed), isOfSetup, isQuiet };
}

async function overdueIn(watch: ObjectWatch): Promise<readonly Booking[]> {
  return (await watch.activity()).filter(({ isOverdue }) => isOverdue);
}

interface Played extends Pick<RelatedGroup, "tables" | "omitted" | "isQuiet"> {
  readonly watch: ObjectWatch;
  readonly trials: readonly Trial[];
  readonly beganMs: number;
}

export async function recordOf(
  { name, kind, members, read }: Group,
  { stage }: TrialTools,
  played: Played,
): Promise<RelatedGroup> {
  const { watch, trials, beganMs, tables, isQuiet } = played;
  const readers = new Map(trials.map((trial) => [trial, new CellReader(stage, trial, beganMs)]));
  const measures = new Measures();
  const overwritten = measureTables(watch, measures, readers);
  measureCalls(watch, measures);
  const queries = await measureQueries(stage, measures, readers);
  const ofRead = read && (await measureReads(stage, read, measures, readers));
  const calls = watch.calls().map(({ call }) => call);
  const undeclared = calls
    .filter(({ result }) => result === "undeclared")
    .map(
      (call) =>
        `the stand-in refused ${siteOf(call)}: add \`${routeLine({ ...call, ...(call.made.parameter && { parameter: call.made.parameter }) })}\``,
    );
  const omitted = [
    ...played.omitted,
    ...(overwritten.length > 0
      ? [`${overwritten.join(", ")}: all objects of ${name} share the row, so its state was not compared`]
      : []),
    ...[...watch.background].map(
      (place) => `${place} changes all the time, so only what names an object was compared there`,
    ),
  ];
  const obstacles = [
    ...(typeof queries === "string" ? [queries] : []),
    ...(ofRead ? [ofRead] : []),
    ...new Set(undeclared),
  ];
  const clean = (text: string): string => redacted(text, stage.secrets);
  return {
    ...{ name, kind, members: members.map((one) => one.name), tables, isQuiet, rules: rulesOf(stage.target.file) },
    measures: measures.all,
    trials: trials.map((trial) => trial.record(measures.valuesOf(trial))),
    dependencies: [...new Set(stage.running.dependencies?.log.calls.map(({ dependency }) => dependency))],
    queries: typeof queries === "string" ? [] : queries,
    ignoredFields: read?.ignore ?? null,
    omitted: omitted.map(clean),
    obstacles: obstacles.map(clean),
  };
}
