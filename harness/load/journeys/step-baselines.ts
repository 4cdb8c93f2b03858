/**
 * The baseline runs before a load. They find the constants that must be unique per user, measure what one user adds to
 * each sum (the unit), check that two users add twice as much, and learn the response to a repeat.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Chosen } from "../../http/actions/action.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import type { Transport } from "../traffic/transport.ts";
import { isRead, type Journey, type JourneyStep, lacksSecret } from "./journey.ts";
import { idsOf } from "./key-evidence.ts";
import type { SumReader } from "./sum-reader.ts";
import { growth, isSame, type Sums } from "./sums.ts";
import { answerText, statusOf, User } from "./user.ts";

/** The most attempts to make one step work for a new user by varying its constant values. */
const TRIES_MAX = 16;
/** The pause after a write. Changes during it count as background work. */
const PAUSE_MS = 30;
/**
 * How long the stores must stay unchanged. `short` covers a job that polls every second. `long` is used if the baseline
 * runs disagree.
 */
export const QUIET_MS = { short: 1_200, long: 4_000 };
const SETTLE_MS = 15_000;

export interface Stop {
  readonly step: JourneyStep;
  readonly why: string;
  /** The request got its recorded response, but wrote nothing. */
  readonly isIdle?: true;
  readonly lacksValue?: boolean;
}

/** What each request of a play added, and the ids in its response. */
interface Played {
  readonly units: readonly Sums[];
  readonly ids: readonly string[];
  readonly stop?: Stop;
}

export class StepBaselines {
  /**
   * The sites that a background job or another user's request changes. Their growth is known only per journey, and not
   * per step.
   */
  readonly late = new Set<string>();
  /** The names of the sums, such as a row count, to which two users did not add twice as much as one user. */
  readonly uneven = new Set<string>();
  quietMs = QUIET_MS.short;
  readonly #reader: SumReader;
  readonly #transport: Transport;
  readonly #counts: (site: string) => boolean;
  readonly #idle = new Set<JourneyStep>();

  /** `counts` tells whether a site is judged. */
  constructor(reader: SumReader, transport: Transport, counts: (site: string) => boolean) {
    this.#reader = reader;
    this.#transport = transport;
    this.#counts = counts;
  }

  /**
   * Finds the constants that must be unique per user. Resolves to the steps that work for no new user, and removes the
   * refused ones from the journey.
   */
  async makeFresh(journey: Journey): Promise<readonly Stop[]> {
    const left: Stop[] = [];
    const reach = (stop?: Stop): number => (stop ? journey.steps.indexOf(stop.step) : Infinity);
    const play = async () => (await this.#play(journey, 2)).stop;
    for (let stop = await play(); stop !== undefined; ) {
      let next: Stop | undefined = stop;
      // Skips tries that cannot work, because each play uses up seed data.
      const isHopeless = (stop.lacksValue && left.length > 0) || lacksSecret(stop.step);
      for (const constants of isHopeless ? [] : changesAt(journey.steps.slice(0, reach(stop) + 1))) {
        for (const one of constants) one.isFresh = !one.isFresh;
        next = await play();
        if (reach(next) > reach(stop)) break;
        for (const one of constants) one.isFresh = !one.isFresh;
      }
      if (reach(next) <= reach(stop)) {
        left.push(stop);
        if (stop.isIdle) this.#idle.add(stop.step);
        else journey.steps = journey.steps.toSpliced(reach(stop), 1);
        next = await play();
      }
      stop = next;
    }
    return left;
  }

  /**
   * Learns how each step responds to a repeat. If the service refuses the repeat, the load sends duplicates even though
   * the step promises nothing.
   */
  async learnRepeats({ steps }: Journey): Promise<void> {
    const isOpen = (step: JourneyStep): boolean =>
      !step.repeat && (step.isOnce || (!isRead(step) && !step.answer && meantStatus(step.response) < 400));
    // Uses more users if needed, because a repeat that takes effect again may break the rest of its play.
    for (let open = Infinity; steps.some(isOpen) && steps.filter(isOpen).length < open; ) {
      open = steps.filter(isOpen).length;
      const user = new User(0);
      for (const step of steps) {
        const first = await user.play(step, this.#transport);
        if (first.is !== "recorded") break;
        if (!isOpen(step)) continue;
        const before = await this.#reader.read();
        const second = await user.send(step, this.#transport);
        const adds = growth(before, await this.#reader.read());
        step.repeat = { status: statusOf(second), adds };
        step.isOnce ||= second.is === "refused";
      }
    }
  }

  /** Measures what the journey and each step add to the sums. Resolves to the step at which a user stopped, if any. */
  async measure(journey: Journey): Promise<Stop | undefined> {
    const before = await this.settled();
    const one = await this.#play(journey, 1, PAUSE_MS);
    const between = await this.settled();
    const two = await this.#play(journey, 2);
    const both = growth(between, await this.settled());
    if (one.stop ?? two.stop) return one.stop ?? two.stop;
    journey.unit = growth(before, between);
    const uneven = notTwice(journey.unit, both).filter(this.#counts);
    if (uneven.length > 0 && this.quietMs < QUIET_MS.long) {
      this.quietMs = QUIET_MS.long;
      return this.measure(journey);
    }
    for (const site of uneven) this.uneven.add(site);
    for (const [at, step] of journey.steps.entries()) {
      step.unit = one.units[at] ?? step.unit;
      const ids = new Set([one.ids[at], ...two.ids.slice(2 * at, 2 * at + 2)]);
      step.hasOwnIds = step.inserts.length > 0 && ids.size === 3 && !ids.has("");
      for (const own of two.units.slice(2 * at, 2 * at + 2))
        for (const site of growth(step.unit, own).keys()) this.late.add(site);
    }
    for (const site of this.#reader.sites.keys()) {
      const prompt = one.units.reduce((sum, unit) => sum + (unit.get(site) ?? 0), 0);
      if (!isSame(prompt, journey.unit.get(site))) this.late.add(site);
    }
    return undefined;
  }

  /**
   * The sites at which new users no longer add the measured amount. Two users must show it, because one may have hit a
   * rare defect.
   */
  async control(journey: Journey): Promise<readonly string[]> {
    const first = await this.#otherThanUnit(journey);
    return first.length === 0 ? [] : (await this.#otherThanUnit(journey)).filter((site) => first.includes(site));
  }

  async #otherThanUnit(journey: Journey): Promise<readonly string[]> {
    const from = await this.#reader.read();
    const { stop } = await this.#play(journey, 1);
    return stop && !stop.isIdle ? [] : [...growth(journey.unit, growth(from, await this.settled())).keys()];
  }

  async settled(): Promise<Sums> {
    return (await this.#reader.settled(this.quietMs, SETTLE_MS, this.#counts)).sums;
  }

  /** The users take each step one after another, so they share data but never race. */
  async #play({ steps }: Journey, count: number, pauseMs = 0): Promise<Played> {
    const users = Array.from({ length: count }, (_, home) => new User(home));
    const units: Sums[] = [];
    const ids: string[] = [];
    let before = await this.#reader.read();
    for (const step of steps) {
      for (const user of users) {
        const answer = await user.play(step, this.#transport);
        if (answer.is !== "recorded")
          return { units, ids, stop: { step, why: answerText(step, answer), lacksValue: answer.is === "unsent" } };
        const after = await this.#reader.read();
        // Changes during a read come from the background work of an earlier request.
        const unit = isRead(step) ? new Map() : growth(before, after);
        // Checks only the first user, whose scheduled run leaves no work for the second user's.
        if (user === users[0] && this.#isIdle(step, unit))
          return { units, ids, stop: { step, why: "no longer adds its rows", isIdle: true } };
        units.push(unit);
        ids.push(idsOf(step, answer.outcome));
        before = pauseMs > 0 && !isRead(step) ? await sleep(pauseMs).then(() => this.#reader.read()) : after;
      }
    }
    return { units, ids };
  }

  /** Whether the step no longer adds its rows. The service may treat the request as a repeat of the recorded one. */
  #isIdle(step: JourneyStep, unit: Sums): boolean {
    const tables = step.script.method === "GET" || this.#idle.has(step) ? [] : step.inserts.filter(this.#counts);
    return (
      tables.length > 0 &&
      ![...unit.keys()].some((site) => step.places.includes(this.#reader.sites.get(site)?.place ?? ""))
    );
  }
}

/**
 * The sets of constants to vary so that the last step may work: one of its own, all of them, or one of an earlier step.
 */
function changesAt(steps: readonly JourneyStep[]): readonly (readonly Chosen[])[] {
  const [own = [], ...earlier] = steps.map(({ script }) => script.constants).reverse();
  const together = [true, false].map((isFresh) => own.filter((one) => one.isFresh === isFresh));
  const singles = (all: readonly Chosen[]) => all.map((one) => [one]);
  return [...singles(own), ...together.filter(({ length }) => length > 1), ...singles(earlier.flat())].slice(
    0,
    TRIES_MAX,
  );
}

function notTwice(one: Sums, two: Sums): readonly string[] {
  return [...growth(new Map([...one].map(([site, amount]) => [site, 2 * amount])), two).keys()];
}
