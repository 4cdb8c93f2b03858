/** For a journey, a scenario id selects the trials and checks that test the same situation. */

import { PHASES } from "../../journeys/trials/columns/list.ts";
import { isKeySituation, KEY_SITUATIONS } from "../../model/run/key-checks.ts";
import { isChosen, type RouteChoice } from "../../model/run/route-choice.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { chosenAmong, loadScenarios } from "../scenarios.ts";
import { withRouteChoice } from "./route-selection.ts";

interface Ids {
  readonly only?: readonly string[] | undefined;
  readonly except?: readonly string[] | undefined;
}

/** The chosen scenarios. They include the `journey` scenario if an id selects any of its trials. */
export async function chosenScenarios({ only, except }: Ids, routes: RouteChoice): Promise<readonly Scenario[]> {
  const all = await loadScenarios();
  const chosen = chosenAmong(all, only, except);
  const headings = all
    .filter(({ id }) => isKeySituation(id))
    .map(({ id, title, requirement }) => ({ id, title, requirement }));
  const selectable = [
    ...PHASES.flatMap(({ scenarios }) => (scenarios ? [scenarios] : [])),
    ...Object.keys(KEY_SITUATIONS).map((id) => [id]),
  ];
  const hasJourney = selectable.some((ids) => isChosen(ids, { only, except }));
  return all
    .filter((one) => chosen.includes(one) || (one.id === "journey" && hasJourney))
    .map((one) => withRouteChoice(one, { ...routes, scenarios: { only, except, headings } }));
}
