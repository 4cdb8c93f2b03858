/** The requests of a bench at the last step of a journey. Each user has played the steps before it in advance. */

import { Failure } from "../core/fail.ts";
import { settleAll } from "../core/settle-all.ts";
import { Books } from "../load/journeys/books.ts";
import type { JourneyStep } from "../load/journeys/journey.ts";
import { type ReadyJourneys, ranOutText } from "../load/journeys/ready-journeys.ts";
import { growth, isSame } from "../load/journeys/sums.ts";
import { answerText, statusOf, User } from "../load/journeys/user.ts";
import type { Transport } from "../load/traffic/transport.ts";
import type { HttpRequest, Micros } from "../model/target/operation.ts";
import { redacted } from "../model/target/secrets.ts";
import { countResult } from "./generator.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import { type ClassMeasurement, newMeasurement } from "./measurements.ts";
import { BENCH_CLASSES, type BenchClass } from "./report/bench-class.ts";
import type { ScheduledRequest } from "./schedule.ts";

const SETUPS_AT_ONCE = 8;
/** Replays go to the latest keys, which no service has forgotten. */
const USED_MAX = 32;

export class RouteTraffic {
  readonly books = new Books();
  readonly measurements = new Map<BenchClass, ClassMeasurement>();
  readonly ready: ReadyJourneys;
  readonly #setup: readonly JourneyStep[];
  readonly #step: JourneyStep;
  readonly #waiting: User[] = [];
  readonly #used: User[] = [];
  #comparedWith: MeasuredOperation["comparedWith"] = "replay";
  #count = 0;

  constructor(ready: ReadyJourneys, step: JourneyStep) {
    this.ready = ready;
    this.#step = step;
    this.#setup = ready.journeys.flatMap(({ steps }) => steps).slice(0, -1);
  }

  /** Finds the classes that the route has. */
  async operation(again: boolean): Promise<MeasuredOperation> {
    const baseline = await this.#whyNoBaseline();
    const whyNotMeasured = {
      ...(baseline !== null && { baseline: `${baseline}. So the bench compares first uses with replays` }),
      ...(!again && { again: "measured with --aa only" }),
      conflict: "a journey has no slow request, so no duplicate can arrive while one is in flight",
      mismatch: "a journey sends no other payload under a used key",
    };
    const classes = BENCH_CLASSES.filter((name) => !(name in whyNotMeasured));
    for (const name of classes) this.measurements.set(name, newMeasurement());
    this.#comparedWith = baseline === null ? "baseline" : "replay";
    const unused = { baseline: null, large: null, slowMs: 0, caller: "", changedField: null };
    const { target } = this.ready.stage;
    return { ...unused, target, name: this.#step.route, comparedWith: this.#comparedWith, classes, whyNotMeasured };
  }

  /** Makes a user for each request that needs a new one, and waits until their jobs have ended. */
  async prepare(
    requests: readonly ScheduledRequest[],
    signal: AbortSignal,
    onStep: (text: string) => void,
  ): Promise<void> {
    const count = requests.filter((one) => !this.#isReplay(one.class)).length + 1;
    const withPauses = this.#setup.some(({ waitMs, awaited }) => waitMs + awaited.length > 0) ? 8 : 1;
    let begun = 0;
    const work = async (): Promise<void> => {
      while (begun++ < count) {
        signal.throwIfAborted();
        this.#waiting.push(await this.#newUser());
        onStep(`playing the steps before ${this.#step.route}: ${this.#waiting.length} of ${count} users`);
      }
    };
    await settleAll(Array.from({ length: SETUPS_AT_ONCE * withPauses }, work));
    for (const step of this.#setup) this.books.of(step).done += count;
    this.books.of(this.#step).unsent += count;
    await this.#send("first-use", this.ready.transport);
    await this.ready.plays.settled();
  }

  async measure(
    { class: name, block }: ScheduledRequest,
    intended: Micros,
    transport: Transport,
    timeoutMs: number,
  ): Promise<void> {
    const sent = await this.#send(name, transport);
    const [at, measurement] = [this.ready.stage.now(), this.measurements.get(name)];
    if (measurement === undefined || block < 0) return;
    if (sent === null) measurement.impossible += 1;
    else {
      const latency = Math.max(at - intended, sent.outcome.kind === "responded" ? 0 : timeoutMs * 1000);
      countResult(measurement, block, { ...sent, intended, at, latency, foundKeyFree: false });
    }
  }

  async #send(name: BenchClass, transport: Transport) {
    const [step, counts, isReplay] = [this.#step, this.books.of(this.#step), this.#isReplay(name)];
    const user = isReplay ? this.#used[counts.repeats++ % this.#used.length] : this.#waiting.shift();
    if (user === undefined) return null;
    const answer = await user.send(step, transport, 0, isReplay || name === "first-use" ? undefined : this.#withoutKey);
    const belongs = answer.is === "recorded" || (isReplay && statusOf(answer) === step.repeat?.status);
    if (answer.is === "unknown") counts.failed += 1;
    if (!isReplay) {
      // A request without a key leaves out some writes, such as the record of its key.
      const isWhole = belongs && name === "first-use";
      counts.unsent -= 1;
      counts[isWhole ? "done" : "open"] += 1;
      if (isWhole && this.#used.push(user) > USED_MAX) this.#used.shift();
    }
    return { outcome: answer.outcome, belongs };
  }

  #isReplay(name: BenchClass): boolean {
    return (name === "again" ? this.#comparedWith : name) === "replay";
  }

  /** The second user shows a service that takes all requests without a key for one. */
  async #whyNoBaseline(): Promise<string | null> {
    const [step, { reader, transport, isEffect, stage }] = [this.#step, this.ready];
    if (step.keyHeaders.length === 0) return `${step.route} has no key in a header that could be left out`;
    const effects = [...step.unit].filter(([site]) => isEffect(site));
    for (const user of [await this.#newUser(), await this.#newUser()]) {
      const before = await reader.read();
      const answer = await user.send(step, transport, 0, this.#withoutKey);
      if (answer.is !== "recorded")
        return redacted(`without its key, ${step.route} ${answerText(step, answer)}`, stage.secrets);
      const added = growth(before, await reader.read());
      if (effects.length > 0 && !effects.some(([site, unit]) => isSame(added.get(site), unit)))
        return `without its key, ${step.route} had no effect`;
    }
    return null;
  }

  readonly #withoutKey = (request: HttpRequest): HttpRequest => ({
    ...request,
    headers: Object.fromEntries(
      Object.entries(request.headers).filter(([name]) => !this.#step.keyHeaders.includes(name)),
    ),
  });

  async #newUser(): Promise<User> {
    const user = new User(this.#count++);
    for (const step of this.#setup) {
      const answer = await user.play(step, this.ready.transport);
      if (answer.is !== "recorded")
        throw new Failure(
          "not-ready",
          redacted(ranOutText({ step, why: answerText(step, answer) }), this.ready.stage.secrets),
        );
    }
    return user;
  }
}
