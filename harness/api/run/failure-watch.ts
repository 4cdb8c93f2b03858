/**
 * Judges each scenario as soon as it finishes, to announce certain failures early. With `--bail`, the first failure
 * ends the run. The final verdict still comes only from the complete history.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { failedTrialOf } from "../../journeys/advice/failed-trial.ts";
import { tablesWrittenBy } from "../../journeys/advice/reported-trials.ts";
import { judgeTrials, violationsIn } from "../../journeys/judge/judge-trials.ts";
import { weight } from "../../model/judging/check.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { Event, StageName } from "../../model/run/event.ts";
import { extended } from "../../model/run/extended.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { RelatedGroup } from "../../model/run/related.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { excerpt, type Micros } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { withFootprints } from "../../operations/judge/footprints/footprints.ts";
import { ledgerOf } from "../../operations/judge/ledger/ledger.ts";
import { readInterim } from "../../operations/run/interim-reading.ts";
import type { Stage, TrialWatch } from "../../operations/run/stage.ts";
import { isCertainlyNew } from "../../report/known.ts";
import type { RouteViolation } from "../../report/known-defects.ts";
import type { KnownFile } from "../../report/known-file.ts";
import { withRenames } from "../../report/known-renames.ts";
import { isNewOnRoute } from "../../report/known-routes.ts";
import { entriesOf, unknownIn } from "../../report/known-trials.ts";
import { followsFromRace } from "../../report/same-race.ts";
import { BaseTime } from "./base-time.ts";
import { type CertainFrom, certainFrom } from "./certain-violations.ts";
import { RecordSoFar } from "./record-so-far.ts";
import type { RunWatch } from "./run-watch.ts";
import { SCRIPT_SHARE } from "./script-limits.ts";

/**
 * Reading and judging take at most this share of the run's time. Beyond it, a finished scenario waits for the next
 * check.
 */
const TIME_SHARE = { usual: 0.03, bail: 0.2 };
/** The most failures to announce early. One defect fails many scenarios, and the report lists them all. */
const LINES_MAX = 5;
/** With `--bail`, the next scenario waits this long at most for a violation to become certain. */
const WAIT_MS_MAX = 5_000;
/** The time that a run with `--budget` keeps for trying the script of a failed route. */
const SCRIPT_MS = 6_000;

export interface WatchChoices {
  readonly bail: boolean;
  readonly failOnLimits: boolean;
  readonly known: readonly KnownFile[] | undefined;
  readonly triesScripts?: boolean;
  /** Set with `--against`. Any failure may then be old, so each failed trial must be compared with the merge base. */
  readonly hasBase?: boolean;
}

interface Suspect {
  readonly invariant: string;
  readonly violation: Violation;
  readonly from: CertainFrom;
}

export class FailureWatch implements RunWatch {
  readonly #choices: WatchChoices;
  readonly #progress: Pick<Progress, "failure">;
  readonly #record = new RecordSoFar();
  readonly #baseTime = new BaseTime();
  readonly #bail = new AbortController();
  readonly #stages = new Map<string, StageName>();
  /** Finished scenarios that have not been judged, or whose violations are not certain yet. */
  readonly #undecided = new Set<string>();
  readonly #failed = new Set<string>();
  /** The routes with a new failure that a script may show. */
  readonly #scripted = new Set<string>();
  /** The failures of journeys so far, by their routes and trials. */
  readonly #onRoutes = new Map<string, RouteViolation>();
  /** The last check of each environment. Its parallel scenarios queue their checks behind it. */
  readonly #looks = new Map<StageName, Promise<unknown>>();
  #spentMs = 0;
  #isOver = false;

  constructor(choices: WatchChoices, progress: Progress) {
    this.#choices = choices;
    this.#progress = choices.hasBase ? {} : progress;
  }

  get bail(): AbortSignal | undefined {
    return this.#choices.bail ? this.#bail.signal : undefined;
  }

  get baseMs(): number {
    return this.#choices.hasBase ? this.#baseTime.neededMs(this.#failed) : 0;
  }

  get possibleBaseMs(): number {
    return this.#choices.hasBase && this.#failed.size === 0 ? this.#baseTime.leastMs : 0;
  }

  beginPhase(title: string): void {
    this.#baseTime.beginPhase(title);
  }

  reservedMs(budgetMs: number): number {
    if (this.#choices.hasBase) return this.baseMs;
    return this.#choices.triesScripts ? Math.min(SCRIPT_MS * this.#scripted.size, SCRIPT_SHARE * budgetMs) : 0;
  }

  readonly onEvent = (event: Event): void => {
    this.#baseTime.onEvent(event);
    if (this.#isOver) return;
    this.#record.add(event);
    if (event.type !== "scenario") return;
    if (event.state === "started") this.#stages.set(event.id, event.stage ?? "calm");
    if (event.state === "finished" && !this.#failed.has(event.id)) this.#undecided.add(event.id);
    else this.#undecided.delete(event.id);
  };

  async after(stage: Stage): Promise<void> {
    try {
      const waitMs = ((await this.#lookInTurn(stage)) - stage.now()) / 1000;
      if (!this.#choices.bail || waitMs > WAIT_MS_MAX) return;
      // Adds 2 ms, because a timer may fire a millisecond early.
      await sleep(Math.max(0, waitMs) + 2, undefined, { signal: stage.signal });
      await this.#lookInTurn(stage);
    } catch (error) {
      if (stage.signal.aborted) return;
      this.#isOver = true;
      warn(`failures are named only at the end of this run: ${redacted(messageOf(error), stage.secrets)}`);
    }
  }

  groupsOf(stage: Stage, id: string): Pick<TrialWatch, "harmIn" | "fail"> {
    return {
      harmIn: (group) => {
        const verdict = this.#judgeGroup(id, group);
        if (verdict?.checks.every((one) => one.verdict.result !== "fail")) return "none";
        return verdict && this.#suspectsIn(verdict, stage, stage.now()).some(isTwice) ? "twice" : "other";
      },
      fail: (group) => {
        const verdict = this.#failed.has(id) ? undefined : this.#judgeGroup(id, group);
        const suspects = verdict ? this.#suspectsIn(verdict, stage, stage.now()) : [];
        const worst = suspects.find(isTwice);
        if (worst !== undefined) this.#tell(id, worst, stage);
      },
    };
  }

  routesOf(id: string): ReturnType<RunWatch["routesOf"]> {
    return {
      isUnknown: (route, trial, wrong) => {
        const { known = [], hasBase } = this.#choices;
        const mayDecide = hasBase || (entriesOf(route, known).some(({ trials }) => trials) && !this.#failed.has(route));
        return mayDecide && unknownIn({ ...trial, route, wrong: [...wrong] }, known).length > 0;
      },
      hasNewFailure: (route) => this.#failed.has(route),
      fail: (group, tookMs) => {
        this.#baseTime.addFailedTrial(tookMs);
        this.#failRoute(id, group);
      },
    };
  }

  /** Announces each failed route once. A confirmation run has reproduced the failure, so it is certain. */
  #failRoute(id: string, group: RouteGroup): void {
    const { known = [], bail } = this.#choices;
    const run = this.#record.history();
    for (const scenario of this.#isOver ? [] : run.scenarios.filter((one) => one.scenario.id === id)) {
      const check = judgeTrials(extended(scenario, { related: [group] }), run);
      for (const violation of weight(check) === "fail" ? violationsIn(check) : []) {
        const { route } = failedTrialOf(check.history, violation);
        if (route.disturbance !== "fault" && this.#failed.has(route.name)) this.#scripted.add(route.name);
        if (this.#failed.has(route.name)) continue;
        const found = { invariant: check.invariant.id, scenario: id, route, harm: violation.harm };
        this.#onRoutes.set(JSON.stringify([route.name, route.trial]), found);
        const others = [...this.#onRoutes.values()];
        const isTold = others.some(
          (one) => one.route && this.#failed.has(one.route.name) && followsFromRace(route, one.route),
        );
        const today = {
          route: route.name,
          writes: tablesWrittenBy(group),
          failed: route.identity ? [route.identity] : [],
        };
        if (isTold || !isNewOnRoute(found, withRenames(known, [today]).files, others)) continue;
        this.#failed.add(route.name);
        if (route.disturbance !== "fault") this.#scripted.add(route.name);
        // Later trials may change the headline of the route, so name only the route.
        this.#progress.failure?.(route.name);
        if (bail) this.#bail.abort();
      }
    }
  }

  #judgeGroup(id: string, group: RelatedGroup): ScenarioVerdict | undefined {
    if (this.#isOver) return undefined;
    const run = this.#record.history();
    const scenarios = run.scenarios.flatMap((one) =>
      one.scenario.id === id ? extended(one, { related: [group] }) : [],
    );
    return this.#record.judged(run, withFootprints({ ...run, scenarios }).scenarios)[0];
  }

  #lookInTurn(stage: Stage): Promise<Micros> {
    const look = Promise.resolve(this.#looks.get(stage.name)).then(() => this.#look(stage));
    this.#looks.set(
      stage.name,
      look.catch(() => undefined),
    );
    return look;
  }

  /**
   * Reads the effects, and judges the undecided scenarios. Resolves to the time at which the next violation becomes
   * certain, or to Infinity.
   */
  async #look(stage: Stage): Promise<Micros> {
    const ids = [...this.#undecided].filter((id) => this.#stages.get(id) === stage.name);
    const hasTime = this.#spentMs <= TIME_SHARE[this.#choices.bail ? "bail" : "usual"] * performance.now();
    if (this.#isOver || ids.length === 0 || !hasTime || stage.signal.aborted) return Infinity;
    const from = stage.now();
    try {
      const reading = await readInterim(stage);
      if (reading === null || stage.signal.aborted) return Infinity;
      for (const event of reading) this.#record.add(event);
      return this.#judge(ids, stage, from);
    } finally {
      this.#spentMs += (stage.now() - from) / 1000;
    }
  }

  /** `readAt` is the time at which reading the effects began. */
  #judge(ids: readonly string[], stage: Stage, readAt: Micros): Micros {
    const run = this.#record.history();
    const isDue = ({ scenario: { id } }: History): boolean => ids.includes(id) && this.#undecided.has(id);
    const inTables = this.#record.judged(run, withTables(run, stage.name, readAt).filter(isDue).filter(hasTwice));
    let nextAt = Infinity;
    for (const verdict of this.#record.judged(run, run.scenarios.filter(isDue))) {
      const { id } = verdict.history.scenario;
      const ofTables = inTables.filter(({ history }) => history.scenario.id === id);
      const suspects = [
        ...ofTables.flatMap((one) => this.#suspectsIn(one, stage, readAt)).filter(isTwice),
        ...this.#suspectsIn(verdict, stage, readAt),
      ];
      const times = suspects.flatMap(({ from }) => (typeof from === "number" ? from : []));
      const certain = suspects.filter(({ from }) => typeof from === "number" && from <= readAt);
      const worst = certain.find(({ violation }) => violation.harm !== undefined) ?? certain[0];
      if (worst !== undefined) this.#tell(id, worst, stage);
      else nextAt = times.reduce((first, at) => Math.min(first, at), nextAt);
      if (worst !== undefined || suspects.every(({ from }) => from === "never")) this.#undecided.delete(id);
    }
    return nextAt;
  }

  /** The first violation of each kind that would fail the run. */
  #suspectsIn({ history, checks }: ScenarioVerdict, stage: Stage, readAt: Micros): readonly Suspect[] {
    const { known, failOnLimits } = this.#choices;
    const failing = checks.flatMap((check) => {
      const { invariant, verdict, limited } = check;
      const counts = (violation: Violation): boolean =>
        weight({ ...check, verdict: { result: "fail", checked: 1, violations: [violation] } }) === "fail";
      const isNew =
        known === undefined || isCertainlyNew({ invariant: invariant.id, scenario: history.scenario.id }, known);
      const violations = [
        ...(verdict.result === "fail" && isNew ? verdict.violations.filter(counts) : []),
        ...(failOnLimits ? limited.map(({ violation }) => violation) : []),
      ];
      const kinds = new Set(violations.map(({ kind }) => kind));
      return violations
        .filter(({ kind }) => kinds.delete(kind))
        .map((violation) => ({ invariant: invariant.id, violation }));
    });
    if (failing.length === 0) return [];
    const circumstances = {
      hasLateEffects: stage.groundTruth.isLate,
      isRetrying: history.operations.some((one) => one.lastAt > readAt || stage.background.has(one.operation)),
    };
    return failing.map((one) => ({ ...one, from: certainFrom(history, one.violation, circumstances) }));
  }

  #tell(id: string, { invariant, violation }: Suspect, { secrets }: Stage): void {
    if (this.#isOver) return;
    this.#failed.add(id);
    this.#progress.failure?.(`scenario ${id} violated ${invariant}: ${excerpt(redacted(violation.message, secrets))}`);
    this.#isOver = this.#choices.bail || this.#failed.size >= LINES_MAX;
    if (this.#choices.bail) this.#bail.abort();
  }
}

function isTwice({ violation }: Suspect): boolean {
  return violation.harm === "twice";
}

/**
 * Learns the expected writes from the scenarios that finished before the reading. With so few operations, they can
 * prove only a duplicate effect.
 */
function withTables(run: RunHistory, stage: StageName, readAt: Micros): readonly History[] {
  if (!run.tables?.has(stage)) return [];
  const scenarios = run.scenarios.filter(
    ({ scenario }) => scenario.stage === stage && (scenario.finishedAt ?? Infinity) <= readAt,
  );
  return withFootprints({ ...run, scenarios }).scenarios;
}

function hasTwice(history: History): boolean {
  return ledgerOf(history).some(({ harms }) => harms.includes("twice"));
}
