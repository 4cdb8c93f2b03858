/** Applies `--route` and `--shard` to the requests of a recording. */
import { isInShard, namesRoute, noSuchRoute, type RouteChoice } from "../../../model/run/route-choice.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { TestFailure } from "../../record/record-test.ts";

export class ChosenRoutes {
  readonly #choice: RouteChoice;
  /** By route, for each route that was seen. */
  readonly #formerNames = new Map<string, string>();
  /** A route that any shard may test, by its journey. */
  readonly spares = new Map<string, string>();

  constructor(choice: RouteChoice = {}) {
    this.#choice = choice;
  }

  wants(journey: string, { route, formerName, answer }: JourneyRequest): boolean {
    const { routes, shard } = this.#choice;
    this.#formerNames.set(route, formerName);
    if (routes?.every((text) => !this.#names(text, route))) return false;
    if (shard === undefined) return true;
    if (answer !== "untested") this.spares.set(journey, route);
    return isInShard(route, shard);
  }

  /** Throws if a text of `--route` has named nothing. A shard knows the routes of the others only by their names. */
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

  /** A command of an earlier release may have the former name. */
  #names(text: string, route: string): boolean {
    return [route, this.#formerNames.get(route) ?? route].some((name) => namesRoute(text, name));
  }
}
