/** Holds the state of one recorded test (a "journey") in one environment: its recording, its routes, and their trials. */

import { counted } from "../../../core/counted.ts";
import { firstOfEach } from "../../../core/grouped.ts";
import { suggestion } from "../../../core/nearest-name.ts";
import { unreadBodies } from "../../../http/actions/request/request-content.ts";
import type { RouteGap } from "../../../model/run/route-facts.ts";
import { isJobName } from "../../../model/run/timed-job.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { contractOfJourney, type JourneyFile, plainRoute } from "../../../model/target/journeys.ts";
import { plainAnswerOf } from "../../../model/target/route-answer.ts";
import { until } from "../../../service/until.ts";
import type { JourneyContext } from "../../journey-context.ts";
import { RouteRun } from "../../play/route-run.ts";
import { RouteSetting } from "../../play/route-setting.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { findWriters, latestWorkMs, type Stretch, stretchesOf, type Writer } from "../../record/find-writers.ts";
import type { FirstRecording } from "../../record/idle-service.ts";
import { withPlayedLinks } from "../../record/ids/played-links.ts";
import { recordWithSpreadIds } from "../../record/ids/spread-recording.ts";
import { timersOf } from "../../record/jobs/service-jobs.ts";
import { type FoundJobs, findTimedJobs } from "../../record/jobs/timed-jobs.ts";
import { type JourneyRequest, recordingFor, requestsOf, withoutJobs } from "../../record/journey-requests.ts";
import { withRefusalsAndKeys } from "../../record/learn-refusals.ts";
import { keyAt } from "../../record/once-evidence.ts";
import { type Pauses, type RecordedTest, recordTest, sequenceOf, TestFailure } from "../../record/record-test.ts";
import { factsOf, type JourneyRoles, rolesIn } from "../../record/route-facts.ts";
import { hasStrayWork } from "../../record/stray-work.ts";
import { SuiteGaps } from "../../record/suite/suite-gaps.ts";
import { learnRepeat } from "../columns/retry/repeats.ts";
import { noteUniqueRow } from "../columns/retry/unique-rows.ts";
import { statesForJobs } from "../experiments/states/job-states.ts";
import { isInstallerOrSignIn, type JourneyRoute } from "../journey-route.ts";
import { placeInWords } from "../keys/key-place.ts";
import type { Agenda } from "./agenda.ts";
import { follow, type Take } from "./follow.ts";
import { askAboutTask, laterRepairsOf } from "./later-repairs.ts";
import { lostRoutesOf, missingSnapshotOf } from "./lost-routes.ts";
import { NOT_BEGUN } from "./open-cells.ts";
import { compareWithSnapshot } from "./saved-repeats.ts";
import { Survey } from "./survey.ts";

const LOOK_EVERY_MS = 20;

type Choice = (request: JourneyRequest) => boolean;

export class JourneyRun {
  readonly omitted = new Set<string>();
  readonly name: string;
  readonly file: JourneyFile;
  readonly service: JourneyContext;
  readonly target: RestorableTarget;
  readonly obstacles = new Set<string>();
  readonly agenda: Agenda;
  lostRoutes: readonly RouteGap[] = [];
  /** The entry of `obstacles` which says that the snapshot file is missing. */
  missingSnapshot: string | undefined;
  untestedJobs: readonly RouteGap[] = [];
  hasNamedRoutes = false;
  /** Tracks the routes of an in-process test suite that could not be tested. Undefined for other kinds of recordings. */
  gaps: SuiteGaps | undefined;
  /** Whether the test had to be recorded again with the ids that the database gives by default. */
  needsFixedIds = false;
  /** Receives the requests of the first recording, before any of them is chosen. */
  onRequests: ((all: readonly JourneyRequest[]) => Promise<void>) | undefined;
  /** The routes whose trials run in other worker processes. */
  elsewhere: readonly string[] = [];
  /**
   * The routes of other workers. They get baselines here too, so that all processes agree on which route plays a race.
   */
  #ofOthers: readonly JourneyRoute[] = [];
  /** The routes that have had their baselines, keyed by name, in the order of the recording. */
  readonly #routes = new Map<string, JourneyRoute>();
  /** The routes that seem to write, kept until the baselines are done so that an interrupted run can still list them. */
  #waiting: readonly JourneyRoute[] = [];
  /** Schedules the baseline runs of the first recording. */
  #survey: Survey | undefined;
  /** The requests of the first recording, once the experiments on it are done. */
  #recorded: readonly JourneyRequest[] | undefined;
  #start: Checkpoint | undefined;
  /**
   * The evidence about which tables are logs, caches, or idempotency-key tables.
   * It is gathered once, from the first recording.
   */
  #roles: JourneyRoles | undefined;
  #jobs: Pick<FoundJobs, "known" | "unwoken"> = { known: [], unwoken: [] };
  #pauses: Pauses = "short";
  /** Whether the test needs database ids that start at 1. The first recording finds out, and later ones reuse that. */
  #fixedIds: boolean | undefined;
  #adopted: RecordedTest | undefined;

  constructor(service: JourneyContext, target: RestorableTarget, name: string, file: JourneyFile, agenda: Agenda) {
    this.agenda = agenda;
    this.name = name;
    this.file = file;
    this.service = service;
    this.target = target;
  }

  /** Reuses an existing recording, such as that of `init --run`, so that the test need not run again. */
  adopt({ start, recorded }: FirstRecording): void {
    this.#start = start;
    this.#adopted = recorded;
  }

  /** Records the test, and prepares a route for each writing request that `isWanted` accepts. */
  async record(isWanted: Choice): Promise<readonly JourneyRoute[]> {
    return this.#routesAmong(await this.#recordRequests(), isWanted);
  }

  /**
   * Records the test for the first time, and runs the baselines. `onRecorded` receives the number of routes that seem
   * to write, and that get more than their repeat. `onBaselines` is called after each batch of baselines, with all
   * routes that are ready so far.
   */
  async begin(
    isWanted: Choice,
    onRecorded: (routes: number) => void,
    onBaselines?: (routes: readonly JourneyRoute[]) => Promise<void>,
  ): Promise<void> {
    const all = await this.#recordRequests();
    await this.onRequests?.(all);
    const writing = all.filter((one) => one.changes.length > 0 && isWanted(one));
    const distinct = firstOfEach(writing, ({ shape }) => shape);
    onRecorded(distinct.filter(({ name }) => this.agenda.listOf(name).depth !== "repeat").length);
    this.#waiting = await this.unbegun(distinct, all);
    this.#roles = await rolesIn(this, withoutJobs(all));
    // Wait for background work from the experiments on table roles, so that it does not end up in the first baseline.
    await this.target.waits.settle(latestWorkMs(this.target, all));
    const survey = new Survey(stretchesOf(this.target, all), (one) => this.#isSelected(one));
    this.#survey = survey;
    this.#recorded = all;
    const names: string[] = [];
    for (const stretch of survey.stretches) {
      await survey.play(stretch, Object.keys(this.file.saved ?? {}).length > 0, (one) =>
        this.#routesAmong(all, isWanted, one),
      );
      this.#sortRoutes(all);
      names.push(...stretch.map(({ name }) => name));
      await onBaselines?.(names.flatMap((name) => this.#routes.get(name) ?? []));
    }
    this.#waiting = [];
    this.compareRepeats();
    const others =
      this.elsewhere.length > 0 ? await this.#writersAmong(all, (one) => this.elsewhere.includes(one.route)) : [];
    this.#ofOthers = await Promise.all(others.map((one) => this.#madeOf(one, all)));
    this.agenda.isSurveyed = true;
    this.agenda.selectMore?.();
    this.#noteLostRoutes(all, isWanted);
  }

  /** Returns placeholder routes for requests that have had no baseline yet. */
  unbegun(some: readonly JourneyRequest[], all: readonly JourneyRequest[]): Promise<readonly JourneyRoute[]> {
    const routeOf = (request: JourneyRequest) =>
      this.#madeOf({ request, setting: new RouteSetting(this, request, request.before), problem: NOT_BEGUN }, all);
    return Promise.all(firstOfEach(some, ({ shape }) => shape).map(routeOf));
  }

  /** Plays the baselines of routes that a worker has given back. `isWanted` accepts all routes of this process. */
  async takeBack(routes: readonly string[], isWanted: Choice): Promise<void> {
    const all = this.#recorded ?? [];
    await this.#routesAmong(all, ({ route }) => routes.includes(route));
    this.#sortRoutes(all);
    this.#noteLostRoutes(all, (one) => isWanted(one) || routes.includes(one.route));
  }

  #noteLostRoutes(all: readonly JourneyRequest[], isWanted: Choice): void {
    // An unselected route (`--since`) counts as lost only if it no longer writes. A failed replay does not count.
    const unselected = all.filter((one) => !this.#isSelected(one) && one.changes.length > 0);
    const playing = [
      ...all.filter((one) => !isWanted(one)),
      ...unselected,
      ...this.begun.map(({ request }) => request),
    ];
    const unreplayed = this.gaps?.unreplayed.filter(({ route }) => unselected.every((one) => one.route !== route));
    const keyed = all.filter(({ key, request, response }) => key && response.status < 300 && request.method !== "GET");
    for (const { route } of keyed)
      if (playing.every((one) => one.route !== route))
        this.omitted.add(`${route} has a key, but wrote nothing that the run watches, so it got no trial`);
    this.lostRoutes = lostRoutesOf(this.file, all, playing, this.service.target, unreplayed);
  }

  get #contract(): Contract | undefined {
    return contractOfJourney(this.service.target, this.file);
  }

  /** The routes that have had their baselines, also those that `--since` has not selected. */
  get played(): readonly JourneyRoute[] {
    return [...this.#routes.values()];
  }

  /** The played routes that are selected, keyed by name, in the order of the recording. */
  get routes(): ReadonlyMap<string, JourneyRoute> {
    return new Map([...this.#routes].filter(([, { request }]) => this.#isSelected(request)));
  }

  /** The routes that get all their trials in any process, in the order of the recording. */
  get ofWholeRun(): readonly JourneyRoute[] {
    const { routes } = this;
    const others = this.#ofOthers.filter(({ run }) => !routes.has(run.name));
    const placeOf = ({ run }: JourneyRoute) => this.#recorded?.findIndex(({ name }) => name === run.name) ?? 0;
    const all = [...routes.values(), ...others];
    return others.length === 0 ? all : all.sort((one, other) => placeOf(one) - placeOf(other));
  }

  /** The played routes, and those that still wait for their baseline. */
  get begun(): readonly JourneyRoute[] {
    return [...this.played, ...this.#waiting.filter(({ run }) => !this.#routes.has(run.name))];
  }

  /** The routes to write to the history. Those that `--since` has not selected get no tick and raise no question. */
  get listed(): readonly JourneyRoute[] {
    return this.begun.filter(({ request }) => this.#isSelected(request));
  }

  #isSelected({ name }: JourneyRequest): boolean {
    const { isSelected, isListed } = this.agenda.listOf(name);
    return isSelected || isListed;
  }

  /** Compares each route's retry behaviour with the snapshot file. Call this before running trials on new routes. */
  compareRepeats(): void {
    const whole = this.played.filter(({ request }) => !this.#survey?.hasOpenLine(request));
    compareWithSnapshot(whole, this.file, this.service.target.updatesSnapshots);
  }

  #sortRoutes(all: readonly JourneyRequest[]): void {
    const sorted = all.flatMap(({ name }) => this.#routes.get(name) ?? []);
    this.#routes.clear();
    for (const route of sorted) this.#routes.set(route.run.name, route);
  }

  /** Makes the next recording wait longer for background work. Returns false if the pauses cannot be made longer. */
  slowDown(): boolean {
    if (this.#pauses !== "short") return false;
    this.#pauses = "long";
    return true;
  }

  /** Makes this a further environment of `first`, as soon as that one has recorded the test. */
  async follow(first: JourneyRun): Promise<Take> {
    const { service, target } = this;
    await until(() => first.#recorded !== undefined || service.signal.aborted, Infinity, LOOK_EVERY_MS);
    service.signal.throwIfAborted();
    this.#pauses = first.#pauses;
    this.#fixedIds = first.#fixedIds;
    this.#roles = first.#roles;
    this.#jobs = first.#jobs;
    target.promptRoutes = first.target.promptRoutes;
    const addRoute = async (writer: Writer, all: readonly JourneyRequest[]): Promise<JourneyRoute> => {
      const route = await this.#madeOf(writer, all);
      route.run.later = laterRepairsOf(route);
      this.#routes.set(route.run.name, route);
      return route;
    };
    const [record, playRoutes] = [this.#recordRequests.bind(this), this.#routesAmong.bind(this)];
    return follow({ service, target, record, playRoutes, addRoute }, first, first.#recorded ?? []);
  }

  async #recordRequests(): Promise<readonly JourneyRequest[]> {
    const { service } = this;
    if (!this.#adopted) service.trialWatch?.tell(`recording ${this.name}`, "recording");
    const recorded = this.#adopted ?? (await this.#recordTest());
    this.#adopted = undefined;
    this.#fixedIds = recorded.end.spread === undefined;
    await service.running.lineHook?.coverage?.end();
    const prefix = Object.keys(service.target.file.journeys ?? {})[0] === this.name ? "" : `${this.name}: `;
    const named = requestsOf(recorded, this.file, this.target, prefix, this.#contract);
    // List the service's timers now, because the experiments below may restart it. Only timers that were set before the
    // first request count as jobs, and a restart sets them all again.
    const ofStart = await timersOf(this, named[0]?.before.atMs ?? 0);
    for (const one of named) this.target.aliases.learn(one);
    this.target.signIns.learn(named);
    if (this.#mayPauseLonger && (await hasStrayWork(this, named))) {
      this.slowDown();
      await service.running.lineHook?.coverage?.enter("start");
      return this.#recordRequests();
    }
    const all = await withPlayedLinks(this, await withRefusalsAndKeys(this, this.file, named));
    const otherStates = (tables: ReadonlySet<string>) => statesForJobs(this, all, tables);
    const jobs = await findTimedJobs(this, this.file, all, { prefix, ofStart, otherStates });
    this.#jobs = jobs;
    this.untestedJobs = jobs.untested;
    for (const one of jobs.obstacles) this.obstacles.add(one);
    for (const one of jobs.omitted) this.omitted.add(one);
    this.#noteGaps(recorded, all);
    for (const { after } of all) this.target.noise.guesses.noteRecorded(after);
    service.trialWatch?.tell(
      `${counted(all.length, "request")} recorded. Baselines show which of them write`,
      "baselines",
    );
    return [...all, ...jobs.runs];
  }

  /** A suite has too many requests for long pauses. */
  get #mayPauseLonger(): boolean {
    return this.#pauses === "short" && this.#recorded === undefined && this.file.suite === undefined;
  }

  async #routesAmong(
    all: readonly JourneyRequest[],
    isWanted: Choice,
    stretch: Stretch = all,
  ): Promise<readonly JourneyRoute[]> {
    const routes: JourneyRoute[] = [];
    const shown = this.#waiting.find(({ request }) => stretch.includes(request));
    if (shown) this.service.trialWatch?.tell(`baselines: ${shown.run.name}`, "baselines");
    const writers = await this.#writersAmong(all, isWanted, stretch);
    this.#roles ??= await rolesIn(this, withoutJobs(all));
    for (const writer of writers) {
      const { request } = writer;
      // Keep the existing route if this request was already analysed while tracing a delayed write,
      // since that saw more of its work.
      if (stretch.includes(request) && this.#routes.get(request.name)?.request === request) continue;
      if (!stretch.includes(request)) this.agenda.listOf(request.name).reopen();
      routes.push(await this.routeOf(writer, all));
    }
    return routes;
  }

  #writersAmong(all: readonly JourneyRequest[], isWanted: Choice, stretch: Stretch = all): Promise<readonly Writer[]> {
    return this.gaps ? this.gaps.cleanWriters(this, all, isWanted, stretch) : findWriters(this, all, isWanted, stretch);
  }

  async #recordTest(): Promise<RecordedTest> {
    if (this.#start !== undefined) await this.target.state.restore(this.#start, { restarts: true });
    this.target.restarts.areUseless = false;
    this.#start ??= await this.target.state.checkpoint();
    try {
      if (this.file.suite === undefined) return await this.#recordCommand();
      const { recordSuite } = await import("../../record/suite/record-suite.ts");
      return await recordSuite(this.service, this.target, this.name, this.#pauses, this.#start);
    } catch (error) {
      if (!(error instanceof TestFailure)) throw error;
      if (error.mayNeedHaste) this.#pauses = "none";
      else if (await this.target.rights.giveBack()) this.#pauses = "short";
      else throw error;
      if (this.#recorded === undefined) await this.service.running.lineHook?.coverage?.enter("start");
      return this.#recordTest();
    }
  }

  #recordCommand(): Promise<RecordedTest> {
    const { name, file, target, service } = this;
    return recordWithSpreadIds(target, {
      name,
      fixedIds: this.#fixedIds ?? file.fixedIds,
      record: () => recordTest(service, target, name, file, this.#pauses),
      onFallback: async (text) => {
        this.#fixedIds = true;
        this.needsFixedIds = true;
        service.trialWatch?.tell(text);
        if (this.#recorded === undefined) await service.running.lineHook?.coverage?.enter("start");
      },
    });
  }

  #noteGaps({ hasUpgrades, suite }: RecordedTest, all: readonly JourneyRequest[]): void {
    this.gaps ??= suite && new SuiteGaps(suite, all);
    if (hasUpgrades) this.omitted.add(`the messages of ${this.name} over WebSockets were not tested`);
    for (const sentence of unreadBodies(all)) this.omitted.add(sentence);
    const contract = this.#contract;
    if (contract !== undefined && all.every(({ request }) => keyAt(request, contract.key) === undefined))
      this.omitted.add(
        `\`contract\` was not checked, because no request of ${this.name} has a key in ${placeInWords(contract.key)}. Let the test send one, or set \`contract.key.placement\``,
      );
    this.missingSnapshot = missingSnapshotOf(this.file, this.service.target);
    if (this.missingSnapshot) this.obstacles.add(this.missingSnapshot);
    const known = [...new Set(all.map(({ route }) => route))];
    const sent = all.flatMap(({ entries }) => entries);
    // An entry in `routes` normally needs a request in the test. `once` does not. Neither does `untested`, if the
    // snapshot file lists the routes that no test sends (`unreached`).
    const needsNoRequest = ["once", ...(this.file.unreached ? ["untested"] : [])];
    for (const [route, answer] of Object.entries(this.file.routes ?? {}))
      if (
        !needsNoRequest.includes(plainAnswerOf(answer) ?? "") &&
        !isJobName(route) &&
        !sent.includes(plainRoute(route))
      )
        this.omitted.add(
          `found \`${route}: ${answer}\`, but the journey ${this.name} did not send that route${suggestion(route, known)}`,
        );
  }

  async #madeOf(writer: Writer, withJobs: readonly JourneyRequest[]): Promise<JourneyRoute> {
    const { request, setting, isRefused = false } = writer;
    const recorded = recordingFor(request, withJobs);
    const all = sequenceOf(request, recorded);
    const facts = await factsOf(writer, all, this.name, this.#roles);
    const run = new RouteRun(setting, facts, this.agenda.findingsOf(request.name));
    return {
      ...setting,
      request,
      run,
      all,
      recorded,
      isRefused,
      jobs: this.#jobs.known,
      jobRuns: withJobs.filter(({ job }) => job),
      unwokenJobs: this.#jobs.unwoken,
      isNamed: this.hasNamedRoutes,
      contract: this.#contract,
      keyChecks: this.agenda.keyChecks,
    };
  }

  async routeOf(writer: Writer, all: readonly JourneyRequest[]): Promise<JourneyRoute> {
    const { request, setting, problem } = writer;
    const route = await this.#madeOf(writer, all);
    setting.plays.isInstallerOrSignIn = isInstallerOrSignIn(request, route.all);
    route.run.later = laterRepairsOf(route);
    const earlier = this.#routes.get(request.name)?.run;
    if (earlier?.facts.repeat && problem !== undefined) return route;
    if (earlier?.facts.repeat) route.run.takeOver(earlier);
    // Rerun the concurrent duplicates, because the self-check needs a trial from the new recording to plant its defects in.
    if (earlier) this.agenda.doneOn(request.name).delete("bursts");
    this.#routes.set(request.name, route);
    if (problem === undefined) await learnRepeat(route).then(() => noteUniqueRow(route));
    if (problem === undefined) askAboutTask(route);
    if (problem === undefined) this.agenda.progress?.addRoute(route);
    if (problem === undefined && setting.learnt.replicas < this.service.running.urls.length)
      route.run.omitted.add(
        "some routes work only on the replica that was recorded, so their duplicates went to one process",
      );
    return route;
  }
}
