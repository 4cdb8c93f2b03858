/** One journey in one environment: its recording, its routes, and their trials. */

import { counted } from "../../../core/counted.ts";
import { suggestion } from "../../../core/nearest-name.ts";
import { until } from "../../../environment/until.ts";
import { type JourneyFile, plainRoute } from "../../../model/target/journeys.ts";
import type { Checkpoint } from "../checkpoints/checkpoint.ts";
import { learnRepeat } from "../checkpoints/own-trials.ts";
import type { RestorableTarget } from "../checkpoints/restorable-target.ts";
import { RestoredRun } from "../checkpoints/restored-run.ts";
import type { TrialTools } from "../related/trial.ts";
import { Agenda } from "./agenda.ts";
import { findWriters, playWriter, type Writer } from "./find-writers.ts";
import { type JourneyRequest, requestsOf } from "./journey-requests.ts";
import { type JourneyRoute, laterThan } from "./journey-route.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { PHASES } from "./phases.ts";
import { type Pauses, type RecordedTest, recordTest, TestFailure } from "./record-test.ts";
import { unreadBodies } from "./request-content.ts";
import { factsOf, type JourneyRoles, rolesIn } from "./route-facts.ts";
import { compareWithSnapshot } from "./saved-repeats.ts";

/** Limit for the recordings of one run. Each further one must have helped a route. */
const RECORDINGS_MAX = 6;
const HEALERS_MAX = 4;

type Choice = (request: JourneyRequest) => boolean;

export class JourneyRun {
  /** By name, in the order of the journey. */
  readonly routes = new Map<string, JourneyRoute>();
  readonly omitted = new Set<string>();
  readonly name: string;
  readonly file: JourneyFile;
  readonly tools: TrialTools;
  readonly target: RestorableTarget;
  readonly obstacles = new Set<string>();
  readonly agenda: Agenda;
  /** The routes of the first recording are known. */
  #isSurveyed = false;
  #start: Checkpoint | undefined;
  /** From the first recording. */
  #roles: JourneyRoles | undefined;
  #pauses: Pauses = "short";

  constructor(tools: TrialTools, target: RestorableTarget, name: string, file: JourneyFile, agenda = new Agenda()) {
    this.agenda = agenda;
    this.name = name;
    this.file = file;
    this.tools = tools;
    this.target = target;
  }

  /** Records the test, and makes the routes that are wanted. */
  async record(isWanted: Choice): Promise<readonly JourneyRoute[]> {
    return this.#routesAmong(await this.#recordRequests(), isWanted);
  }

  /** Learns what each repeat does, and runs no trial. */
  async survey(): Promise<void> {
    await this.withRestarts(await this.record(() => true));
    compareWithSnapshot(this.routes.values(), this.file);
  }

  /** `onRecorded` gets the number of routes that seem to write. */
  async run(isQuick: boolean, isWanted: Choice, onRecorded: (routes: number) => void): Promise<void> {
    const all = await this.#recordRequests();
    onRecorded(new Set(all.flatMap((one) => (one.changes.length > 0 && isWanted(one) ? one.shape : []))).size);
    let routes = await this.#routesAmong(all, isWanted);
    const runPhases = (some: readonly JourneyRoute[]): Promise<void> => {
      compareWithSnapshot(this.routes.values(), this.file, this.tools.stage.target.updatesSnapshots);
      this.#isSurveyed = true;
      return new PhaseRunner(this, some, isQuick).run(PHASES);
    };
    const isReopened = ({ run }: JourneyRoute): boolean =>
      !run.facts.notTested && this.agenda.doneOn(run.name).size < PHASES.length;
    for (let recordings = 1; ; recordings += 1) {
      const doneBefore = this.agenda.doneCount;
      await runPhases(routes);
      await runPhases(await this.withRestarts(routes));
      const open = [...this.routes.values()]
        .filter((one) => isOpen(one) || isReopened(one))
        .map(({ request }) => request.name);
      if (
        open.length === 0 ||
        recordings === RECORDINGS_MAX ||
        (recordings > 1 && this.agenda.doneCount === doneBefore)
      )
        return;
      // A token or a signature may have expired. Or late work has landed in the checkpoint of the next request.
      if (this.#pauses === "short" && open.some((name) => this.agenda.doneOn(name).size === 0)) this.#pauses = "long";
      this.target.isLastResort = true;
      routes = await this.record(({ name }) => open.includes(name)).catch((error: unknown) =>
        error instanceof TestFailure ? [] : Promise.reject(error),
      );
    }
  }

  /** For a further environment. Resolves to the routes that behave here as they do in the first one. */
  async follow(first: JourneyRun, isQuick: boolean): Promise<readonly JourneyRoute[]> {
    const { signal } = this.tools.stage;
    this.#pauses = first.#pauses;
    const all = await this.#recordRequests();
    await until(() => first.#isSurveyed || signal.aborted, Infinity);
    // Only now, so that a slow start of this environment cannot hide a place from the first one.
    this.target.noise = first.target.noise;
    this.#roles = first.#roles;
    const routes = await this.#routesAmong(all, ({ name, shape }) => {
      const { request, run } = first.routes.get(name) ?? {};
      return (
        request?.shape === shape && run !== undefined && !run.facts.notTested && !(isQuick && run.writesOnlyRecords)
      );
    });
    return routes.filter(({ run: { name, facts } }) => {
      const theirs = first.routes.get(name)?.run.facts;
      const isSame = !facts.notTested && facts.repeat?.effect === theirs?.repeat?.effect && !theirs?.notTested;
      // The judge will read these trials with the facts of the first environment.
      return isSame && Object.assign(facts, theirs);
    });
  }

  /** The state of a route that never played clean may be in the memory of the service. One useless restart is enough. */
  async withRestarts(routes: readonly JourneyRoute[]): Promise<readonly JourneyRoute[]> {
    const cured: JourneyRoute[] = [];
    for (const { request, all } of routes.filter((one) => isOpen(one) && one.run.facts.repeat === undefined)) {
      this.tools.stage.trialWatch?.tell(`${request.name} does not play clean, so the service restarts`);
      await this.target.restore(request.before, { restarts: true });
      let { writer } = await playWriter(this.tools, this.target, request, {});
      if (writer.problem !== undefined)
        ({ writer } = await playWriter(this.tools, this.target, request, { restarts: true }));
      if (writer.problem === undefined) cured.push(await this.#routeOf(writer, all));
      else if (cured.length === 0) break;
    }
    return cured;
  }

  async #recordRequests(): Promise<readonly JourneyRequest[]> {
    const { stage } = this.tools;
    stage.trialWatch?.tell(`recording ${this.name}`);
    const recorded = await this.#recordTest();
    const prefix = Object.keys(stage.target.file.journeys ?? {})[0] === this.name ? "" : `${this.name}: `;
    const all = requestsOf(recorded, this.file, this.target, prefix);
    this.#noteGaps(recorded, all);
    stage.trialWatch?.tell(`${counted(all.length, "request")} recorded. Clean plays show which of them write`);
    return all;
  }

  async #routesAmong(all: readonly JourneyRequest[], isWanted: Choice): Promise<readonly JourneyRoute[]> {
    const routes: JourneyRoute[] = [];
    const writers = await findWriters(this.tools, this.target, all, isWanted);
    this.#roles ??= await rolesIn(this.tools, this.target, all);
    for (const writer of writers) routes.push(await this.#routeOf(writer, all));
    return routes;
  }

  async #recordTest(): Promise<RecordedTest> {
    if (this.#start !== undefined) await this.target.restore(this.#start, { restarts: true });
    this.target.isRestartUseless = false;
    this.#start ??= await this.target.checkpoint();
    try {
      return await recordTest(this.tools.stage, this.target, this.name, this.file, this.#pauses);
    } catch (error) {
      if (!(error instanceof TestFailure)) throw error;
      if (error.mayNeedHaste) this.#pauses = "none";
      else if (await this.target.rights.giveBack()) this.#pauses = "short";
      else throw error;
      return this.#recordTest();
    }
  }

  #noteGaps({ hasUpgrades }: RecordedTest, all: readonly JourneyRequest[]): void {
    if (hasUpgrades) this.omitted.add(`the messages of ${this.name} over WebSockets were not tested`);
    for (const sentence of unreadBodies(all)) this.omitted.add(sentence);
    const { snapshot, saved } = this.file;
    if (snapshot && !saved && !this.tools.stage.target.updatesSnapshots)
      this.obstacles.add(`the snapshot ${snapshot} is missing: restore it, or write it with --update-routes`);
    const known = [...new Set(all.map(({ route }) => route))];
    for (const [route, answer] of Object.entries(this.file.routes ?? {})) {
      if ([...known, ...all.map((one) => one.formerRoute)].map(plainRoute).includes(plainRoute(route))) continue;
      const text = `found \`${route}: ${answer}\`, but the journey ${this.name} did not send that route${suggestion(route, known)}`;
      (answer === "once" ? this.obstacles : this.omitted).add(text);
    }
  }

  async #routeOf(writer: Writer, all: readonly JourneyRequest[]): Promise<JourneyRoute> {
    const { request, plays, problem } = writer;
    const facts = await factsOf(writer, all, this.name, this.#roles);
    const run = new RestoredRun(plays, facts, this.agenda.findingsOf(request.name));
    const route = { request, run, all };
    run.later = laterThan(route)
      .filter((one) => one.isScheduled || one.onceBy === "event")
      .slice(0, HEALERS_MAX);
    const earlier = this.routes.get(request.name)?.run;
    if (earlier?.facts.repeat && problem !== undefined) return route;
    if (earlier?.facts.repeat) run.takeOver(earlier);
    // Planted defects need a trial on this recording.
    if (earlier) this.agenda.doneOn(request.name).delete("bursts");
    this.routes.set(request.name, route);
    if (problem === undefined) await learnRepeat(run);
    if (problem === undefined && plays.replicas < this.tools.stage.running.urls.length)
      run.omitted.add(
        "some routes work only on the replica that was recorded, so their duplicates went to one process",
      );
    return route;
  }
}

function isOpen({ run: { facts } }: JourneyRoute): boolean {
  return facts.notTested !== undefined && facts.answer !== "untested";
}
