/**
 * Finds out whether the items of a list are operations. They are if all of this holds:
 *
 * 1. `[a]` has an effect that a second request with `[a]` skips. An order books its lines again.
 * 2. `[b]` then takes effect, and `[a]` is still skipped. A PUT replaces its list.
 * 3. `[a, b]` does what `[a]` and `[b]` do in turn.
 * 4. The item has an id of its own, or `[a, b]` makes a later `[a]` or `[b]` a repeat. An order may be known by its hash.
 */

import type { ItemWork } from "../../../../model/run/batch.ts";
import { type StateChange, type StateDifference, siteOfDifference } from "../../../../model/run/state-changes.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { BatchProbe } from "./batch-probe.ts";
import { doubledItems, hasOwnId, itemsLike } from "./other-items.ts";

/** Limits the guesses for one further item. */
const GUESSES_MAX = { recorded: 2, all: 8 };

export interface Batch {
  /** Different operations. The stores may have room for only two. */
  readonly items: { readonly a: string; readonly b: string; readonly c: string | undefined };
  readonly work: ItemWork;
  /** Whether `[a, a]` means two pieces of `a`, as in a cart. */
  readonly countsPieces: boolean;
}

/** Undefined if the list is no batch. A text says why the experiment could not decide. */
export async function batchIn(
  route: JourneyRoute,
  probe: BatchProbe,
  recorded: readonly string[],
): Promise<Batch | string | undefined> {
  const [a = ""] = recorded;
  const isOwn = hasOwnId(route.request, a);
  if (!(await probe.isAccepted([[a]]))) return isOwn ? "the service refuses a copy with one item" : undefined;
  const repeated = await probe.differences([[a], [a]], [[a]]);
  const addsUp = ({ side, change }: StateDifference) => side === "other" && amountsIn(route, [change]).length > 0;
  if (!isOwn && repeated.some(addsUp)) return undefined;
  const skipped = without({ places: await placesOf(route, probe, a), varying: {} }, repeated);
  if (await probe.endAlike([[a]], [], skipped)) return undefined;

  const b = await nextItem(route, probe, { recorded, earlier: [a], work: skipped });
  if (b === undefined) return isOwn ? "no second item took effect after the first one" : undefined;
  if (!(await probe.endAlike([[a], [b], [a]], [[a], [b]], skipped))) return undefined;
  if (!(await probe.isAccepted([[a, b]]))) return undefined;
  const work = await workOfItems(route, probe, [a, b], skipped);
  if (await probe.endAlike([[a, b]], [[a]], work)) return undefined;
  const isKnown = (item: string) => probe.endAlike([[a, b], [item]], [[a, b]], work);
  if (!isOwn && !(await isKnown(a)) && !(await isKnown(b))) return undefined;

  const c = await nextItem(route, probe, { recorded, earlier: [a, b], work });
  return { items: { a, b, c }, work, countsPieces: !isOwn && (await countsPieces(probe, a, work)) };
}

/** Where the item writes. The record of the request's key or a cache would make each request look like new work. */
async function placesOf({ run }: JourneyRoute, probe: BatchProbe, item: string): Promise<readonly string[]> {
  const places = new Set((await probe.changesOf([[item]])).map(({ place }) => place));
  const { records } = run;
  const effects = [...places].filter((place) => !records.includes(place));
  return effects.length > 0 ? effects : [...places];
}

/** Leaves out the columns that have other values, and the places that have other rows. */
function without({ places, varying }: ItemWork, differences: readonly StateDifference[]): ItemWork {
  const sites = differences.map(siteOfDifference);
  return {
    places: places.filter((place) => !sites.includes(place)),
    varying: { ...varying, ...Object.fromEntries(sites.map((site) => [site, "write"] as const)) },
  };
}

interface Search {
  readonly recorded: readonly string[];
  readonly earlier: readonly string[];
  readonly work: ItemWork;
}

async function nextItem(
  { request }: JourneyRoute,
  probe: BatchProbe,
  { recorded, earlier, work }: Search,
): Promise<string | undefined> {
  const unused = (items: readonly string[]) => [...new Set(items)].filter((item) => !earlier.includes(item));
  const guesses = unused([
    ...unused(recorded).slice(0, GUESSES_MAX.recorded),
    ...itemsLike(request, earlier.at(-1) ?? ""),
  ]);
  const before = earlier.map((item) => [item]);
  for (const item of guesses.slice(0, GUESSES_MAX.all)) {
    const batches = [...before, [item]];
    const hasRun = (await probe.isAccepted(batches)) && !(await probe.endAlike(batches, before, work));
    // A list may mix operations with items that rightly run each time.
    if (hasRun && (await probe.endAlike([...batches, [item]], batches, work))) return item;
  }
  return undefined;
}

/**
 * Leaves out what depends on how the items are grouped, such as a position or a copy of the body.
 * Booked amounts stay, because a batch may pay all its items with one call, or cost a fee.
 */
async function workOfItems(
  route: JourneyRoute,
  probe: BatchProbe,
  items: readonly string[],
  work: ItemWork,
): Promise<ItemWork> {
  const apart = items.map((item) => [item]);
  const changes = [...(await probe.changesOf([items])), ...(await probe.changesOf(apart))];
  const amounts = amountsIn(route, await probe.changesOf(apart.slice(0, 1)));
  const grouping = await probe.differences([items], apart, work);
  const ofBatch = grouping.flatMap(({ side, change }) => (side === "other" ? [] : change.place));
  const kept = without(
    work,
    grouping.filter((one) => one.change.kind !== "update" || !amounts.includes(siteOfDifference(one))),
  );
  const sums = amounts.filter(
    (site) => ofBatch.some((place) => site.startsWith(`${place}.`)) && !(site in work.varying),
  );
  const withSums = [...new Set(ofBatch)].filter((place) => sums.some((site) => site.startsWith(`${place}.`)));
  const columns = changes.flatMap(({ place, cells }) =>
    withSums.includes(place) ? Object.keys(cells).map((column) => `${place}.${column}`) : [],
  );
  const ignored = [...Object.keys(kept.varying), ...columns].filter(
    (site) => !sums.includes(site) && !withSums.includes(site),
  );
  return { places: [...kept.places, ...withSums], varying: Object.fromEntries(ignored.map((site) => [site, "write"])) };
}

/** The columns in which these changes book an amount. A 1 in a new row may only count the items of its request. */
function amountsIn({ run }: JourneyRoute, changes: readonly StateChange[]): readonly string[] {
  return run.judge
    .bookingsIn(run.record(), changes)
    .flatMap(({ place, column, cells = {} }) =>
      (column === undefined ? Object.keys(cells).filter((name) => cells[name] !== "1") : [column]).map(
        (name) => `${place}.${name}`,
      ),
    );
}

/** Whether `[a, a]` sets a count that `[a]` sets back, or equals `a` with twice its quantity. */
async function countsPieces(probe: BatchProbe, a: string, work: ItemWork): Promise<boolean> {
  if ((await probe.endAlike([[a, a]], [[a]], work)) || (await probe.endAlike([[a, a]], [], work))) return false;
  if (await probe.endAlike([[a, a], [a]], [[a]], work)) return true;
  for (const doubled of doubledItems(a)) if (await probe.endAlike([[a, a]], [[doubled]], work)) return true;
  return false;
}
