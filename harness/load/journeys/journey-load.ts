/**
 * A load whose operations are whole journeys. It has the same shapes, faults, and figures as any load. It is judged by
 * sums, such as row counts and balances.
 */

import { Failure, messageOf } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { contractOfJourney } from "../../model/target/journeys.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { CallCuts } from "../../service/mocks/call-cuts.ts";
import type { MeasuredLoad } from "../conclusion.ts";
import { TIME_IS_OVER } from "../deadline.ts";
import { FAULT_IDS, usesToxiproxy } from "../fault-list.ts";
import { faultNotes } from "../fault-notes.ts";
import { Meter } from "../figures/meter.ts";
import { combinedViolations, gapOf } from "../judging/findings.ts";
import { showTimeLeft } from "../live-line.ts";
import { concluded, DONE, endOf, INTERRUPTED, runTraffic, unlessInterrupted } from "../load.ts";
import { pacedLoad, randomFor } from "../load-parts.ts";
import type { LoadPlan, Mix } from "../load-plan.ts";
import { measuredFigures, trafficGaps } from "../measured-load.ts";
import { type LoadOptions, possibleFaults } from "../ready-target.ts";
import type { LoadReport } from "../report/load-report.ts";
import { Sender } from "../sender/sender.ts";
import { untilIdle } from "../shapes/idle-service.ts";
import type { PacedLoad } from "../shapes/running-load.ts";
import { checkOperationsOf } from "../thresholds.ts";
import type { Weights } from "../traffic/operation-mix.ts";
import { Turns } from "../traffic/turns.ts";
import { unmeasuredLoad } from "../unmeasured-load.ts";
import { lastRules, withRules } from "../watching/load-rules.ts";
import { chooseSteps } from "./chosen-steps.ts";
import { type Journey, routesOf } from "./journey.ts";
import { journeyAims, mayInject } from "./journey-aims.ts";
import type { RateReading } from "./onset.ts";
import { type ReadyJourneys, ranOutText, readyJourneys } from "./ready-journeys.ts";
import { stoppedNotes } from "./stopped-notes.ts";
import { Users } from "./users.ts";
import { type Counts, type Ended, surplusSoFar, type Verdict, verdictOf, wrongSoFar } from "./verdict.ts";

/** A judge that reports nothing during the traffic, because the sums are read only afterwards. */
const JUDGE = { progress: { duplicated: 0, hasViolations: false } };
/** The share of the judging time reserved for the last reading, and for a control run after it. */
const RESERVED_SHARE = 0.2;

/** `weights` maps the name of each journey to play to its weight. */
export function runJourneyLoad(target: Target, weights: Weights, options: LoadOptions): Promise<LoadReport> {
  const chosen = Object.entries(target.file.journeys ?? {}).filter(([name]) => weights.get(name));
  const base = unmeasuredLoad(
    target,
    chosen.map(([name]) => name),
    options,
  );
  const file = { ...target.file, journeys: Object.fromEntries(chosen) };
  return concluded(measure({ ...target, file }, weights, base, options), base, options);
}

async function measure(
  target: Target,
  weights: Weights,
  base: MeasuredLoad,
  options: LoadOptions,
): Promise<MeasuredLoad> {
  const { plan, signal, deadline, progress, metrics } = options;
  const usesLinks = plan.faults === "all" || plan.faults.some(usesToxiproxy);
  const onRecorded = (all: readonly Journey[]): void => {
    if (plan.route !== undefined) chooseSteps(all, plan.route);
    checkOperationsOf([...plan.thresholds, ...plan.changeLimits], routesOf(all.flatMap(({ steps }) => steps)));
  };
  const ready = await unlessInterrupted(deadline, readyJourneys(target, { ...options, usesLinks, onRecorded }));
  await using _ = {
    [Symbol.asyncDispose]: async () =>
      void (await deadline.within("shutdown", Promise.resolve(ready[Symbol.asyncDispose]()))),
  };
  using sender = new Sender(plan.timeoutMs);
  const { stage, journeys } = ready;
  const stop = new AbortController();
  signal.throwIfAborted();
  signal.addEventListener("abort", () => stop.abort(INTERRUPTED));
  const load = journeyLoad(ready, weights, options, { sender, stop });
  const { clients, meter } = load;
  const shares = sharesOf(journeys, weights);
  await stage.state.rules?.begin(signal);
  const before = await ready.reader.read();
  const idle = await unlessInterrupted(deadline, untilIdle(load));
  if (idle.down !== null)
    throw new Failure(
      "not-ready",
      redacted(clients.ranOut ? ranOutText(clients.ranOut) : `${idle.down}, expected a success`, stage.secrets),
    );
  if (metrics !== undefined) metrics.measures = { meter, operations: Object.keys(shares), judge: JUDGE };

  const counts: Counts = {
    books: clients.books,
    sightings: clients.keys.sightings,
    before,
    hasFaults: load.faults.length > 0,
  };
  let earlier: Ended["earlier"];
  const beforeOverload = async (): Promise<void> => {
    await clients.retryOpenKeys(load.patientTransport);
    // Ignores an unreadable store here, because the last reading reports it.
    earlier = await surplusSoFar(ready, counts).catch(() => undefined);
  };
  const readings: RateReading[] = [];
  const afterRate = async (rate: number): Promise<void> => {
    const sums = await wrongSoFar(ready, counts, readings.at(-1)?.wrong).catch(() => undefined);
    if (sums) readings.push({ rate, ...sums });
  };
  const traffic = { stop, judge: JUDGE, usualMs: idle.latencyMs, progress };
  const { stillDown, gap } = await runTraffic({ ...load, afterRate, beforeOverload }, traffic);
  const verdict = await lastVerdict(
    ready,
    load,
    { ...counts, earlier, ...(plan.shape.mode === "search" && { readings }) },
    options,
  );
  const rules = await lastRules(load, gap !== null || stillDown !== null || stop.signal.reason !== DONE);
  const findings = withRules(verdict.findings, rules);
  const end = endOf(ready, stop.signal.reason, signal);
  const { operations, duplicated, isEstimate, watched } = findings;
  const shown = (texts: readonly string[]) => texts.map((text) => redacted(text, stage.secrets));
  const gaps = [
    ...ready.gaps,
    ...(clients.ranOut ? [ranOutText(clients.ranOut)] : []),
    ...(gap === null ? [] : [gap]),
    ...findings.gaps,
    ...((await stage.running.unseenEffects?.()) ?? []),
    ...trafficGaps(load, end),
    // Stopped users are expected in a search, which overloads the service on purpose.
    ...(plan.shape.mode !== "search" && clients.books.stopped > operations / 2 && operations > 0
      ? ["most users stopped halfway, so the sums say little: lower the rate, or run the faults for longer"]
      : []),
  ];
  const hasGroundTruth = watched.tables.length + watched.dependencies.length > 0;
  progress.step("stopping");
  return {
    ...base,
    ...end,
    ...measuredFigures(load, performance.timeOrigin, {
      ...findings,
      violations: combinedViolations(findings.violations),
    }),
    notes: shown([...ready.notes, ...verdict.notes, ...(rules?.notes ?? []), ...notesOf(load, journeys)]),
    details: shown(verdict.details ?? []),
    load: { ...base.load, mix: mixOf(ready, plan), shares, isOfJourneys: true },
    stillDown: end.ending === "done" && !clients.ranOut ? stillDown : null,
    judged: { operations, duplicated, ...(isEstimate && { isEstimate }), hasGroundTruth, gaps: shown(gaps) },
    watched,
  };
}

type JourneyLoad = PacedLoad & { readonly clients: Users };

function journeyLoad(
  ready: ReadyJourneys,
  weights: Weights,
  options: LoadOptions,
  { sender, stop }: { readonly sender: Sender; readonly stop: AbortController },
): JourneyLoad {
  const { stage, journeys } = ready;
  const { plan } = options;
  const aims = journeyAims(ready).filter(({ id }) => (plan.faults === "all" ? FAULT_IDS : plan.faults).includes(id));
  const faults = possibleFaults(plan.faults, stage.running, aims).filter(
    (id) => plan.faults !== "all" || mayInject(id, ready),
  );
  const [meter, cuts] = [new Meter(), new CallCuts()];
  if (stage.running.dependencies && aims.length > 0)
    stage.running.dependencies.faults.decide = (call, position) => cuts.pass(call, position);
  const sum = journeys.reduce((all, { name }) => all + (weights.get(name) ?? 0), 0);
  const turns = new Turns({
    operations: journeys.map((journey) => ({ journey, share: (weights.get(journey.name) ?? 0) / sum })),
  });
  const random = randomFor(plan);
  return {
    ...pacedLoad({ stage, faults, aims, replicas: stage.running.urls.length }, options, { sender, stop, meter }),
    measured: { target: stage.target, baseline: null },
    clients: new Users({
      nextJourney: () => turns.next().mixed.journey,
      meter,
      mix: mixOf(ready, plan),
      contract: stage.target.contract,
      patienceMs: stage.target.file.patienceMs,
      random,
      now: stage.now,
      stop,
    }),
    patientTransport: ready.transport,
    cuts,
  };
}

/** Has no changed payloads if the contract allows them, or if no step has a field to change. */
function mixOf({ stage, journeys }: ReadyJourneys, { mix }: LoadPlan): Mix {
  const canChange = journeys.some(({ steps }) => steps.some((one) => one.isOnce && one.changeable.length > 0));
  return canChange && stage.target.contract.fingerprint !== "none" ? mix : { ...mix, mismatches: 0 };
}

async function lastVerdict(
  ready: ReadyJourneys,
  { clients }: JourneyLoad,
  counts: Omit<Ended, "leftMs">,
  { deadline, progress }: LoadOptions,
): Promise<Verdict> {
  using _ = showTimeLeft(progress, deadline, "judge", () => "judging: looking for late effects");
  const leftMs = (): number => (1 - RESERVED_SHARE) * deadline.leftMs("judge");
  const judging = clients.settled().then(() => verdictOf(ready, { ...counts, leftMs }));
  const unread = (why: string): Verdict => ({ findings: gapOf(`the stores had not been read ${why}`), notes: [] });
  const verdict = await deadline.within("judge", judging).catch((error: unknown) => unread(`(${messageOf(error)})`));
  return verdict === TIME_IS_OVER ? unread(deadline.when) : verdict;
}

/** Each route's share of all steps. */
function sharesOf(journeys: readonly Journey[], weights: Weights): Record<string, number> {
  const all = journeys.flatMap(({ name, steps }) =>
    steps.map(({ route }) => ({ route, weight: weights.get(name) ?? 0 })),
  );
  const sumOf = (some: typeof all): number => some.reduce((sum, { weight }) => sum + weight, 0);
  return Object.fromEntries(
    [...grouped(all, ({ route }) => route)].map(([route, own]) => [route, sumOf(own) / sumOf(all)]),
  );
}

function notesOf(load: JourneyLoad, journeys: readonly Journey[]): readonly string[] {
  const { clients, plan, faults, stage } = load;
  const keyed = journeys.flatMap(({ steps }) => steps.filter(({ isOnce, hasKey }) => isOnce && hasKey));
  const unchanged = routesOf(keyed).filter((route) => ![...clients.changed.keys()].some((one) => one.route === route));
  const notes = [
    ...stoppedNotes(clients, Boolean(stage.running.restarts?.length)),
    Object.values(stage.target.file.journeys ?? {}).some((one) => contractOfJourney(stage.target, one)) &&
      "a load of a journey checks the harm of a response, but not the statuses in `contract`: `idemproof run` does",
    plan.mix.mismatches > 0 &&
      stage.target.contract.fingerprint !== "none" &&
      unchanged.length > 0 &&
      `no changed payload was sent to ${unchanged.join(", ")}. That needs a key in a header, and a field in an unsigned body`,
    plan.keepsAll && "--keep-history had no effect, because the load of a journey writes no history",
    !plan.watches && "--no-watch had no effect, because the load of a journey reads its tables only before and after",
    plan.shard.count > 1 &&
      "each shard has started a service and stores of its own, so the rate is that of all copies together",
    faults.some(usesToxiproxy) && "the traffic went through Toxiproxy, which adds to the latency",
  ];
  return [...notes.filter((note) => note !== false), ...(stage.running.sandboxNotes?.() ?? []), ...faultNotes(load)];
}
