/**
 * The virtual users of one journey, each waiting for its next step. The steps before a measured route are not timed.
 * After one measured route a user continues to the next, so each user plays the journey only once for all routes.
 */
import { Failure } from "../../../core/fail.ts";
import { settleAll } from "../../../core/settle-all.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Books } from "../../journeys/books.ts";
import type { Journey, JourneyStep } from "../../journeys/journey.ts";
import { type ReadyJourneys, ranOutText } from "../../journeys/ready-journeys.ts";
import { answerText, User } from "../../journeys/user.ts";
import type { Transport } from "../../traffic/transport.ts";
import type { Amount } from "../subject.ts";

/** More users run at once if the journey has pauses, because they then mostly wait. */
const AT_ONCE = { busy: 8, pausing: 64 };

interface Parts {
  readonly ready: ReadyJourneys;
  readonly transport: Transport;
  /** Counts each step that a user has played. */
  readonly books: Books;
  readonly signal: AbortSignal;
}

export class WaitingUsers {
  readonly #steps: readonly JourneyStep[];
  readonly #parts: Parts;
  /** For each step of the journey: the users who are waiting to send that step. */
  readonly #before: readonly User[][];
  #count = 0;

  constructor({ steps }: Journey, parts: Parts) {
    this.#steps = steps;
    this.#parts = parts;
    this.#before = steps.map(() => []);
  }

  countAt(step: JourneyStep): number {
    return this.#queueOf(step).length;
  }

  take(step: JourneyStep): User | undefined {
    return this.#queueOf(step).shift();
  }

  /** Moves a user to the next step. Call it when the user got the recorded response at this step. */
  passed(user: User, step: JourneyStep): void {
    this.#parts.books.of(step).done += 1;
    this.#before[this.#steps.indexOf(step) + 1]?.push(user);
  }

  /**
   * Advances users to the step: first those closest to it, then new ones. Returns whether any of them sent a request.
   */
  async bringTo(
    step: JourneyStep,
    { least, most, withinMs }: Amount,
    onUser = (): void => undefined,
  ): Promise<boolean> {
    const [goal, endAt] = [this.#steps.indexOf(step), performance.now() + withinMs];
    const had = this.countAt(step);
    let coming = had;
    await this.#inParallel(async () => {
      while (coming < (performance.now() < endAt ? most : least)) {
        coming += 1;
        const from = this.#before.findLastIndex((queue, at) => at < goal && queue.length > 0);
        await this.#play(this.#before[from]?.shift() ?? new User(this.#count++), Math.max(0, from), goal);
        if (goal > 0) onUser();
      }
    });
    return goal > 0 && coming > had;
  }

  /** Plays each started journey to its end, because the totals are exact only for finished journeys. */
  async finish(): Promise<void> {
    await this.#inParallel(async () => {
      for (const [at, queue] of this.#before.entries())
        for (let user = queue.shift(); at > 0 && user !== undefined; user = queue.shift())
          await this.#play(user, at, this.#steps.length);
    });
  }

  /** Counts each waiting user as stopped before its next step. */
  abandon(): void {
    for (const step of this.#steps.slice(1)) this.#parts.books.of(step).unsent += this.#queueOf(step).splice(0).length;
  }

  async #play(user: User, from: number, until: number): Promise<void> {
    const { ready, transport, books, signal } = this.#parts;
    for (const step of this.#steps.slice(from, until)) {
      signal.throwIfAborted();
      const answer = await user.play(step, transport);
      books.of(step)[answer.is === "recorded" ? "done" : "open"] += 1;
      if (answer.is !== "recorded")
        throw new Failure(
          "not-ready",
          redacted(ranOutText({ step, why: answerText(step, answer) }), ready.stage.secrets),
        );
    }
    this.#before[until]?.push(user);
  }

  async #inParallel(work: () => Promise<void>): Promise<void> {
    const hasPauses = this.#steps.some(({ waitMs, awaited }) => waitMs + awaited.length > 0);
    await settleAll(Array.from({ length: hasPauses ? AT_ONCE.pausing : AT_ONCE.busy }, work));
  }

  #queueOf(step: JourneyStep): User[] {
    const queue = this.#before[this.#steps.indexOf(step)];
    if (queue === undefined) throw new Error(`${step.route} is no step of this journey`);
    return queue;
  }
}
