/** The requests of a bench at one route of a journey. */

import type { Micros } from "../../../model/target/operation.ts";
import type { Books } from "../../journeys/books.ts";
import type { JourneyStep } from "../../journeys/journey.ts";
import type { ReadyJourneys } from "../../journeys/ready-journeys.ts";
import type { User } from "../../journeys/user.ts";
import type { Transport } from "../../traffic/transport.ts";
import type { BenchOptions } from "../bench-options.ts";
import { countResult } from "../generator.ts";
import type { MeasuredOperation } from "../measured-operation.ts";
import { type Measurements, newMeasurement } from "../measurements.ts";
import { BENCH_CLASSES, type BenchClass } from "../report/bench-class.ts";
import type { ScheduledRequest } from "../schedule.ts";
import { type Amount, exactly, isNew, type Subject } from "../subject.ts";
import { isReplayed, withoutKey } from "./route-requests.ts";
import type { RouteSurvey } from "./route-survey.ts";
import type { WaitingUsers } from "./waiting-users.ts";

/** Replays use only this many recent keys, so that none of them has expired. */
const USED_MAX = 32;
/**
 * How long to wait for the jobs of earlier steps, which would slow the route down. Most workers poll more often than
 * `quietMs`.
 */
const JOBS = { quietMs: 300, withinMs: 15_000 };

interface Parts {
  readonly ready: ReadyJourneys;
  readonly users: WaitingUsers;
  readonly books: Books;
  readonly transport: Transport;
}

export class RouteTraffic implements Subject {
  readonly operation: MeasuredOperation;
  readonly measurements: Measurements;
  readonly survey: RouteSurvey;
  /** The number of requests sent to this route so far. */
  attempts = 0;
  readonly #step: JourneyStep;
  readonly #parts: Parts;
  readonly #options: BenchOptions;
  readonly #used: User[] = [];

  constructor(survey: RouteSurvey, parts: Parts, options: BenchOptions) {
    this.survey = survey;
    this.#step = survey.step;
    this.#parts = parts;
    this.#options = options;
    this.operation = operationOf(survey, parts.ready, options.choices.again);
    this.measurements = new Map(this.operation.classes.map((name) => [name, newMeasurement()]));
  }

  async prepare(classes: readonly BenchClass[], { least, most, withinMs }: Amount): Promise<number> {
    const [step, { ready, users }, { length }] = [this.#step, this.#parts, classes];
    // Sends one request first, so that the first replay has a key to reuse.
    if (this.#used.length === 0) {
      await users.bringTo(step, exactly(1));
      await this.sendOne("first-use");
    }
    const onUser = (): void => this.#options.progress.step(`preparing users for ${step.route}: ${users.countAt(step)}`);
    const hasSent = await users.bringTo(step, { least: least * length, most: most * length, withinMs }, onUser);
    if (hasSent && ready.plays.late.size > 0)
      await ready.reader.settled(JOBS.quietMs, JOBS.withinMs, ready.roles.counts);
    return Math.min(most, Math.floor(users.countAt(step) / length));
  }

  async sendOne(name: BenchClass): Promise<boolean> {
    return (await this.#send(name))?.belongs ?? false;
  }

  async measure({ class: name, block }: ScheduledRequest, intended: Micros): Promise<void> {
    const sent = await this.#send(name);
    const [at, measurement] = [this.#parts.ready.stage.now(), this.measurements.get(name)];
    if (measurement === undefined || block < 0) return;
    if (sent === null) measurement.impossible += 1;
    else {
      const latency = Math.max(at - intended, sent.outcome.kind === "responded" ? 0 : this.#options.timeoutMs * 1000);
      countResult(measurement, block, { ...sent, intended, at, latency, foundKeyFree: false });
    }
  }

  async #send(name: BenchClass) {
    const [step, { users, books, transport }] = [this.#step, this.#parts];
    const [counts, isReplay] = [books.of(step), !isNew(name, this.operation)];
    const user = isReplay ? this.#used[counts.repeats++ % this.#used.length] : users.take(step);
    if (user === undefined) return null;
    this.attempts += 1;
    const answer = await user.send(step, transport, 0, isReplay || name === "first-use" ? undefined : withoutKey(step));
    const belongs = isReplay ? isReplayed(step, answer) : answer.is === "recorded";
    if (answer.is === "unknown") counts.failed += 1;
    if (belongs && name === "first-use") {
      users.passed(user, step);
      if (this.#used.push(user) > USED_MAX) this.#used.shift();
      // Counts the outcome as unknown, because a request without a key skips some writes, such as the key record.
    } else if (!isReplay) counts.open += 1;
    return { outcome: answer.outcome, belongs };
  }
}

function operationOf(
  { step, whyNoBaseline }: RouteSurvey,
  { stage }: ReadyJourneys,
  again: boolean,
): MeasuredOperation {
  const whyNotMeasured = {
    ...(whyNoBaseline !== null && { baseline: `${whyNoBaseline}. So the bench compares first uses with replays` }),
    ...(!again && { again: "measured with --aa only" }),
    conflict: "a journey has no slow request, so no duplicate can arrive while one is in flight",
    mismatch: "a journey sends no other payload under a used key",
  };
  return {
    target: stage.target,
    name: step.route,
    baseline: null,
    large: null,
    slowMs: 0,
    caller: "",
    changedField: null,
    comparedWith: whyNoBaseline === null ? "baseline" : "replay",
    classes: BENCH_CLASSES.filter((name) => !(name in whyNotMeasured)),
    whyNotMeasured,
  };
}
