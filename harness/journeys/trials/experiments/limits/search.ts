/**
 * The search for limits. It looks for states in which each of two requests works alone, but not after the other.
 *
 * Two requests can race only for a value that they change: a stored number, or a sum or count of rows. We call such a
 * value a gauge. Take a payment of 10 from a balance of 500, with a daily cap of 2,000.
 *
 * 1. All gauges advance together, as earlier payments would move them. After 49 steps, only one payment fits.
 * 2. With the balance reset, both payments work again. So that limit was the balance, which now stays funded.
 * 3. The other gauges advance further. After 199 steps, the sum of today's payments allows only one more.
 * 4. The remaining gauges cause no refusal, so there is no further limit.
 */

import { edgeOf, type Room } from "./edge.ts";
import {
  type Dial,
  type Found,
  type Gauge,
  type Limit,
  type LimitProbe,
  OWN_ROWS,
  type Positions,
  turnedTo,
} from "./limit-probe.ts";
import { stoppersOf } from "./stoppers.ts";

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
  readonly #rooms = new Map<string, Room>();
  /**
   * The stored numbers whose limit is already found, such as a balance.
   * They stay at values that allow both requests, so that the search can find the limits of the other numbers.
   */
  #funds: Positions = {};
  /** How many requests the service accepts one after another, without any edit of its data. */
  #accepted = Infinity;

  constructor(probe: LimitProbe) {
    this.#probe = probe;
  }

  async run(): Promise<void> {
    const { hasRoom, repeat } = this.#probe;
    this.#accepted = (await repeat?.({})) ?? (hasRoom ? Infinity : 1);
    if (this.#accepted === 0) return;
    // If the service accepts only one request, the recorded state is at the limit, and the ordinary races cover it.
    if (this.#accepted > 1 && this.#accepted < Infinity) this.limits.push({ repeats: this.#accepted - 1 });
    await this.#advanceGauges();
    if (this.#accepted === Infinity) await this.#preferAmount();
    const { length } = this.limits;
    await this.#lowerCeilings();
    if (this.limits.length === 0 && this.#accepted > 1) await this.#raiseAmounts();
    for (const limit of this.limits.slice(length)) if (await this.#isOfOpenGauge(limit)) this.open = [];
    if (this.#accepted > 1 || !this.#isFirst) await this.#lowerRemainders();
  }

  async #lowerRemainders(): Promise<void> {
    for (const { id, reach, isTotalled, hasMore } of this.#probe.remainders ?? []) {
      const { position, room } = await edgeOf({ reach }, (to) => this.#roomAt({ [id]: to }));
      if (room === "one") this.limits.push({ stored: { ...this.#funds, [id]: position } });
      if (isTotalled && (room === "unknown" || (room === "both" && hasMore))) this.open.push(id);
    }
  }

  /**
   * `this.open` lists the numbers whose limit the search could not reach by editing them. If it has one entry, this
   * tells whether the given limit, found in another way, belongs to that number. It does if changing all the other
   * numbers does not move the limit.
   */
  async #isOfOpenGauge({ stored }: Limit): Promise<boolean> {
    const { gauges } = this.#probe;
    if (this.open.length !== 1) return false;
    // This limit was reached by sending a larger amount, which adds no rows. So it can be a limit on any number except
    // a count of rows. A count is the only kind of number without a `refill`.
    if (!stored) return gauges.some(({ id, refill }) => this.open.includes(id) && refill !== undefined);
    const further = gauges
      .filter(({ id }) => id in this.stops || this.free.includes(id))
      .map(({ id, refill = -2 }) => [id, Math.min(-refill, this.stops[id] ?? Infinity)]);
    return (await this.#roomAt({ ...stored, ...Object.fromEntries(further) })) === "one";
  }

  async #advanceGauges(): Promise<void> {
    let left = this.#accepted > 1 ? this.#probe.gauges : await this.#fundStart();
    while (left.length > 0) {
      const gauges = left;
      const { position, room } = await edgeOf(this.#scaleOf(gauges), (to) => this.#roomAt(turnedTo(gauges, to)));
      // No limit was found, but the rows that the search added refer to customers who do not exist, so a query with a
      // join may have skipped them. Try again with rows that belong to the first request's customer.
      if (room === "both" && !this.#funds[OWN_ROWS] && gauges.some(({ hasOtherOwner }) => hasOtherOwner)) {
        this.#funds = { ...this.#funds, [OWN_ROWS]: 1 };
        continue;
      }
      if (room === "both") return void this.free.push(...gauges.map(({ id }) => id));
      const stoppers = await stoppersOf(gauges, position, async (to) => (await this.#roomAt(to)) === "both");
      if (room === "one") await this.#keep(gauges, stoppers, position);
      if (room === "unknown")
        this.open.push(...stoppers.flatMap(({ id, isTotalled, isRead }) => (isTotalled || isRead ? id : [])));
      // Several numbers may run out together, such as a balance and the sum of its ledger. Reset all of them, because
      // the service may need them to be equal. But if a recorded request refills only one of them, reset only that one.
      const refilled = stoppers.filter(({ isRefilled }) => isRefilled);
      const funded = refilled.length > 0 ? refilled : stoppers;
      this.#funds = { ...this.#funds, ...turnedTo(funded, 0) };
      left = gauges.filter((one) => !funded.includes(one));
    }
  }

  /**
   * Handles a start state in which only one of the two requests succeeds. Tops up numbers such as a balance until both
   * succeed. Returns the numbers that needed no top-up, because the search must still look for their limits.
   */
  async #fundStart(): Promise<readonly Gauge[]> {
    const { gauges } = this.#probe;
    const funds = gauges.filter(({ refill }) => refill !== undefined);
    for (const some of [...funds.map((one) => [one]), funds]) {
      const positions = Object.fromEntries(some.map(({ id, refill = 0 }) => [id, refill]));
      if (some.length === 0 || some.length === gauges.length || (await this.#roomAt(positions)) !== "both") continue;
      this.#funds = positions;
      Object.assign(this.stops, turnedTo(some, 0));
      return gauges.filter((one) => !some.includes(one));
    }
    return [];
  }

  #scaleOf(gauges: readonly Gauge[]) {
    const length = Math.max(...gauges.map(({ marks = [] }) => marks.length));
    const lists = Array.from({ length }, (_, at) => gauges.flatMap(({ marks }) => marks?.[at] ?? []));
    const known = this.#isFirst ? [this.#accepted - 1] : [];
    const reaches = gauges.map(({ reach }) => reach);
    // Also try the end of each number's range, such as the most rows that the search may add. Past that end, the search
    // simulates more requests by writing larger amounts into those rows, and a database constraint may reject them.
    const ends = reaches.flatMap((reach) => [reach, reach + 2]);
    return { reach: Math.max(...reaches), marks: [known, ...lists, ends] };
  }

  get #isFirst(): boolean {
    return Object.keys(this.stops).length === 0;
  }

  /** Saves a limit, with the fewest database edits that reach it. Skips a limit that repeated requests have reached. */
  async #keep(gauges: readonly Gauge[], stoppers: readonly Gauge[], position: number): Promise<void> {
    const isFirst = this.#isFirst;
    Object.assign(this.stops, turnedTo(stoppers, position));
    if (isFirst && position === this.#accepted - 1) return;
    const few = turnedTo(stoppers, position);
    const positions = (await this.#roomAt(few)) === "one" ? few : turnedTo(gauges, position);
    this.limits.push({ stored: { ...this.#funds, ...positions } });
  }

  /**
   * Tries to reach the first limit by sending a larger amount, instead of by editing the database.
   * A reproduction script can send a larger amount, but it cannot edit the database.
   */
  async #preferAmount(): Promise<void> {
    const [position, next = Infinity] = [...new Set(Object.values(this.stops))].sort((one, other) => one - other);
    // Give up if two requests with the larger amount would exceed both the first limit, such as a balance, and the next
    // one, such as a daily cap. A safe check of the cap could then refuse one request and hide a race on the balance.
    if (position === undefined || next <= 2 * position) return;
    for (const dial of this.#probe.amounts) {
      if (!(await this.#endsAt(dial, position))) continue;
      this.limits[0] = { amount: { id: dial.id, position } };
      return;
    }
  }

  /**
   * Editing the database has reached a limit after `position` steps. Tells whether raising the request's amount by as
   * many steps reaches the same limit. The larger amount may hit a different one, such as a maximum per request.
   */
  async #endsAt({ id, reach }: Dial, position: number): Promise<boolean> {
    const roomAt = (to: number) => this.#probe.room({ amount: { id, position: to } });
    if (position > reach || (await roomAt(position)) !== "one") return false;
    return (await roomAt(position + 1)) === "none" || (await roomAt(position - 1)) === "both";
  }

  /** Lowers stored maximums, such as `max_seats`. That is faster than adding enough rows to reach them. */
  async #lowerCeilings(): Promise<void> {
    if (this.#accepted === 1 && this.#isFirst) return;
    for (const ceiling of this.#probe.ceilings) {
      const { id } = ceiling;
      if (Object.values(this.stops).some((position) => ceiling.isReachedAt(position))) continue;
      const { position, room } = await edgeOf(ceiling, (to) => this.#roomAt({ [id]: to }));
      if (room === "one") this.limits.push({ stored: { ...this.#funds, [id]: position } });
      if (room === "both") this.free.push(id);
    }
  }

  /** Sends larger amounts to reach a limit that database edits cannot reach, such as a ledger's running balance. */
  async #raiseAmounts(): Promise<void> {
    const { amounts, room: roomOf, repeat, mayHideGauge } = this.#probe;
    for (const dial of mayHideGauge || this.open.length > 0 ? amounts : []) {
      const at = (position: number) => ({ amount: { id: dial.id, position } });
      const { accepted, position, room } = await edgeOf(dial, (to) => roomOf(at(to)));
      if (room === "one") return void this.limits.push(at(position));
      // The service may have a maximum per request, so that no single amount can use up the balance.
      // So send the largest accepted amount repeatedly, until the service refuses it.
      const count = (accepted > 0 && (await repeat?.(at(accepted)))) || Infinity;
      if (count < Infinity) return void this.limits.push({ ...at(accepted), repeats: count - 1 });
    }
  }

  async #roomAt(positions: Positions): Promise<Room> {
    const stored = { ...this.#funds, ...positions };
    const id = JSON.stringify(Object.entries(stored).sort());
    const room = this.#rooms.get(id) ?? (await this.#probe.room({ stored }));
    this.#rooms.set(id, room);
    return room;
  }
}
