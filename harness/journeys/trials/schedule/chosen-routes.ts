/** Applies `--route` and `--shard` to the requests of a recording. */
import { namesRoute, noSuchRoute, type RouteChoice } from "../../../model/run/route-choice.ts";
import { type DealtRoute, type RouteDeal, RouteDealer } from "../../../model/run/route-deal.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { TestFailure } from "../../record/record-test.ts";

/** These requests seldom write, and how many of them a test sends may depend on timing. */
const READING = ["GET", "HEAD", "OPTIONS"];

export function dealtRouteOf({ route, onceBy, measuredKey }: JourneyRequest): DealtRoute {
  // Ignore a key that an experiment found. Another shard may get another result, and all must split routes alike.
  return { route, isPromised: onceBy !== undefined && !measuredKey };
}

export class ChosenRoutes {
  readonly #choice: RouteChoice;
  readonly #dealer: RouteDealer | undefined;
  /** Maps each route seen so far to its other names. */
  readonly #aliases = new Map<string, Set<string>>();
  readonly #likelyWriters = new Set<string>();
  /** One fallback route for each journey, which a shard tests if no route was assigned to it. */
  readonly spares = new Map<string, string>();

  constructor(choice: RouteChoice = {}) {
    this.#choice = choice;
    this.#dealer = choice.shard && new RouteDealer(choice.shard);
  }

  /**
   * Divides a journey's routes among the shards, based on its first recording. Returns undefined without `--shard`.
   * `--since` does not change which shard gets a route. But the result lists only the routes that `--since` selects, so
   * that the `merge` command can detect shards whose selections differ.
   */
  deal(
    journey: string,
    all: readonly JourneyRequest[],
    isSelected: (one: JourneyRequest) => boolean,
  ): RouteDeal | undefined {
    const dealer = this.#dealer;
    if (dealer === undefined) return undefined;
    const chosen = all.filter(({ route }) => this.#isNamed(route));
    const tested = chosen.filter(({ answer }) => answer !== "untested");
    dealer.deal(
      tested
        .filter(({ request, response }) => !READING.includes(request.method) && response.status < 400)
        .map(dealtRouteOf),
    );
    const writing = tested.filter(({ changes }) => changes.length > 0);
    const spare = writing.findLast(({ request }) => !READING.includes(request.method)) ?? writing[0] ?? tested.at(-1);
    if (spare) this.spares.set(journey, spare.route);
    const routesOf = (some: readonly JourneyRequest[], isOwn: boolean): readonly string[] =>
      [...new Set(some.filter(isSelected).map(({ route }) => route))].filter((route) => dealer.isOwn(route) === isOwn);
    return { journey, own: routesOf(chosen, true), left: routesOf(writing, false) };
  }

  wants(request: JourneyRequest): boolean {
    this.#noteName(request);
    if (this.#choice.share) return this.#choice.share.routes.includes(request.route);
    return this.#isNamed(request.route) && (this.#dealer?.isOwn(request.route) ?? true);
  }

  noteRecording(all: readonly JourneyRequest[]): void {
    for (const one of all) {
      this.#noteName(one);
      if (!READING.includes(one.request.method) || one.changes.length > 0) this.#likelyWriters.add(one.route);
    }
  }

  /** Like `check`, before the trials of the last journey. `known` has the routes whose baselines write. */
  checkEarly(known: readonly string[]): void {
    this.check([...this.#likelyWriters, ...known]);
  }

  /**
   * Throws if a `--route` value matches no tested route.
   * With `--shard` or without `tested`, any recorded route counts, because the run may leave it out.
   */
  check(tested: readonly string[] | undefined): void {
    const { routes = [], shard } = this.#choice;
    const recorded = shard || !tested ? [...this.#aliases.keys()] : tested;
    const text = routes.find((one) => !recorded.some((route) => this.#names(one, route)));
    if (text !== undefined)
      throw new TestFailure(
        "usage",
        noSuchRoute(
          text,
          [...this.#aliases.keys()].filter((route) => !namesRoute(text, route)),
        ),
      );
  }

  #noteName({ route, alias }: JourneyRequest): void {
    this.#aliases.set(route, (this.#aliases.get(route) ?? new Set<string>()).add(alias));
  }

  #isNamed(route: string): boolean {
    return this.#choice.routes?.some((text) => this.#names(text, route)) ?? true;
  }

  /** Whether a `--route` value matches the route, by any of its names. */
  #names(text: string, route: string): boolean {
    return [route, ...(this.#aliases.get(route) ?? [])].some((name) => namesRoute(text, name));
  }
}
