/** Waits for a group's remaining background work, and records the effects of each of its trials. */
import { counted } from "../../../core/counted.ts";
import { routeLine, siteOf } from "../../../model/run/outbound.ts";
import { ACCEPTED, type RelatedGroup } from "../../../model/run/related.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { isRefusal } from "../../../model/target/known-responses.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { rulesOf } from "../../../service/stores/changes/table-rules.ts";
import { CellReader } from "./cell-reader.ts";
import { mayHaveWorkers } from "./late-work.ts";
import { Measures } from "./measures.ts";
import type { ObjectRunner } from "./object-runner.ts";
import { measureCalls, measureQueries, measureReads } from "./other-measures.ts";
import { errorsOfBursts } from "./server-errors.ts";
import { measureTables } from "./table-measures.ts";

interface Played extends Pick<RelatedGroup, "omitted" | "obstacles" | "isQuiet"> {
  readonly beganMs: number;
}

export async function recordOf(runner: ObjectRunner, played: Played): Promise<RelatedGroup> {
  const { bookings, pace, stage } = runner;
  // Wait for retries, because the job of an early or failed event may run again.
  const { comesBackMs } = stage.target.file.work ?? {};
  const lastMs = Math.max(pace.afterMessageMs, EFFECT_WITHIN_MS, comesBackMs ?? 0);
  const waits = pace.afterMessageMs > 0 || comesBackMs !== undefined;
  return recordSoFar(runner, { ...played, isQuiet: waits ? await bookings.untilQuiet(lastMs) : played.isQuiet });
}

/** Like `recordOf`, but without waiting for late work. */
export async function recordSoFar(runner: ObjectRunner, played: Played): Promise<RelatedGroup> {
  const { bookings, trials, pace, stage } = runner;
  const { name, kind, members, read, winners } = runner.group;
  const repeat = members[0]?.responses?.repeat;
  const { beganMs, isQuiet } = played;
  const { file } = stage.target;
  const { comesBackMs } = file.work ?? {};
  const isLate = pace.afterMessageMs > 0;
  await bookings.activity();
  const hasPolls = stage.running.storeProxies.some((proxy) => proxy.hasBackground);
  const hasJobs =
    isLate || hasPolls || file.work !== undefined || mayHaveWorkers(file.start) || bookings.background.size > 0;
  const hasBackgroundWork = hasJobs && comesBackMs === undefined;
  const { tables = [], omitted: unwatched = [], failure = [] } = stage.state.tables?.scope ?? {};
  const readers = new Map(trials.map((trial) => [trial, new CellReader(stage, trial, beganMs)]));
  const measures = new Measures(isKeyless(kind));
  // Skip the tables if the change stream was lost, because every later effect would look missing.
  const overwritten = failure.length > 0 ? [] : measureTables(bookings, measures, readers, isKeyless(kind));
  const resentCalls = measureCalls(stage, bookings, measures, kind === "race");
  if (kind === "race")
    for (const trial of trials)
      measures.add(trial, { source: "response", kind: "count", place: ACCEPTED }, trial.acceptedCount);
  // Leave out trials without a scheduled run, because later runs have processed their items by now.
  const shown = new Map(
    [...readers].filter(([{ plan }]) => !bookings.takesAll || (plan.steps.length > 0 && plan.kind !== "idle")),
  );
  const queries = await measureQueries(stage, measures, shown);
  const ofRead = read && (await measureReads(stage, read, measures, shown));
  const calls = bookings.calls().map(({ call }) => call);
  const undeclared = calls
    .filter(({ result }) => result === "undeclared")
    .map(
      (call) =>
        `the mock refused ${siteOf(call)}: add \`${routeLine({ ...call, ...(call.made.parameter && { parameter: call.made.parameter }) })}\``,
    );
  const refusesRepeats = repeat !== undefined && isRefusal(repeat);
  const doubled = refusesRepeats ? trials.filter(({ successes }) => successes > 1).length : 0;
  const clean = (text: string): string => redacted(text, stage.secrets);
  const omitted = [
    ...unwatched,
    ...(doubled > 0
      ? [
          `${name} refuses a repeat, but accepted two requests in ${counted(doubled, "trial")}. Whatever it does outside of the watched tables and calls may have happened twice`,
        ]
      : []),
    // With `redact`, omit error texts, because they may repeat the redacted fields.
    ...errorsOfBursts(
      trials.map(({ plan, errors }) => ({
        plan,
        errors: errors.map(({ status, body }) => ({ status, body: { text: file.redact ? "" : clean(body.text) } })),
      })),
    ),
    ...played.omitted,
    ...(overwritten.length > 0
      ? [`${overwritten.join(", ")}: all objects of ${name} share the row, so its state was not compared`]
      : []),
    ...[...bookings.background].map(
      (place) => `${place} changes all the time, so only what names an object was compared there`,
    ),
  ];
  const obstacles = [
    ...failure,
    ...played.obstacles,
    ...(typeof queries === "string" ? [queries] : []),
    ...(ofRead ? [ofRead] : []),
    ...new Set(undeclared),
  ];
  const setUp = trials.filter(({ plan }) => plan.kind !== "idle");
  const hasEqualSetups =
    runner.group.hasSetup &&
    new Set(setUp.map(({ values }) => JSON.stringify(values))).size === 1 &&
    !setUp.some(({ marker, messages }) => messages.some(({ request }) => JSON.stringify(request).includes(marker)));
  return {
    name,
    kind,
    members: members.map((one) => one.name),
    ...(winners !== undefined && { winners }),
    ...(refusesRepeats && { refusesRepeats: true }),
    ...(isKeyless(kind) && comesBackMs !== undefined && { hasWaited: true }),
    ...(hasEqualSetups && { hasEqualSetups }),
    tables,
    isQuiet,
    hasBackgroundWork,
    rules: rulesOf(file),
    measures: measures.all,
    trials: trials.map((trial) => trial.record(measures.valuesOf(trial))),
    dependencies: [...new Set(stage.running.dependencies?.log.calls.map(({ dependency }) => dependency))],
    ...(resentCalls.length > 0 && { resentCalls }),
    queries: typeof queries === "string" ? [] : queries,
    ignoredFields: read?.ignore ?? null,
    ...(read && { countedFields: read.count }),
    omitted: omitted.map(clean),
    gaps: stage.state.tables?.gaps ?? {},
    obstacles: obstacles.map(clean),
  };
}
