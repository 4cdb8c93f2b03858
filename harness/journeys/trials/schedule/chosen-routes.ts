/** Applies `--route` and `--shard` to the requests of a recording. */
import { isInShard, namesRoute, noSuchRoute, type RouteChoice } from "../../../model/run/route-choice.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { TestFailure } from "../../record/record-test.ts";

export class ChosenRoutes {
  readonly #choice: RouteChoice;
  /** Maps each route seen so far to the names that earlier releases gave it. */
  readonly #formerNames = new Map<string, Set<string>>();
  /** One fallback route for each journey, which a shard tests if no route was assigned to it. */
  readonly spares = new Map<string, string>();

  constructor(choice: RouteChoice = {}) {
    this.#choice = choice;
  }

  wants(journey: string, { route, formerName, answer }: JourneyRequest): boolean {
    const { routes, shard } = this.#choice;
    this.#formerNames.set(route, (this.#formerNames.get(route) ?? new Set<string>()).add(formerName));
    if (routes?.every((text) => !this.#names(text, route))) return false;
    if (shard === undefined) return true;
    if (answer !== "untested") this.spares.set(journey, route);
    return isInShard(route, shard);
  }

  /**
   * Throws if a `--route` value matches no tested route.
   * With `--shard`, any recorded route counts, since another shard may test it.
   */
  check(tested: readonly string[]): void {
    const { routes = [], shard } = this.#choice;
    const recorded = shard ? [...this.#formerNames.keys()] : tested;
    const text = routes.find((one) => !recorded.some((route) => this.#names(one, route)));
    if (text !== undefined)
      throw new TestFailure(
        "usage",
        noSuchRoute(
          text,
          [...this.#formerNames.keys()].filter((route) => !namesRoute(text, route)),
        ),
      );
  }

  /** Whether a `--route` value matches the route, by its current name or by its name in earlier releases. */
  #names(text: string, route: string): boolean {
    return [route, ...(this.#formerNames.get(route) ?? [])].some((name) => namesRoute(text, name));
  }
}
