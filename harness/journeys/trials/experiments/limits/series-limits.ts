/** Finds the limits that a series of similar requests reaches. */

import type { AfterRepeats } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import type { Headroom } from "./edge.ts";
import { storedHeadroom } from "./headroom.ts";
import type { Setting } from "./limit-probe.ts";
import { createsCounter } from "./moves.ts";
import { amountParametersOf, FEW_TIMES, hasUsualSize } from "./raised-amounts.ts";
import { limitsOf } from "./route-limits.ts";
import { acceptedOf, type SeriesKind, seriesOf, startAfter, storedOfSeries } from "./series.ts";
import { editOf } from "./stored-edits.ts";
import { unreadMoves } from "./stored-probe.ts";

interface Wanted {
  /**
   * The request that creates an object for each request of the series, if they need one, as each payment needs an
   * order. The search for limits then raises the amounts in this creating request, such as the order's total.
   */
  readonly maker?: JourneyRequest;
  /** The maximum number of real requests in a series. */
  readonly most: number;
  readonly readsWhatItWrites: boolean;
}

export async function seriesLimits(
  route: JourneyRoute,
  { maker, most, readsWhatItWrites }: Wanted,
): Promise<readonly AfterRepeats[]> {
  const kindOf = ({ amount }: Setting, objects: number): SeriesKind => ({
    ...(maker && { objects }),
    ...(amount && { raised: { field: amount.id, times: amount.offset + 1 } }),
  });
  const series = await seriesOf(route, kindOf({}, 2));
  // Skip a route whose request cannot be repeated on its own, such as a checkout that needs a new cart each time.
  // `pair-trials.ts` tests the races of such routes.
  if (series === null) return [];
  const recorded = await storedOfSeries(route, series, { ...kindOf({}, 2), repeats: 0 });
  const start = { ...kindOf({}, 2), repeats: !maker && createsCounter(recorded.numbers.changes) ? 1 : 0 };
  const stored = start.repeats > 0 ? await storedOfSeries(route, series, start) : recorded;
  const members = [join(route, series.nth(start.repeats + 1)), join(route, series.nth(start.repeats + 2))] as const;
  const amounts = amountParametersOf(maker ?? route.request);
  // If each request needs its own object, such as an order, the first request uses the recorded order and its amount.
  // Only the new orders after it have raised amounts, so the two racing requests come after that first request.
  const first = maker ? 1 : 0;
  const headrooms = new Map<string, Headroom>();
  const amountHeadroom = async (amount: NonNullable<Setting["amount"]>): Promise<Headroom> => {
    const [id, few] = [JSON.stringify(amount), { ...amount, offset: FEW_TIMES - 1 }];
    const isRisky = amount.offset > few.offset && amounts.some((one) => one.id === amount.id && one.isRisky);
    if (isRisky && (await amountHeadroom(few)) === "none") return "none";
    const headroom = headrooms.get(id) ?? (await headroomOf(route, kindOf({ amount }, first + 2), first));
    headrooms.set(id, headroom);
    return headroom;
  };
  const limits = await limitsOf(route, {
    name: { id: maker ? "several objects" : "a series of requests" },
    stored,
    moves: [...stored.checked, ...unreadMoves(route, stored)],
    amounts,
    mayHideCounter: readsWhatItWrites,
    headroom: ({ amount, stored: offsets = {} }) =>
      amount ? amountHeadroom(amount) : storedHeadroom(route, stored, members, offsets),
    repeat: (setting) => repeat(route, kindOf(setting, most), most),
  });
  return limits.map(({ repeats, stored: offsets, ...setting }) => {
    if (offsets) return { ...start, edit: { positions: offsets, words: editOf(stored.numbers, offsets).words } };
    return { ...kindOf(setting, repeats === undefined ? first + 2 : most), repeats: repeats ?? first };
  });
}

/**
 * Sends a series of requests, and counts those before the first refusal. If a request seems to violate one of the
 * `rules` in the target file, that request is sent again on its own, to confirm and report the violation.
 */
async function repeat(route: JourneyRoute, kind: SeriesKind, most: number): Promise<number> {
  const series = await seriesOf(route, kind);
  if (series === null) return Infinity;
  const heldFor = new Map<string, number>();
  const accepted = await acceptedOf(route, series, most, heldFor);
  for (const repeats of new Set(heldFor.values())) {
    const { one, story, start } = await startAfter(route, series, { ...kind, repeats, hasRoom: true });
    await route.baselines.of([one], { story, start });
    await route.run.tryBaselineBreaches();
  }
  return accepted;
}

/**
 * Sends two requests with a raised amount, and tells how many of them the service accepts.
 * A server error does not count as reaching a limit, because the amount may be too large for the service to handle.
 */
async function headroomOf(route: JourneyRoute, kind: SeriesKind, first: number): Promise<Headroom> {
  const series = await seriesOf(route, kind);
  let headroom: Headroom = "none";
  if (series === null || series.length < first + 2) return headroom;
  await route.plays.send(sequenceTrial("clean", [], series.from), async (play) => {
    const send = async (nth: number) => (await play.send([join(route, series.nth(nth))], 0))[0]?.reading;
    for (let nth = 1; nth <= first + 1; nth += 1) if ((await send(nth)) !== "success") return;
    if (!(await hasUsualSize(play, route.request, first + 1))) return;
    const reading = await send(first + 2);
    headroom = reading === "success" ? "both" : reading === "refusal" && !play.hasMetRateLimit ? "one" : "none";
  });
  await route.target.waits.settle(route.learnt.quietMs);
  return headroom;
}
