/**
 * The virtual users of a load. Each runs a whole journey, and sends duplicates only of requests that must be
 * idempotent.
 */
import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Random } from "../../core/random.ts";
import { isShed } from "../../model/run/shed-load.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Meter } from "../figures/meter.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { Mix } from "../load-plan.ts";
import { NO_OPERATIONS, type OperationSpan } from "../operation-span.ts";
import type { LoadClients } from "../shapes/running-load.ts";
import { type Extra, extraAt, retryWaitMs, triesIn } from "../traffic/client-habits.ts";
import { HeldRetries } from "../traffic/held-retries.ts";
import type { Transport } from "../traffic/transport.ts";
import { Books } from "./books.ts";
import { withChanged } from "./changed-payloads.ts";
import { isRead, type Journey, type JourneyStep } from "./journey.ts";
import { haveSameIds, KeyEvidence } from "./key-evidence.ts";
import { type KeyParts, OpenKeys } from "./open-keys.ts";
import type { Stop } from "./step-baselines.ts";
import { type Answer, answerText, polled, statusOf, User } from "./user.ts";

/** Enough tries for their waits to outlast a fault. Each user who gives up makes the sums less exact. */
const TRIES = 6;
/** Statuses that may only mean that the key's first request is still in progress. */
const BUSY = [409, 423, 425];
/** The statuses that indicate a lost session. A web page redirects to its login form. */
const SIGNED_OUT = [302, 303, 401, 403];

interface Parts extends KeyParts {
  readonly nextJourney: () => Journey;
  readonly meter: Meter;
  readonly mix: Mix;
  readonly random: Random;
}

interface Visit {
  readonly user: User;
  readonly transport: Transport;
  /** Null for a user who sends no duplicates or retries, and counts in no figure. */
  readonly tally: StepTally | null;
  /** The scheduled time of the user's first request. */
  dueAt?: Micros | undefined;
  /** How many requests the user has sent for the current step. */
  sent: number;
  /** A request of the current step got no response, and may still be running. */
  hasStray: boolean;
  /** A request of the current step may have taken effect. */
  hasReached: boolean;
  /** The first request of the current step that got the recorded response. */
  success?: Answer | undefined;
}

export class Users implements LoadClients {
  readonly books = new Books();
  readonly held = new HeldRetries();
  readonly keys = new KeyEvidence();
  /**
   * For each step: how many users stopped at an unexpected response that no earlier failed request explains, and why.
   */
  readonly refused = new Map<JourneyStep, Stop & { count: number }>();
  /** How many changed payloads each step got. */
  readonly changed = new Map<JourneyStep, number>();
  /** Set if the service refused the latest user of `sendPlain`, probably because its seed data has run out. */
  ranOut: Stop | undefined;
  /** How many users stopped because the service no longer knew their credentials. */
  signedOut = 0;
  abandonedAt = Infinity;
  usualMs = Infinity;
  readonly #parts: Parts;
  readonly #open: OpenKeys;
  readonly #turns = new Map<JourneyStep, number>();
  #count = 0;
  #active = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#open = new OpenKeys(parts, this.books, this.keys);
    setMaxListeners(0, parts.stop.signal);
  }

  start(tally: StepTally, transport: Transport, dueAt?: Micros): void {
    void this.play(tally, transport, dueAt);
  }

  async play(tally: StepTally, transport: Transport, dueAt?: Micros): Promise<void> {
    const { meter, now, stop } = this.#parts;
    meter.countStart(tally, "", now());
    const last = await this.#visit({ user: new User(this.#count++), transport, tally, dueAt }).catch((error: unknown) =>
      stop.abort(error),
    );
    if (last?.isWhole) meter.countSuccess("", now());
  }

  async sendPlain(transport: Transport, replica: number) {
    const { isWhole, step, answer, latencyMs } = await this.#visit({ user: new User(replica), transport, tally: null });
    const isRefused = !isWhole && answer.is !== "unknown" && answer.is !== "early";
    this.ranOut = isRefused ? { step, why: answerText(step, answer) } : undefined;
    const result = isWhole ? "success" : isRefused ? "refused" : "failed";
    return { outcome: answer.outcome, result, marker: "", latencyMs } as const;
  }

  async settled(): Promise<void> {
    while (this.#active > 0) await sleep(20);
  }

  /** Retries the keys without a final response, and waits for those that are locked. Call it when the service is idle. */
  async finish(transport: Transport): Promise<void> {
    await this.retryOpenKeys(transport);
    await this.#whileActive(this.#open.outwait(transport));
  }

  retryOpenKeys(transport: Transport): Promise<void> {
    return this.#whileActive(this.#open.retry(transport));
  }

  async #whileActive(work: Promise<void>): Promise<void> {
    this.#active += 1;
    await work.finally(() => {
      this.#active -= 1;
    });
  }

  get unfinished(): OperationSpan {
    return this.#active === 0 ? NO_OPERATIONS : { operations: this.#active, from: 0, until: this.#parts.now() };
  }

  async #visit(who: Pick<Visit, "user" | "transport" | "tally" | "dueAt">) {
    const { now, stop, nextJourney } = this.#parts;
    const [{ steps }, begunAt] = [nextJourney(), now()];
    const visit: Visit = { ...who, sent: 0, hasStray: false, hasReached: false };
    this.#active += 1;
    try {
      for (const [at, step] of steps.entries()) {
        if (step.waitMs > 0) await sleep(step.waitMs);
        const answer = await this.#take(step, visit);
        const [isDone, next] = [answer.is === "recorded", steps[at + 1]];
        this.books.of(step)[isDone ? "done" : visit.hasReached ? "open" : "unsent"] += 1;
        // Stops after an unanswered request without a key. If it arrived after the next step, a correct service could
        // run it again.
        const mayGoOn = !stop.signal.aborted && (!visit.hasStray || step.hasKey || isRead(step));
        if (isDone && next && mayGoOn) continue;
        if (isDone && next) this.books.of(next).unsent += 1;
        if (!isDone && visit.hasReached && step.hasKey && step.isOnce)
          this.#open.add({ user: who.user, step, next, begunAt, last: answer });
        const isWhole = isDone && !next;
        if (isWhole) this.usualMs = Math.min(this.usualMs, (now() - begunAt) / 1000);
        if (!isWhole) this.abandonedAt = Math.min(this.abandonedAt, begunAt);
        return { isWhole, step, answer, latencyMs: (now() - begunAt) / 1000 / (at + 1) };
      }
      throw new Error("a journey has a step");
    } finally {
      this.#active -= 1;
    }
  }

  async #take(step: JourneyStep, visit: Visit): Promise<Answer> {
    const { meter, now, stop } = this.#parts;
    const { tally } = visit;
    const extra = tally && step.isOnce ? this.#extraFor(step) : null;
    [visit.sent, visit.hasStray, visit.hasReached, visit.success] = [0, false, false, undefined];
    if (tally) tally.partOf(step.route).operations += 1;
    const first = polled(() => this.#untilFinal(step, visit), stop.signal);
    const second = extra === "duplicate" ? await this.#send(step, visit, 1) : undefined;
    const own = await first;
    const answer = second?.is === "recorded" ? second : own;
    if (tally && answer.is === "refused" && SIGNED_OUT.includes(statusOf(answer))) this.signedOut += 1;
    if (answer.is === "recorded") {
      const present = meter.steps.at(-1);
      if (tally && present && now() <= present.until) present.partOf(step.route).completed += 1;
      if (extra !== "duplicate" && visit.sent > 1) this.keys.note("retried", step, visit.user, answer.outcome);
      const held = tally && step.isOnce && step.hasKey ? this.held.join() : undefined;
      if (held) await held;
      if (held || extra === "retry") await this.#send(step, visit, 1);
      if (extra === "mismatch") await this.#sendChanged(step, visit, answer);
    } else if (tally && (answer.is === "early" || (answer.is === "refused" && visit.sent === 1))) {
      this.keys.noteFirstRefusal(step, answer.outcome);
      const known = this.refused.get(step) ?? { step, why: answerText(step, answer), count: 0 };
      this.refused.set(step, { ...known, count: known.count + 1 });
    }
    return answer;
  }

  /**
   * The first three users of each step always send a duplicate, a retry, and a changed payload, so that a short load
   * does not depend on chance.
   */
  #extraFor(step: JourneyStep): Extra {
    const { mix, random } = this.#parts;
    const turn = this.#turns.get(step) ?? 0;
    this.#turns.set(step, turn + 1);
    return extraAt([0, mix.duplicates, mix.duplicates + mix.retries][turn] ?? random.next() * 100, mix);
  }

  /** Sends the used key with another payload. The changed field goes round, because a service may compare only some. */
  async #sendChanged(step: JourneyStep, visit: Visit, first: Answer): Promise<void> {
    const turn = this.changed.get(step) ?? 0;
    const field = step.changeable[turn % step.changeable.length];
    if (field === undefined) return;
    this.changed.set(step, turn + 1);
    const { is, outcome } = await this.#send(step, visit, 1, field);
    if (is === "recorded" && haveSameIds(step, outcome, first.outcome))
      this.keys.note("replayed", step, visit.user, outcome, field);
  }

  async #untilFinal(step: JourneyStep, visit: Visit): Promise<Answer> {
    const { random, stop } = this.#parts;
    const tries = triesIn(visit.tally, TRIES);
    for (let count = 1; ; count += 1) {
      const answer = await this.#send(step, visit, count - 1);
      const isBusy = step.hasKey && answer.is === "refused" && visit.sent > 1 && BUSY.includes(statusOf(answer));
      const mayRetry = step.isOnce || isRead(step) || !visit.hasReached;
      if ((answer.is !== "unknown" && !isBusy) || !mayRetry || count === tries || visit.success) return answer;
      const waitMs = retryWaitMs(count, answer.outcome, random);
      if (waitMs === null) return answer;
      await sleep(waitMs, undefined, { signal: stop.signal }).catch(() => undefined);
      if (stop.signal.aborted || visit.success) return answer;
    }
  }

  async #send(step: JourneyStep, visit: Visit, away: number, field?: string): Promise<Answer> {
    const { meter, now } = this.#parts;
    const { user, transport, tally, dueAt: from = now() } = visit;
    const counts = this.books.of(step);
    const probe = tally && visit.sent === 0 ? meter.recovery?.probe(now()) : undefined;
    visit.dueAt = undefined;
    if (visit.sent++ > 0 && step.isOnce) counts.repeats += 1;
    meter.inFlight += 1;
    const answer = await user.send(step, transport, away, field === undefined ? undefined : withChanged(field));
    meter.inFlight -= 1;
    const [{ outcome, is }, status, at] = [answer, statusOf(answer), now()];
    const hasFailed = is === "unknown" && (status === 0 || status >= 500 || isShed(outcome));
    if (is === "recorded") {
      this.keys.noteSuccess(step, user, answer, visit.success, field);
      visit.success ??= answer;
    }
    visit.hasStray ||= outcome.kind === "indeterminate";
    visit.hasReached ||= outcome.kind !== "refused";
    if (hasFailed) counts.failed += 1;
    if (outcome.kind === "refused") meter.noteRefusal(outcome.reason);
    const isOfRepeat =
      visit.sent > 1 && (field !== undefined || status === step.repeat?.status || BUSY.includes(status));
    // An unknown code for a duplicate most likely says "in progress".
    const mayBeBusy = visit.sent > 1 && outcome.kind === "responded" && outcome.learned?.isAssumed === true;
    const [isError, wasShed] = [
      (hasFailed && !mayBeBusy) || (is === "refused" && !isOfRepeat),
      hasFailed && isShed(outcome),
    ];
    probe?.(!hasFailed, at - from);
    if (tally === null || is === "unsent") return answer;
    const ending = {
      outcome,
      isError,
      isShed: wasShed,
      isSuccess: !isError && (is === "recorded" || (status > 0 && status < 400)),
    };
    meter.countRequest(tally, step.route, at, at - from, ending);
    tally.partOf(step.route).countRequest(at - from, ending);
    return answer;
  }
}
