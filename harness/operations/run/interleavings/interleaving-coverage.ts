/** Counts the interleavings of one pair of requests, and reports what they did not cover. */
import { counted } from "../../../core/counted.ts";
import { VARYING_STATEMENTS } from "../../../model/run/interleaving.ts";
import type { Catalogue } from "../../../service/store-proxy/catalogue.ts";
import type { Scheduled, TimedStep } from "./scheduler.ts";

/**
 * An interleaving counts toward the limit once per this many statements. This bounds the work for a large application.
 */
const STATEMENTS_PER_COUNT = 30;
/** An interleaving that timed out counts this many times toward the limit, because it takes seconds. */
const CUT_SHORT_COUNT = 4;
/**
 * Safety margins for estimating the remaining time. They are large, because running an interleaving can reveal further
 * ones.
 */
const ESTIMATE = { factor: 3, extraMs: 10_000 };

export class InterleavingCoverage {
  runs = 0;
  /** The weighted number of interleavings so far, which is compared with the count limit. */
  weight = 0;
  /** The number of interleavings in which a timeout or a deadlock ended a request. */
  excused = 0;
  /** How many interleavings were abandoned because the requests took too long or sent different statements. */
  readonly givenUp = { cutShort: 0, cutShortOfFloor: 0, notFollowed: 0 };
  #ms = 0;
  #hasHeld = false;
  readonly #wholes = new Set<string>();
  readonly #catalogueOf: (database: string) => Catalogue;

  constructor(catalogueOf: (database: string) => Catalogue) {
    this.#catalogueOf = catalogueOf;
  }

  get meanMs(): number {
    return this.#ms / Math.max(1, this.runs);
  }

  add({ steps, isCutShort }: Scheduled, ms: number): void {
    this.runs += 1;
    this.#ms += ms;
    this.weight += Math.max(isCutShort ? CUT_SHORT_COUNT : 1, steps.length / STATEMENTS_PER_COUNT);
    this.#hasHeld ||= steps.length > 0;
    for (const step of steps) for (const whole of this.#wholesIn(step)) this.#wholes.add(whole);
  }

  /** A warning if some interleavings were not fully controlled, or null. */
  get warning(): string | null {
    const { cutShort } = this.givenUp;
    if (cutShort > 0)
      return `in ${cutShort} of them the requests took too long, so their last statements ran in any order`;
    if (this.excused > 0) return `in ${this.excused} of them a timeout or a deadlock ended a request`;
    return this.runs > 0 && !this.#hasHeld ? "no statement reached the store proxy" : null;
  }

  /** Describes the coverage gaps that more time would not close. */
  get gaps(): readonly string[] {
    const { notFollowed } = this.givenUp;
    return [
      ...[...this.#wholes].map((whole) => `no switch inside ${whole}`),
      ...(notFollowed > 0 ? [VARYING_STATEMENTS] : []),
    ];
  }

  /**
   * Explains why the required interleavings (those with at most one switch between the requests) did not all run.
   * Returns null if they did. `left` is the number known to remain.
   */
  belowFloor(left: number, advice: "--budget" | "explore"): string | null {
    const { cutShortOfFloor } = this.givenUp;
    if (left > 0) {
      const beforeMs = advice === "--budget" ? performance.now() : this.#ms;
      const seconds = Math.ceil((beforeMs + ESTIMATE.factor * left * this.meanMs + ESTIMATE.extraMs) / 10_000) * 10;
      const command = `${advice === "explore" ? "explore " : ""}--budget ${seconds}s`;
      return `the time ran out before ${counted(left, "interleaving")} with at most one switch; they need about ${command}`;
    }
    if (cutShortOfFloor > 0) {
      return `in ${counted(cutShortOfFloor, "interleaving")} with at most one switch the requests took too long, so their last statements ran in any order; shorten their waits with explore.env`;
    }
    return this.#hasHeld
      ? null
      : "no statement reached the store proxy; the service must use the URL that start.env gives it";
  }

  #wholesIn({ whole, statement: { calls = [], writes }, database }: TimedStep): readonly string[] {
    if (whole !== undefined) return [whole];
    const { functions, links } = this.#catalogueOf(database);
    const triggering = links.filter(
      ({ use, other, table }) => use === "writes" && other === "*" && writes.includes(table),
    );
    return [
      ...calls.filter((name) => functions.includes(name)).map((name) => `the function ${name}`),
      ...triggering.map(({ table }) => `what a write to ${table} triggers`),
    ];
  }
}
