/** The step that `--route` names. Without it, a bench measures one step for each route with a key. */
import { Failure } from "../../core/fail.ts";
import { namesRoute } from "../../model/run/route-choice.ts";
import { isRead, type Journey, type JourneyStep, routesOf } from "./journey.ts";

/** No route has a key, so there is nothing to measure without `--route`. */
export class NoKeyedRoute extends Failure {}

/** Returns the steps in journey order. It also cuts each journey after its last chosen step. */
export function chooseSteps(journeys: readonly Journey[], route: string | undefined): readonly JourneyStep[] {
  const writers = journeys.flatMap(({ steps }) => steps).filter((one) => !isRead(one));
  const found = writers.filter((one) =>
    route === undefined ? one.hasKey && one.isOnce : namesRoute(route, one.route),
  );
  const routes = routesOf(found);
  if (route === undefined && routes.length === 0)
    throw new NoKeyedRoute(
      "usage",
      `found no route with a key. To measure another route, name it with --route: ${routesOf(writers).join(", ")}`,
    );
  if (route !== undefined && routes.length !== 1) {
    const what = routes.length > 0 ? "several routes match" : "no route that writes matches";
    const expected = routes.length > 0 ? routes : routesOf(writers);
    throw new Failure("usage", `--route: ${what} ${JSON.stringify(route)}. Expected one of: ${expected.join(", ")}`);
  }
  return bestOfEach(journeys, found);
}

/** Chooses the steps of the base that the branch measures too. It leaves out those that have no key on the base. */
export function stepsLike(journeys: readonly Journey[], ofBranch: readonly JourneyStep[]): readonly JourneyStep[] {
  const isAlike = (one: JourneyStep): boolean =>
    one.isOnce && ofBranch.some(({ route, hasKey }) => route === one.route && (one.hasKey || !hasKey));
  return bestOfEach(journeys, journeys.flatMap(({ steps }) => steps).filter(isAlike));
}

function bestOfEach(journeys: readonly Journey[], found: readonly JourneyStep[]): readonly JourneyStep[] {
  const best = routesOf(found).map((name) => bestOf(found.filter((one) => one.route === name)));
  const chosen = found.filter((one) => best.includes(one));
  for (const journey of journeys)
    journey.steps = journey.steps.slice(0, journey.steps.findLastIndex((one) => chosen.includes(one)) + 1);
  return chosen;
}

/** Prefers a step with its key in a header, because that key can be removed for a baseline. */
function bestOf(steps: readonly JourneyStep[]): JourneyStep | undefined {
  const once = steps.filter(({ isOnce }) => isOnce);
  return once.find(({ keyHeaders }) => keyHeaders.length > 0) ?? once[0] ?? steps[0];
}
