/**
 * Learns which calls follow the response, how long they take, and which of them every operation makes. Calls that do
 * not identify their operation are first counted for a single operation. A batch (the "crowd") must then make the same
 * number per operation.
 */
import { grouped } from "../../../core/grouped.ts";
import { movesMoney, siteOf } from "../../../model/run/outbound.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { LateTraits } from "../../../service/mocks/call-plans.ts";
import type { Dependencies } from "../../../service/mocks/dependencies.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { settledCalls } from "../../../service/mocks/settled-calls.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import type { CallSamples } from "./call-sampler.ts";
import { isSuccess, sendPlain } from "./plain-request.ts";

/** The number of sample requests per caller. With more than one, a single lost call cannot hide a dependency route. */
const SAMPLES = 2;
const CALLERS_MAX = 3;
const CROWD = 4;
/** A few requests cannot cause a longer backlog than this. Calls that continue count as background work. */
const BACKLOG_MS = 8_000;

export interface LateLesson {
  /** The markers (unique `${operation}` values) of the sample requests whose background work has finished. */
  readonly samples: readonly string[];
  /** For each dependency route, the number of calls that one operation is expected to execute. */
  readonly due: ReadonlyMap<string, number>;
}

/** Whether the service made a writing call that no request waited for. */
export function hasLateCalls(dependencies: Dependencies): boolean {
  return lateWrites(dependencies).length > 0;
}

/** Returns the late calls of each endpoint. `first` holds the samples so far. */
export async function learnLateCalls(
  stage: Stage,
  dependencies: Dependencies,
  first: CallSamples,
  scenario: string,
): Promise<ReadonlyMap<string, LateLesson>> {
  const rounds = new Rounds(stage, dependencies, `${scenario}-late`);
  const { late, faults } = dependencies;
  late.isLearning = faults.isLearning = true;
  try {
    await rounds.drain();
    const lessons = await rounds.named(Object.keys(first));
    for (const [endpoint, lesson] of lessons) lessons.set(endpoint, await rounds.unnamed(endpoint, lesson));
    rounds.end(lessons);
    return lessons;
  } finally {
    late.isLearning = faults.isLearning = false;
  }
}

/**
 * The writing calls that follow a response. Excludes routes that the target calls before any request, and calls of
 * interrupted requests.
 */
function lateWrites({ log, plans }: Dependencies): readonly SeenCall[] {
  const [[earliest] = []] = log.owners.byReference.values();
  const idle = new Set(log.calls.filter(({ at, guess }) => !guess && at < (earliest?.beganAt ?? 0)).map(siteOf));
  return log.calls.filter((call) => {
    const isAfterwards = call.delayMs !== undefined || plans.isLate(siteOf(call));
    const isInterrupted = call.followsInterruption && plans.awaited.get(siteOf(call)) === true;
    const isOwn = call.guess !== null || !idle.has(siteOf(call));
    return call.noun !== null && call.result !== "undeclared" && isAfterwards && isOwn && !isInterrupted;
  });
}

/**
 * The expected number of calls to `site`: the count that most samples reach, including one sample of each caller. For
 * calls that move money, it is the highest count of any sample.
 */
function dueAt(
  site: string,
  samples: readonly { caller: string; counts: ReadonlyMap<string, number> }[],
  isMoney: boolean,
): number {
  const countsOf = (some: typeof samples) => some.map(({ counts }) => counts.get(site) ?? 0).sort((a, b) => a - b);
  if (isMoney) return Math.max(...countsOf(samples));
  const ofCallers = [...grouped(samples, ({ caller }) => caller).values()].map((own) => Math.max(...countsOf(own)));
  return Math.min(countsOf(samples)[Math.floor((samples.length - 1) / 2)] ?? 0, ...ofCallers);
}

class Rounds {
  readonly #traits: LateTraits = { delayMs: 0, unnamed: new Set(), background: new Set() };
  readonly #stage: Stage;
  readonly #dependencies: Dependencies;
  readonly #builder: AttemptBuilder;
  readonly #callers: readonly string[];
  #operations = 0;

  constructor(stage: Stage, dependencies: Dependencies, scenario: string) {
    this.#stage = stage;
    this.#dependencies = dependencies;
    this.#builder = new AttemptBuilder(stage, scenario);
    this.#callers = Object.keys(stage.target.file.callers).slice(0, CALLERS_MAX);
    dependencies.plans.late = this.#traits;
  }

  /** Waits until no more calls come. With `expectsCall`, it waits longer for the first call. */
  async drain(expectsCall = false): Promise<void> {
    const { late, log } = this.#dependencies;
    const from = log.calls.length;
    const idleMs = (): number => {
      const delays = lateWrites(this.#dependencies).map(({ delayMs = 0 }) => delayMs);
      this.#traits.delayMs = Math.max(this.#traits.delayMs, ...delays);
      const hasCall = log.calls.slice(from).some(({ delayMs }) => delayMs !== undefined);
      return expectsCall && !hasCall ? 2 * late.quietMs + 1_000 : late.quietMs;
    };
    if (await late.wait({ idleMs, backlogMs: BACKLOG_MS, signal: this.#stage.signal })) return;
    this.#stage.signal.throwIfAborted();
    const endless = this.#unnamedWrites().filter(({ at }) => performance.now() - at < late.quietMs);
    for (const call of endless) this.#traits.background.add(siteOf(call));
  }

  /** Learns the calls that identify their operation. Their samples may overlap, so all endpoints share one wait. */
  async named(endpoints: readonly string[]): Promise<Map<string, LateLesson>> {
    const lessons = new Map<string, LateLesson>(endpoints.map((one) => [one, { samples: [], due: new Map() }]));
    if (this.#unnamedWrites().length === lateWrites(this.#dependencies).length) return lessons;
    const plans = endpoints.flatMap((endpoint) =>
      this.#plans(endpoint, Math.max(CROWD, SAMPLES * this.#callers.length)),
    );
    const sent = await this.#send(plans);
    for (const [endpoint, samples] of grouped(sent, (one) => one.endpoint)) {
      const counted = samples.map(({ reference, caller }) => ({ caller, counts: this.#countsOf(reference, true) }));
      const sites = new Set(counted.flatMap(({ counts }) => [...counts.keys()]));
      const due = [...sites].map((site) => [site, dueAt(site, counted, this.#movesMoney(site))] as const);
      const references = samples.map(({ reference }) => reference);
      lessons.set(endpoint, { samples: references, due: new Map(due.filter(([, count]) => count > 0)) });
    }
    return lessons;
  }

  /**
   * Learns the calls that do not identify their operation. Tries again if the batch gives another count than the single
   * operation, because calls of an earlier operation may have distorted the first count.
   */
  async unnamed(endpoint: string, lesson: LateLesson, tries = 2): Promise<LateLesson> {
    const { log } = this.#dependencies;
    if (tries === 0 || this.#unnamedWrites().length === 0) return lesson;
    const [alone] = await this.#send(this.#plans(endpoint, 1), true);
    const counts = this.#countsOf(alone?.reference ?? "", false);
    if (alone === undefined || counts.size === 0)
      return this.unnamed(endpoint, lesson, this.#isOnlyEndpoint ? tries - 1 : 0);
    const crowd = await this.#send(this.#plans(endpoint, CROWD));
    const from = Math.min(...crowd.map(({ reference }) => log.owners.byReference.get(reference)?.at(-1)?.beganAt ?? 0));
    const calls = grouped(
      this.#unnamedWrites().filter(({ at, result }) => at >= from && result === "executed"),
      siteOf,
    );
    const agrees = ([site, count]: readonly [string, number]): boolean => {
      const share = (calls.get(site)?.length ?? 0) / count / crowd.length;
      return share > 0.5 && share <= 1;
    };
    if (tries > 1 && ![...counts].every(agrees)) return this.unnamed(endpoint, lesson, tries - 1);
    const due = [...counts].filter(agrees);
    const isStray = (call: SeenCall): boolean => call.noun !== null && !due.some(([site]) => site === siteOf(call));
    for (const call of log.calls) if (call.alone === alone.reference && isStray(call)) call.alone = undefined;
    return { samples: [...lesson.samples, alone.reference], due: new Map([...lesson.due, ...due]) };
  }

  /** Classifies each route whose calls identify no operation as either work of operations or background work. */
  end(lessons: ReadonlyMap<string, LateLesson>): void {
    const due = new Set([...lessons.values()].flatMap((lesson) => [...lesson.due.keys()]));
    for (const site of new Set(this.#unnamedWrites().map(siteOf)))
      this.#traits[due.has(site) ? "unnamed" : "background"].add(site);
    for (const call of this.#dependencies.log.calls)
      if (call.noun === null && call.guess?.by === "flight" && !call.isAwaited) this.#traits.unnamed.add(siteOf(call));
  }

  #movesMoney(site: string): boolean {
    return this.#dependencies.log.calls.some((call) => siteOf(call) === site && movesMoney({ noun: call.noun ?? "" }));
  }

  get #isOnlyEndpoint(): boolean {
    return Object.keys(this.#stage.target.file.operations).length === 1;
  }

  #plans(endpoint: string, count: number): readonly AttemptPlan[] {
    return Array.from({ length: count }, (_, index) => {
      this.#operations += 1;
      const caller = this.#callers[index % this.#callers.length] ?? "";
      return { operation: `${endpoint}-${this.#operations}`, endpoint, caller };
    });
  }

  /** Sends the requests, waits for their late calls, and returns the attempts that succeeded. */
  async #send(plans: readonly AttemptPlan[], isAlone = false) {
    const { owners } = this.#dependencies.log;
    if (isAlone) owners.expectAlone();
    await this.#builder.prepare(plans);
    // Wait for the calls of the setup to end, so that they are not attributed to the operation.
    if (plans.some((plan) => this.#builder.hasSetup(plan))) await this.drain();
    const sent = [];
    for (const plan of plans) sent.push(await sendPlain(this.#stage, this.#builder, plan));
    await this.drain(true);
    return sent.filter((one) => isSuccess(this.#stage, one)).map(({ attempt }) => attempt);
  }

  /** Counts the dependency calls that an operation executed after its response, by route. */
  #countsOf(reference: string, isNamed: boolean): ReadonlyMap<string, number> {
    const { log, plans } = this.#dependencies;
    const late = new Set(lateWrites(this.#dependencies).map(siteOf));
    const unnamed = new Set(this.#unnamedWrites().map(siteOf));
    const own = settledCalls(log, plans.awaited).filter(
      ({ call, tie }) =>
        tie?.owner.reference === reference &&
        !tie.owner.isSetup &&
        call.result === "executed" &&
        late.has(siteOf(call)) &&
        unnamed.has(siteOf(call)) !== isNamed,
    );
    return new Map([...grouped(own, ({ call }) => siteOf(call))].map(([site, { length }]) => [site, length]));
  }

  /** The late writes to routes where most calls identify no operation. Known background routes are excluded. */
  #unnamedWrites(): readonly SeenCall[] {
    const { log, plans } = this.#dependencies;
    const late = new Set(lateWrites(this.#dependencies));
    const calls = settledCalls(log, plans.awaited).filter(({ call }) => late.has(call));
    return [...grouped(calls, ({ call }) => siteOf(call))].flatMap(([site, all]) => {
      const unnamed = all.filter(({ tie }) => tie === null || tie.by === "flight");
      return 2 * unnamed.length > all.length && !log.isBackground(site) ? all.map(({ call }) => call) : [];
    });
  }
}
