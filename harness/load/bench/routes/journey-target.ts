/**
 * A started target and the routes that a bench measures on it. As in a load, the database totals judge all routes
 * together.
 */

import { Failure } from "../../../core/fail.ts";
import { shellWord } from "../../../core/shell-word.ts";
import type { Target } from "../../../model/target/target.ts";
import { endedProcessOf } from "../../../service/running-target.ts";
import { Books } from "../../journeys/books.ts";
import { chooseSteps, stepsLike } from "../../journeys/chosen-steps.ts";
import type { Journey, JourneyStep } from "../../journeys/journey.ts";
import { type ReadyJourneys, readyJourneys } from "../../journeys/ready-journeys.ts";
import { isSame, type Sums } from "../../journeys/sums.ts";
import { verdictOf } from "../../journeys/verdict.ts";
import { gapOf } from "../../judging/findings.ts";
import type { Sender } from "../../sender/sender.ts";
import { directTransport, numbered } from "../../traffic/transport.ts";
import type { BenchOptions } from "../bench-options.ts";
import { commitCaveats } from "../caveats/cheap-commits.ts";
import { developmentCaveats } from "../caveats/development-server.ts";
import type { MeasuredTarget } from "../finished-report.ts";
import { keyStorageOf } from "../price/key-storage.ts";
import { checkDurable } from "../target-bench.ts";
import { surveyRoutes } from "./route-survey.ts";
import { RouteTraffic } from "./route-traffic.ts";
import { WaitingUsers } from "./waiting-users.ts";

const LATE_WORK_MS = 60_000;

type Judged = Pick<MeasuredTarget["judged"], "verdict" | "reasons" | "violations" | "booksNote">;

export class JourneyTarget implements AsyncDisposable {
  readonly routes: RouteTraffic[] = [];
  /** The routes of the base that have a key, but do not work for a new user, with the reason. */
  readonly unplayable = new Map<string, string>();
  readonly #ready: ReadyJourneys;
  readonly #runCommand: string;
  readonly #books = new Books();
  readonly #users: WaitingUsers[] = [];
  #caveats: readonly string[] = [];
  #before: Sums = new Map();
  #judged: Judged = { verdict: "inconclusive", reasons: [], violations: [], booksNote: null };

  /** `route`: the text of `--route`. */
  static async open(target: Target, route: string | undefined, sender: Sender, options: BenchOptions) {
    const choose = (journeys: readonly Journey[]) => chooseSteps(journeys, route);
    return JourneyTarget.#open(target, choose, options, (opened, chosen) =>
      opened.#prepare(playableOf(chosen, opened.#ready), sender, options),
    );
  }

  /** Opens the merge base with those routes of the branch that have a key there too. */
  static async openBase(target: Target, branch: JourneyTarget, sender: Sender, options: BenchOptions) {
    const ofBranch = branch.routes.map(({ survey }) => survey.step);
    const choose = (journeys: readonly Journey[]) => stepsLike(journeys, ofBranch);
    return JourneyTarget.#open(target, choose, options, (opened, chosen) => {
      const { journeys, gaps, notes } = opened.#ready;
      const playable = chosen.filter((step) => journeys.some(({ steps }) => steps.includes(step)));
      for (const { route } of chosen.filter((step) => !playable.includes(step)))
        opened.unplayable.set(route, [...gaps, ...notes][0] ?? "it does not work for a new user");
      const isNew = (step: JourneyStep): boolean =>
        opened.#ignoresKey(step) && !ofBranch.some((one) => one.route === step.route && branch.#ignoresKey(one));
      return opened.#prepare(
        playable.filter((step) => !isNew(step)),
        sender,
        options,
      );
    });
  }

  static async #open(
    target: Target,
    choose: (journeys: readonly Journey[]) => readonly JourneyStep[],
    options: BenchOptions,
    prepare: (opened: JourneyTarget, chosen: readonly JourneyStep[]) => Promise<void>,
  ): Promise<JourneyTarget> {
    const chosen: JourneyStep[] = [];
    const ready = await readyJourneys(target, {
      ...options,
      usesLinks: false,
      onRecorded: (journeys) => void chosen.push(...choose(journeys)),
    });
    const opened = new JourneyTarget(ready, options.runCommand(target));
    try {
      await prepare(opened, chosen);
      return opened;
    } catch (error) {
      await ready[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(ready: ReadyJourneys, runCommand: string) {
    this.#ready = ready;
    this.#runCommand = runCommand;
  }

  /** Describes the target's process that has exited. Null if all are still running. */
  get loss(): string | null {
    return endedProcessOf(this.#ready.stage.running);
  }

  async finishUsers(): Promise<void> {
    for (const users of this.#users) await users.finish();
  }

  /** Checks the database totals after the load. `gaps` has further reasons that make the verdict inconclusive. */
  async judge(gaps: readonly string[], signal: AbortSignal): Promise<void> {
    const [ready, books, before] = [this.#ready, this.#books, this.#before];
    for (const users of this.#users) users.abandon();
    const cut = signal.aborted ? "the bench was interrupted" : this.loss;
    const { findings } =
      cut === null
        ? await verdictOf(ready, { books, before, hasFaults: false, leftMs: () => LATE_WORK_MS })
        : { findings: gapOf(cut) };
    const reasons = [...ready.gaps, ...gaps, ...findings.gaps];
    const violations = findings.violations.map(({ invariant, statement, count, message, expected, actual }) => ({
      invariant,
      statement,
      count,
      message,
      expected,
      actual,
    }));
    const verdict = violations.length > 0 ? "fail" : reasons.length > 0 ? "inconclusive" : "pass";
    const booksNote = ready.stage.state.rules ? "a bench of a route does not read `rules`" : null;
    this.#judged = { verdict, reasons, violations, booksNote };
  }

  /** Collects one route's measurements and verdict for the report. Call this after `judge`. */
  async measuredAt({ operation, measurements, survey, attempts }: RouteTraffic): Promise<MeasuredTarget> {
    const { priced, exactCosts, step } = survey;
    const places = "places" in priced ? priced.places : [];
    const storage =
      this.loss === null
        ? await keyStorageOf(this.#ready.stage, places, step.response.body.bytes, this.#ready.keyRecords)
        : { reason: `storage was not measured: ${this.loss}` };
    const check = this.#runCommand + (this.routes.length > 1 ? "" : ` --route ${shellWord(operation.name)}`);
    const judged = { ...this.#judged, attempts, history: "", check };
    const found = { operation, measurements, exactCosts, priced, storage, cleanup: null, judged };
    return { ...found, caveats: this.#caveats, ignoresKey: this.#ignoresKey(step) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#ready[Symbol.asyncDispose]();
  }

  /** Whether a repeat adds all effects of the first request again. */
  #ignoresKey({ unit, repeat }: JourneyStep): boolean {
    const counted = [...unit].filter(([site]) => this.#ready.roles.counts(site));
    return counted.length > 0 && counted.every(([site, amount]) => isSame(repeat?.adds.get(site), amount));
  }

  async #prepare(steps: readonly JourneyStep[], sender: Sender, options: BenchOptions): Promise<void> {
    const [ready, books] = [this.#ready, this.#books];
    await checkDurable(ready.stage);
    const server = steps[0]?.response.headers["server"];
    this.#caveats = [
      ...developmentCaveats(ready.stage.target.file.start, server),
      ...(await commitCaveats(ready.stage)),
    ];
    const surveys = await surveyRoutes(ready, steps, options);
    const transport = directTransport(sender, numbered(ready.stage.running.urls));
    for (const journey of ready.journeys) {
      const users = new WaitingUsers(journey, { ready, transport: ready.transport, books, signal: options.signal });
      this.#users.push(users);
      for (const survey of surveys.filter(({ step }) => journey.steps.includes(step)))
        this.routes.push(new RouteTraffic(survey, { ready, users, books, transport }, options));
    }
    this.#before = await ready.plays.settled();
  }
}

/** The chosen steps that work for a new user. The others are reported as gaps, which make the bench inconclusive. */
function playableOf(chosen: readonly JourneyStep[], { journeys, gaps, notes }: ReadyJourneys): readonly JourneyStep[] {
  const steps = chosen.filter((step) => journeys.some(({ steps: all }) => all.includes(step)));
  const [first] = steps;
  if (first === undefined) throw new Failure("not-ready", [...gaps, ...notes].join("\n  "));
  if (first.isOnce) return steps;
  throw new Failure(
    "usage",
    `--route: ${first.route} does not promise to take effect once, so it has no replay. Choose a route with a key, or write \`once\` in \`routes\``,
  );
}
