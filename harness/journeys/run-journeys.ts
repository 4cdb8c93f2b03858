/** Tests each journey of the target file: records it, runs the trials of its routes, and writes them to the history. */

import { addAbortListener } from "node:events";
import { counted } from "../core/counted.ts";
import { warn } from "../core/warning.ts";
import { isGenerated } from "../model/run/generated-plan.ts";
import { STATES_PHASE } from "../model/run/progress.ts";
import type { JourneyFuzz, RouteChoice } from "../model/run/route-choice.ts";
import type { RouteGroup } from "../model/run/route-group.ts";
import { TrialTraces } from "../service/trace/trial-traces.ts";
import type { JourneyContext } from "./journey-context.ts";
import { RestorableTarget } from "./play/service/restorable-target.ts";
import { type FirstRecording, observeIdleService } from "./record/idle-service.ts";
import type { JourneyRequest } from "./record/journey-requests.ts";
import { TestFailure } from "./record/record-test.ts";
import { withFailingRoutes } from "./record/request-names.ts";
import { RouteCensus } from "./record/routes/route-census.ts";
import { prepareScripts } from "./resume/earlier-scripts.ts";
import { ResumedRun } from "./resume/resumed-run.ts";
import { withQuestionedLines } from "./trials/columns/retry/journey-lines.ts";
import { explore, noteStates } from "./trials/experiments/states/explore.ts";
import { replaySequence } from "./trials/fuzz/replay-sequence.ts";
import { KeyChecks } from "./trials/keys/key-checks.ts";
import { playRecipe } from "./trials/replay/chosen-trials.ts";
import { scriptMemoryOf } from "./trials/replay/script-service.ts";
import { Agenda } from "./trials/schedule/agenda.ts";
import { orBareRecord } from "./trials/schedule/bare-record.ts";
import { cellCountOf, joinedCounts } from "./trials/schedule/cell-count.ts";
import { ChangedRoutes } from "./trials/schedule/changed-routes.ts";
import { unchosenInWords } from "./trials/schedule/chosen-phases.ts";
import { ChosenRoutes } from "./trials/schedule/chosen-routes.ts";
import { FurtherEnvironments } from "./trials/schedule/further-environments.ts";
import { JourneyRun } from "./trials/schedule/journey-run.ts";
import { Recheck } from "./trials/schedule/recheck.ts";
import { recoverByRestarts } from "./trials/schedule/restart-recovery.ts";
import { Rounds } from "./trials/schedule/rounds.ts";
import { joinedRecords, recordOf } from "./trials/schedule/route-record.ts";
import { compareWithSnapshot } from "./trials/schedule/saved-repeats.ts";
import { SpareCapacity } from "./trials/schedule/spare-capacity.ts";
import { UnrunWrites } from "./trials/schedule/unrun-writes.ts";
import { WorkerPool } from "./trials/schedule/worker-pool.ts";

/**
 * `init` searches states for at most this long. A later run says which objects the snapshot lacks. A service with 14
 * routes needs about 20 s, and must get the same snapshot on a busy machine.
 */
const SEARCH_MS_MAX = 120_000;

export async function runJourneys(chosen: RouteChoice, service: JourneyContext, first?: FirstRecording): Promise<void> {
  const { only, again, share } = chosen;
  const sequence = only?.trials.find(isGenerated);
  // For `again`, the scenarios select only the checks of the contract.
  const phases = again ? undefined : chosen.scenarios;
  const { scenario, isQuick = false } = service;
  const { since } = service.target;
  const capacity = new SpareCapacity();
  using keyChecks = new KeyChecks(service, chosen.scenarios);
  using resumed = new ResumedRun(service, keyChecks);
  await using target = first?.target ?? (await RestorableTarget.open(service));
  target.service = service;
  using traces = new TrialTraces(service, only?.trials ?? again?.failures.flat().map(({ plan }) => plan));
  if (first) traces.endIdleTime(first.statements);
  const coverage = service.running.lineHook?.coverage;
  await coverage?.enter("idle");
  const { start, restless } = first ?? (await observeIdleService(target, traces));
  scriptMemoryOf(service.journal).seed = start;
  const choice = new ChosenRoutes(chosen);
  const groups: RouteGroup[] = [];
  const journeys = Object.entries(service.target.file.journeys ?? {}).filter(
    ([name]) => again?.journeys.includes(name) ?? (share?.journey ?? name) === name,
  );
  const failed = again?.failures.flat().flatMap(({ route, partners }) => [route, ...partners]) ?? [];
  const failing = [...failed, ...(again?.checkedRoutes ?? []), ...(service.target.knownRoutes ?? [])];
  const selections: ChangedRoutes[] = [];
  const census = new RouteCensus(service, target);
  using unrun = new UnrunWrites(service, journeys.length, census);
  let isUsed = false;
  const runOne = async ([name, file]: (typeof journeys)[number], spare?: string) => {
    if (isUsed) await coverage?.enter("start");
    if (isUsed) await target.state.restore(start, { restarts: true });
    const journey = new JourneyRun(
      service,
      target,
      name,
      withFailingRoutes(file, failing),
      new Agenda(keyChecks, phases),
    );
    const changed = new ChangedRoutes(journey, unrun);
    selections.push(changed);
    const pool = new WorkerPool(journey, unrun);
    const further = new FurtherEnvironments(journey, isQuick, capacity);
    further.processes = share?.processes ?? 1;
    journey.elsewhere = share?.elsewhere ?? [];
    const isWhole = !only && !again && !chosen.isSurvey && !chosen.fuzz;
    const isWanted = (one: JourneyRequest): boolean =>
      spare === undefined ? choice.wants(one) && changed.wants(one) && !pool.has(one.route) : one.route === spare;
    if (first?.recorded && !isUsed) journey.adopt(first);
    isUsed = true;
    journey.onRequests = async (all) => {
      choice.noteRecording(all);
      changed.selectAmong(all);
      const deal = spare === undefined && choice.deal(name, all, ({ route }) => changed.isSelected(route));
      if (deal) service.journal.record({ type: "dealt", at: service.now(), deal });
      // Workers get only the routes that `--since` has selected. The rest stay here, as a trial may still select them.
      const selected = all.filter((one) => isWanted(one) && changed.isSelected(one.route));
      if (isWhole && !share) further.processes = await pool.deal(chosen, all, selected);
      await census.add(name, all, journey.gaps?.reached);
    };
    for (const text of unchosenInWords(phases)) journey.omitted.add(text);
    if (chosen.routes) journey.omitted.add(`--route left out all routes but ${chosen.routes.join(", ")}`);
    if (journey.file.unreached && !service.target.routesInCode && !only && !again && !share)
      journey.omitted.add("only `run` without --route asks about new routes that no test sends");
    if (restless.length > 0)
      journey.omitted.add(`not compared, because they change without a request: ${restless.join(", ")}`);
    const records = () => {
      // Update the selection first: `--bail` may have ended the run during the trial whose failure selects a route.
      changed.selectMore();
      return journey.listed.map((route) =>
        orBareRecord(route.run, () => withQuestionedLines(traces.addedTo(recordOf(journey, route, isWhole)), route)),
      );
    };
    const withEarlier = resumed.begin(journey, traces);
    let isDone = false;
    let isSaved = false;
    const save = (own: readonly RouteGroup[]): void => {
      if (isSaved) return;
      isSaved = true;
      const others = further.groups;
      const joined = own.map((one) => others.filter((other) => other.name === one.name).reduce(joinedRecords, one));
      const all = pool.addedTo(withEarlier([...joined, ...pool.unbegun], isDone));
      changed.update(isDone);
      for (const group of all.filter(({ facts }) => changed.isSelected(facts.route))) {
        groups.push(group);
        service.journal.record({ type: "related", at: service.now(), scenario, group });
      }
    };
    // On an interrupt, save the results at once, without waiting for a slow trial or shutdown.
    using _ = addAbortListener(service.signal, () => save(records()));
    try {
      if (chosen.isSurvey) await survey(journey, census);
      else if (only && sequence) await replaySequence(journey, only.group, sequence);
      else if (only) await playRecipe(journey, only);
      else if (again) await new Recheck(journey, again, isQuick).playAll();
      else if (chosen.fuzz) await fuzz(journey, chosen.fuzz, isWanted);
      else {
        // The saved snapshot already gives the number of routes,
        // so parallel copies of the service can start before the recording.
        if (!chosen.routes && !chosen.shard && !share && !since)
          further.growFor(Object.keys(journey.file.saved ?? {}).length);
        journey.hasNamedRoutes = share?.hasNamedRoutes ?? chosen.routes !== undefined;
        const rounds = new Rounds(journey, isQuick);
        service.trialWatch?.countWith?.(() => joinedCounts([cellCountOf(journey), ...pool.counts]));
        await journey.begin(
          isWanted,
          (routes) => further.keepGrowing(routes),
          (routes) => rounds.open(routes),
        );
        if (!share && !since && name === journeys.at(-1)?.[0])
          choice.checkEarly([...groups, ...journey.listed.map(({ run }) => run)].map(({ facts }) => facts.route));
        if (chosen.routes) journey.lostRoutes = [];
        await rounds.playAll();
        const returned = await pool.finish();
        if (returned.length > 0) {
          await journey.takeBack(returned, isWanted);
          if (chosen.routes) journey.lostRoutes = [];
          await rounds.playAll();
        }
        await prepareScripts(journey.routes.values());
      }
      isDone = !chosen.isSurvey;
    } finally {
      const own = records();
      await Promise.all([further.end(isDone), pool.stop()]);
      save(own);
    }
    const wantsAllRoutes =
      !only && !again && !share && !chosen.routes && !choice.spares.has(name) && !changed.mayLeaveNoRoute;
    if (wantsAllRoutes && journey.routes.size === 0) throw noWriter(name, target.stores.unrestored);
  };
  for (const one of journeys) if (!only || groups.length === 0) await runOne(one);
  if (share) return;
  // Store which routes `--since` selected only after all journeys have run. If the time budget ends the run between two
  // journeys, a partial selection in the history could wrongly say that no route needed a test.
  for (const one of selections) one.end();
  choice.check(since ? undefined : groups.map(({ facts }) => facts.route));
  // A history without a trial proves nothing, so a shard that got no route tests one of another shard.
  for (const one of journeys.filter(([name]) => !since && choice.spares.has(name)))
    if (groups.every(({ facts }) => facts.answer === "untested")) await runOne(one, choice.spares.get(one[0]));
  // Reset the stores, because an inconclusive scenario may run again in this environment.
  await target.state.restore(start);
  scriptMemoryOf(service.journal).seed = undefined;
}

/** Learns what each route does when its request is sent twice, and in each state of its objects, without races or faults. */
async function survey(journey: JourneyRun, census: RouteCensus): Promise<void> {
  await recoverByRestarts(journey, await journey.record(() => true));
  const routes = [...journey.routes.values()];
  await census.add(journey.name, routes[0]?.recorded ?? [], journey.gaps?.reached);
  compareWithSnapshot(routes, journey.file);
  const endsAt = performance.now() + SEARCH_MS_MAX;
  const tested = routes.filter(({ run, request, plays }) => !request.job && !run.facts.notTested && !plays.losesMemory);
  for (const route of tested) {
    const slice = { title: STATES_PHASE, isOver: () => performance.now() > endsAt };
    journey.service.trialWatch?.tell(`${slice.title}: ${route.run.name}`, slice.title);
    if (!slice.isOver()) await route.run.turn.take(slice, async () => noteStates(route, await explore(route, routes)));
  }
  const { length } = tested.filter(({ run }) => run.facts.objects === undefined);
  if (length > 0)
    warn(
      `the search of states is slow, so the first run does it for ${counted(length, "route")}. To save the result, run with --update-routes`,
    );
}

/** Fuzzes one journey. The remaining time is shared equally among the journeys that are left. */
async function fuzz(journey: JourneyRun, whole: JourneyFuzz, isWanted: (request: JourneyRequest) => boolean) {
  // Import lazily, so that other commands do not load fast-check.
  const { JourneySearch } = await import("./trials/fuzz/journey-search.ts");
  const names = Object.keys(journey.service.target.file.journeys ?? {});
  const [now, left] = [performance.now(), names.length - names.indexOf(journey.name)];
  const share = { ...whole, endsAt: now + (whole.endsAt - now) / left, leastMs: whole.leastMs / names.length };
  await journey.begin(isWanted, () => undefined);
  await new JourneySearch(journey, share).playAll();
}

function noWriter(journey: string, unrestored: readonly string[]): TestFailure {
  const fix =
    unrestored[0] ??
    "give the service a store of the run, such as ${postgres} in start.env, and let the test create something";
  return new TestFailure(
    "not-ready",
    `journeys.${journey}: no request of the test wrote to a store or called a dependency: ${fix}`,
  );
}
