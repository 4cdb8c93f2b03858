/** One journey in one environment: its recording, its routes, and their trials. */

import { counted } from "../../core/counted.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { routeLine, siteOf } from "../../model/run/outbound.ts";
import type { RestoredGroup } from "../../model/run/related.ts";
import { baseNameOf, isPattern } from "../../model/run/writes.ts";
import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";
import { redacted } from "../../model/target/secrets.ts";
import { unreachedRoutes } from "../../model/target/untested.ts";
import { type Checkpoint, tablesIn } from "../checkpoints/checkpoint.ts";
import { type Extent, learnRepeat } from "../checkpoints/own-trials.ts";
import type { RestorableTarget } from "../checkpoints/restorable-target.ts";
import { ControlLost, RestoredRun } from "../checkpoints/restored-run.ts";
import type { TrialTools } from "../related/trial.ts";
import { findWriters, playWriter, type Writer } from "./find-writers.ts";
import { type JourneyRequest, requestsOf } from "./journey-requests.ts";
import { type JourneyRoute, laterThan, type Phase } from "./journey-route.ts";
import { KILLS, PHASES } from "./phases.ts";
import { type Pauses, type RecordedTest, recordTest, TestFailure } from "./record-test.ts";
import { compareWithSnapshot } from "./saved-repeats.ts";

/** Limit for the recordings of one run. Each further one must have helped a route. */
const RECORDINGS_MAX = 6;
const HEALERS_MAX = 4;
const UNFINISHED = "the run ended before its last trial";

export class JourneyRun {
  /** By name, in the order of the journey. */
  readonly routes = new Map<string, JourneyRoute>();
  readonly omitted = new Set<string>();
  readonly name: string;
  readonly #file: JourneyFile;
  readonly #tools: TrialTools;
  readonly #target: RestorableTarget;
  readonly #obstacles = new Set<string>();
  /** By route: the phases that have run. */
  readonly #done = new Map<string, Set<string>>();
  #start: Checkpoint | undefined;
  #pauses: Pauses = "short";

  constructor(tools: TrialTools, target: RestorableTarget, name: string, file: JourneyFile) {
    this.name = name;
    this.#file = file;
    this.#tools = tools;
    this.#target = target;
  }

  /** Records the test, and makes the routes that are wanted. */
  async record(isWanted: (request: JourneyRequest) => boolean): Promise<readonly JourneyRoute[]> {
    const { stage } = this.#tools;
    stage.trialWatch?.tell(`recording ${this.name}`);
    const recorded = await this.#recordTest();
    const prefix = Object.keys(stage.target.file.journeys ?? {})[0] === this.name ? "" : `${this.name}: `;
    const all = requestsOf(recorded, this.#file, this.#target, prefix);
    this.#noteGaps(recorded, all);
    stage.trialWatch?.tell(`${counted(all.length, "request")} recorded. Clean plays show which of them write`);
    const routes: JourneyRoute[] = [];
    for (const writer of await findWriters(this.#tools, this.#target, all, isWanted))
      routes.push(await this.#routeOf(writer, all));
    return routes;
  }

  /** Learns what each repeat does, and runs no trial. */
  async survey(): Promise<void> {
    await this.withRestarts(await this.record(() => true));
    compareWithSnapshot(this.routes.values(), this.#file);
  }

  async run(extent: Extent, isWanted: (request: JourneyRequest) => boolean): Promise<void> {
    let routes = await this.record(isWanted);
    for (let recordings = 1; ; recordings += 1) {
      const doneBefore = this.#doneCount;
      await this.#runPhases(routes, extent);
      await this.#runPhases(await this.withRestarts(routes), extent);
      await this.#runKills(extent);
      const open = [...this.routes.values()].filter(isOpen).map(({ request }) => request.name);
      if (open.length === 0 || recordings === RECORDINGS_MAX || (recordings > 1 && this.#doneCount === doneBefore))
        return;
      // A token or a signature may have expired. Or late work has landed in the checkpoint of the next request.
      if (this.#pauses === "short" && open.some((name) => !this.#done.has(name))) this.#pauses = "long";
      routes = await this.record(({ name }) => open.includes(name)).catch((error: unknown) =>
        error instanceof TestFailure ? [] : Promise.reject(error),
      );
    }
  }

  /** The state of a route that never played clean may be in the memory of the service. One useless restart is enough. */
  async withRestarts(routes: readonly JourneyRoute[]): Promise<readonly JourneyRoute[]> {
    const cured: JourneyRoute[] = [];
    for (const { request, all } of routes.filter((one) => isOpen(one) && one.run.facts.repeat === undefined)) {
      this.#tools.stage.trialWatch?.tell(`${request.name} does not play clean, so the service restarts`);
      await this.#target.restore(request.before, { restarts: true });
      let { writer } = await playWriter(this.#tools, this.#target, request, {});
      if (writer.problem !== undefined)
        ({ writer } = await playWriter(this.#tools, this.#target, request, { restarts: true }));
      if (writer.problem === undefined) cured.push(await this.#routeOf(writer, all));
      else if (cured.length === 0) break;
    }
    return cured;
  }

  /** `isWhole`: the route was meant to get all phases. */
  recordOf({ run, all }: JourneyRoute, isWhole = true): RestoredGroup {
    const { secrets, running } = this.#tools.stage;
    const group = run.record();
    const notTested =
      group.restored.notTested ?? (isWhole && !this.#done.get(run.name)?.has("kills") ? UNFINISHED : undefined);
    const tables = [...tablesIn(all.at(-1)?.after ?? this.#target.first)].flatMap(([name, one]) =>
      one.dependency ? [] : name,
    );
    const undeclared = (running.dependencies?.log.calls ?? [])
      .filter(({ result }) => result === "undeclared")
      .map((call) => `the stand-in refused ${siteOf(call)}: add \`${routeLine(call)}\``);
    const { routesInCode } = this.#tools.stage.target;
    const [first] = this.routes.keys();
    const unreached =
      run.name === first &&
      routesInCode &&
      unreachedRoutes(
        routesInCode,
        all.map(({ request }) => `${request.method} ${request.path}`),
      );
    return {
      ...group,
      restored: {
        ...group.restored,
        ...(unreached && { unreached }),
        ...(notTested !== undefined && { notTested: redacted(notTested, secrets) }),
      },
      tables,
      omitted: [...group.omitted, ...this.omitted],
      obstacles: [...new Set([...this.#obstacles, ...this.#target.unrestored, ...undeclared])].map((one) =>
        redacted(one, secrets),
      ),
    };
  }

  get #doneCount(): number {
    return [...this.#done.values()].reduce((sum, { size }) => sum + size, 0);
  }

  async #recordTest(): Promise<RecordedTest> {
    if (this.#start !== undefined) await this.#target.restore(this.#start, { restarts: true });
    this.#start ??= await this.#target.checkpoint();
    try {
      return await recordTest(this.#tools.stage, this.#target, this.name, this.#file, this.#pauses);
    } catch (error) {
      if (!(error instanceof TestFailure && error.mayNeedHaste)) throw error;
      this.#pauses = "none";
      return this.#recordTest();
    }
  }

  #noteGaps({ hasUpgrades }: RecordedTest, all: readonly JourneyRequest[]): void {
    if (hasUpgrades) this.omitted.add(`the messages of ${this.name} over WebSockets were not tested`);
    const { snapshot, saved } = this.#file;
    if (snapshot && !saved && !this.#tools.stage.target.updatesSnapshots)
      this.#obstacles.add(`the snapshot ${snapshot} is missing: restore it, or write it with --update-routes`);
    const known = [...new Set(all.map(({ route }) => route))];
    for (const [route, answer] of Object.entries(this.#file.routes ?? {})) {
      if (known.map(plainRoute).includes(plainRoute(route))) continue;
      const text = `found \`${route}: ${answer}\`, but the journey ${this.name} did not send that route${suggestion(route, known)}`;
      (answer === "once" ? this.#obstacles : this.omitted).add(text);
    }
  }

  async #routeOf({ request, plays, problem }: Writer, all: readonly JourneyRequest[]): Promise<JourneyRoute> {
    const { route: name, answer, isScheduled, changes } = request;
    const { dependencies = {} } = this.#tools.stage.target.file;
    const { readTables } = this.#target.gate;
    const faultMay = [...tablesIn(all.at(-1)?.after ?? request.after)].flatMap(([place, { dependency = "" }]) => {
      const { atMostOnce, preset, ignoresKeys } = dependencies[dependency] ?? {};
      return atMostOnce === undefined && preset !== "smtp" && !ignoresKeys
        ? []
        : [[place, atMostOnce ? "lose" : "repeat"] as const];
    });
    const isUnread = (place: string) => readTables.size > 0 && !isPattern(place) && !readTables.has(baseNameOf(place));
    const run = new RestoredRun(plays, {
      journey: this.name,
      route: name,
      ...(answer && { answer }),
      ...(isScheduled && { isScheduled }),
      ...(isPage(request) && { isPage: true }),
      ...(problem !== undefined && { notTested: problem }),
      unread: [...new Set(changes.flatMap(({ place, kind }) => (kind === "insert" && isUnread(place) ? place : [])))],
      faultMay: Object.fromEntries(faultMay),
    });
    const route = { request, run, all };
    run.later = laterThan(route)
      .filter((one) => one.isScheduled || one.onceBy === "event")
      .slice(0, HEALERS_MAX);
    const earlier = this.routes.get(request.name)?.run;
    if (earlier?.facts.repeat && problem !== undefined) return route;
    if (earlier?.facts.repeat) run.takeOver(earlier);
    // Planted defects need a trial on this recording.
    for (const title of ["bursts", "last clean play"]) this.#done.get(request.name)?.delete(title);
    this.routes.set(request.name, route);
    if (problem === undefined) await learnRepeat(run);
    if (problem === undefined && plays.replicas < this.#tools.stage.running.urls.length)
      run.omitted.add(
        "some routes work only on the replica that was recorded, so their duplicates went to one process",
      );
    return route;
  }

  async #runPhases(routes: readonly JourneyRoute[], extent: Extent): Promise<void> {
    compareWithSnapshot(this.routes.values(), this.#file, this.#tools.stage.target.updatesSnapshots);
    for (const [title, phase] of Object.entries(PHASES))
      for (const route of routes) await this.#runPhase(title, phase, route, extent);
  }

  async #runKills(extent: Extent): Promise<void> {
    // A token that has expired by now must not look like a session that a kill has ended.
    for (const route of this.routes.values())
      await this.#runPhase("last clean play", async ({ run }) => void (await run.plays.control()), route, extent);
    let isLost = false;
    for (const route of this.routes.values()) {
      const { run } = route;
      if (run.facts.notTested !== undefined || this.#done.get(run.name)?.has("kills")) continue;
      await this.#runPhase("kills", isLost ? async () => undefined : KILLS, route, extent);
      if (run.facts.notTested === undefined) continue;
      isLost = true;
      delete run.facts.notTested;
      this.#done.get(run.name)?.add("kills");
      this.omitted.add(
        `kills were not tested from ${run.name} on: after a restart, the service no longer accepts the recorded request`,
      );
    }
  }

  async #runPhase(title: string, phase: Phase, route: JourneyRoute, extent: Extent): Promise<void> {
    const { run } = route;
    const done = this.#done.get(run.name) ?? new Set();
    if (run.facts.notTested !== undefined || done.has(title)) return;
    this.#tools.stage.trialWatch?.tell(`${title}: ${run.name}`);
    const { length } = run.trials;
    const { trialPlans } = this.#tools.stage.state;
    const playsBefore = trialPlans.size;
    try {
      // After a plain repeat has failed, every other trial would show the same.
      if (!run.hasFailed("repeat"))
        await phase(
          route,
          extent,
          [...this.routes.values()].filter(({ all }) => all === route.all),
        );
      // With an expired token, a phase would find nothing to try.
      if (trialPlans.size > playsBefore) await run.control();
      this.#done.set(run.name, done.add(title));
    } catch (error) {
      if (!(error instanceof ControlLost)) throw error;
      // Each second play has had a control of its own.
      run.trials = run.trials.filter(({ end }, at) => at < length || end.isSecondPlay);
      run.facts.notTested = `during the ${title}, ${error.message}`;
    }
  }
}

function isPage({ request, response }: JourneyRequest): boolean {
  return request.method === "GET" && response.status === 200 && /html/.test(response.headers["content-type"] ?? "");
}

function isOpen({ run: { facts } }: JourneyRoute): boolean {
  return facts.notTested !== undefined && facts.answer !== "untested";
}
