/**
 * The search for limits. It looks for states in which each of two requests works alone, but not after the other.
 *
 * Two requests can race only for a value that they change: a stored number, or a sum or count of rows. We call such a
 * value a counter. Take a payment of 10 from a balance of 500, with a daily cap of 2,000.
 *
 * 1. All counters advance together, as earlier payments would move them. After 49 steps, only one payment fits.
 * 2. With the balance reset, both payments work again. So that limit was the balance, which now stays funded.
 * 3. The other counters advance further. After 199 steps, the sum of today's payments allows only one more.
 * 4. The remaining counters cause no refusal, so there is no further limit.
 */

import { bindingLimitsOf } from "./binding-limits.ts";
import { edgeOf, type Headroom } from "./edge.ts";
import {
  type Counter,
  type Found,
  type Limit,
  type LimitProbe,
  type Offsets,
  OWN_ROWS,
  type Parameter,
  turnedTo,
} from "./limit-probe.ts";

export async function searchLimits(probe: LimitProbe): Promise<Found> {
  const search = new Search(probe);
  await search.run();
  const { limits, free, open, stops } = search;
  return { limits, free, open, stops };
}

class Search {
  readonly limits: Limit[] = [];
  readonly free: string[] = [];
  readonly stops: Record<string, number> = {};
  open: string[] = [];
  readonly #probe: LimitProbe;
  readonly #headrooms = new Map<string, Headroom>();
  /**
   * The stored numbers whose limit is already found, such as a balance.
   * They stay at values that allow both requests, so that the search can find the limits of the other numbers.
   */
  #funds: Offsets = {};
  /** How many requests the service accepts one after another, without any edit of its data. */
  #accepted = Infinity;

  constructor(probe: LimitProbe) {
    this.#probe = probe;
  }

  async run(): Promise<void> {
    const { hasHeadroom, repeat } = this.#probe;
    this.#accepted = (await repeat?.({})) ?? (hasHeadroom ? Infinity : 1);
    if (this.#accepted === 0) return;
    // If the service accepts only one request, the recorded state is at the limit, and the ordinary races cover it.
    if (this.#accepted > 1 && this.#accepted < Infinity) this.limits.push({ repeats: this.#accepted - 1 });
    await this.#advanceCounters();
    if (this.#accepted === Infinity) await this.#preferAmount();
    const { length } = this.limits;
    await this.#lowerQuotas();
    if (this.limits.length === 0 && this.#accepted > 1) await this.#raiseAmounts();
    for (const limit of this.limits.slice(length)) if (await this.#isOfOpenCounter(limit)) this.open = [];
    if (this.#accepted > 1 || !this.#isFirst) await this.#lowerRemainders();
  }

  async #lowerRemainders(): Promise<void> {
    for (const { id, reach, isTotalled, hasMore } of this.#probe.remainders ?? []) {
      const { offset, headroom } = await edgeOf({ reach }, (to) => this.#headroomAt({ [id]: to }));
      if (headroom === "one") this.limits.push({ stored: { ...this.#funds, [id]: offset } });
      if (isTotalled && (headroom === "unknown" || (headroom === "both" && hasMore))) this.open.push(id);
    }
  }

  /**
   * `this.open` lists the numbers whose limit the search could not reach by editing them. If it has one entry, this
   * tells whether the given limit, found in another way, belongs to that number. It does if changing all the other
   * numbers does not move the limit.
   */
  async #isOfOpenCounter({ stored }: Limit): Promise<boolean> {
    const { counters } = this.#probe;
    if (this.open.length !== 1) return false;
    // This limit was reached by sending a larger amount, which adds no rows. So it can be a limit on any number except
    // a count of rows. A count is the only kind of number without a `refill`.
    if (!stored) return counters.some(({ id, refill }) => this.open.includes(id) && refill !== undefined);
    const further = counters
      .filter(({ id }) => id in this.stops || this.free.includes(id))
      .map(({ id, refill = -2 }) => [id, Math.min(-refill, this.stops[id] ?? Infinity)]);
    return (await this.#headroomAt({ ...stored, ...Object.fromEntries(further) })) === "one";
  }

  async #advanceCounters(): Promise<void> {
    let left = this.#accepted > 1 ? this.#probe.counters : await this.#fundStart();
    while (left.length > 0) {
      const counters = left;
      const { offset, headroom } = await edgeOf(this.#scaleOf(counters), (to) =>
        this.#headroomAt(turnedTo(counters, to)),
      );
      // No limit was found, but the rows that the search added refer to customers who do not exist, so a query with a
      // join may have skipped them. Try again with rows that belong to the first request's customer.
      if (headroom === "both" && !this.#funds[OWN_ROWS] && counters.some(({ hasOtherOwner }) => hasOtherOwner)) {
        this.#funds = { ...this.#funds, [OWN_ROWS]: 1 };
        continue;
      }
      if (headroom === "both") return void this.free.push(...counters.map(({ id }) => id));
      const binding = await bindingLimitsOf(counters, offset, async (to) => (await this.#headroomAt(to)) === "both");
      if (headroom === "one") await this.#keep(counters, binding, offset);
      if (headroom === "unknown")
        this.open.push(...binding.flatMap(({ id, isTotalled, isRead }) => (isTotalled || isRead ? id : [])));
      // Several numbers may run out together, such as a balance and the sum of its ledger. Reset all of them, because
      // the service may need them to be equal. But if a recorded request refills only one of them, reset only that one.
      const refilled = binding.filter(({ isRefilled }) => isRefilled);
      const funded = refilled.length > 0 ? refilled : binding;
      this.#funds = { ...this.#funds, ...turnedTo(funded, 0) };
      left = counters.filter((one) => !funded.includes(one));
    }
  }

  /**
   * Handles a start state in which only one of the two requests succeeds. Tops up numbers such as a balance until both
   * succeed. Returns the numbers that needed no top-up, because the search must still look for their limits.
   */
  async #fundStart(): Promise<readonly Counter[]> {
    const { counters } = this.#probe;
    const funds = counters.filter(({ refill }) => refill !== undefined);
    for (const some of [...funds.map((one) => [one]), funds]) {
      const offsets = Object.fromEntries(some.map(({ id, refill = 0 }) => [id, refill]));
      if (some.length === 0 || some.length === counters.length || (await this.#headroomAt(offsets)) !== "both")
        continue;
      this.#funds = offsets;
      Object.assign(this.stops, turnedTo(some, 0));
      return counters.filter((one) => !some.includes(one));
    }
    return [];
  }

  #scaleOf(counters: readonly Counter[]) {
    const length = Math.max(...counters.map(({ marks = [] }) => marks.length));
    const lists = Array.from({ length }, (_, at) => counters.flatMap(({ marks }) => marks?.[at] ?? []));
    const known = this.#isFirst ? [this.#accepted - 1] : [];
    const reaches = counters.map(({ reach }) => reach);
    // Also try the end of each number's range, such as the most rows that the search may add. Past that end, the search
    // simulates more requests by writing larger amounts into those rows, and a database constraint may reject them.
    const ends = reaches.flatMap((reach) => [reach, reach + 2]);
    return { reach: Math.max(...reaches), marks: [known, ...lists, ends] };
  }

  get #isFirst(): boolean {
    return Object.keys(this.stops).length === 0;
  }

  /** Saves a limit, with the fewest database edits that reach it. Skips a limit that repeated requests have reached. */
  async #keep(counters: readonly Counter[], binding: readonly Counter[], offset: number): Promise<void> {
    const isFirst = this.#isFirst;
    Object.assign(this.stops, turnedTo(binding, offset));
    if (isFirst && offset === this.#accepted - 1) return;
    const few = turnedTo(binding, offset);
    const offsets = (await this.#headroomAt(few)) === "one" ? few : turnedTo(counters, offset);
    this.limits.push({ stored: { ...this.#funds, ...offsets } });
  }

  /**
   * Tries to reach the first limit by sending a larger amount, instead of by editing the database.
   * A reproduction script can send a larger amount, but it cannot edit the database.
   */
  async #preferAmount(): Promise<void> {
    const [offset, next = Infinity] = [...new Set(Object.values(this.stops))].sort((one, other) => one - other);
    // Give up if two requests with the larger amount would exceed both the first limit, such as a balance, and the next
    // one, such as a daily cap. A safe check of the cap could then refuse one request and hide a race on the balance.
    if (offset === undefined || next <= 2 * offset) return;
    for (const parameter of this.#probe.amounts) {
      if (!(await this.#endsAt(parameter, offset))) continue;
      this.limits[0] = { amount: { id: parameter.id, offset } };
      return;
    }
  }

  /**
   * Editing the database has reached a limit after `offset` steps. Tells whether raising the request's amount by as
   * many steps reaches the same limit. The larger amount may hit a different one, such as a maximum per request.
   */
  async #endsAt({ id, reach }: Parameter, offset: number): Promise<boolean> {
    const headroomAt = (to: number) => this.#probe.headroom({ amount: { id, offset: to } });
    if (offset > reach || (await headroomAt(offset)) !== "one") return false;
    return (await headroomAt(offset + 1)) === "none" || (await headroomAt(offset - 1)) === "both";
  }

  /** Lowers stored maximums, such as `max_seats`. That is faster than adding enough rows to reach them. */
  async #lowerQuotas(): Promise<void> {
    if (this.#accepted === 1 && this.#isFirst) return;
    for (const quota of this.#probe.quotas) {
      const { id } = quota;
      if (Object.values(this.stops).some((offset) => quota.isReachedAt(offset))) continue;
      const { offset, headroom } = await edgeOf(quota, (to) => this.#headroomAt({ [id]: to }));
      if (headroom === "one") this.limits.push({ stored: { ...this.#funds, [id]: offset } });
      if (headroom === "both") this.free.push(id);
    }
  }

  /** Sends larger amounts to reach a limit that database edits cannot reach, such as a ledger's running balance. */
  async #raiseAmounts(): Promise<void> {
    const { amounts, headroom: headroomOf, repeat, mayHideCounter } = this.#probe;
    for (const parameter of mayHideCounter || this.open.length > 0 ? amounts : []) {
      const at = (offset: number) => ({ amount: { id: parameter.id, offset } });
      const { accepted, offset, headroom } = await edgeOf(parameter, (to) => headroomOf(at(to)));
      if (headroom === "one") return void this.limits.push(at(offset));
      // The service may have a maximum per request, so that no single amount can use up the balance.
      // So send the largest accepted amount repeatedly, until the service refuses it.
      const count = (accepted > 0 && (await repeat?.(at(accepted)))) || Infinity;
      if (count < Infinity) return void this.limits.push({ ...at(accepted), repeats: count - 1 });
    }
  }

  async #headroomAt(offsets: Offsets): Promise<Headroom> {
    const stored = { ...this.#funds, ...offsets };
    const id = JSON.stringify(Object.entries(stored).sort());
    const headroom = this.#headrooms.get(id) ?? (await this.#probe.headroom({ stored }));
    this.#headrooms.set(id, headroom);
    return headroom;
  }
}
