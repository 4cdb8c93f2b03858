/** `--only` and `--except`. For a journey, a scenario id selects the trials and checks that test the same situation. */

import { PHASES } from "../../journeys/trials/columns/list.ts";
import { isKeySituation, KEY_SITUATIONS } from "../../model/run/key-checks.ts";
import { isChosen, type RouteChoice, type ScenarioChoice } from "../../model/run/route-choice.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { JOURNEY } from "../../model/run/test-choice.ts";
import { chosenAmong, loadScenarios, withJourney } from "../scenarios.ts";

type Ids = Omit<ScenarioChoice, "headings">;

export interface ChosenTests {
  /** The ids that the options leave. */
  readonly ids: readonly string[];
  readonly scenarios: readonly Scenario[];
  /** Undefined if no id selects a trial or a check of a journey. */
  readonly journeys: RouteChoice | undefined;
}

/** Throws if an id is unknown, or if nothing is left. */
export async function chosenTests({ only, except }: Ids, routes: RouteChoice = {}): Promise<ChosenTests> {
  const all = await loadScenarios();
  const ids = chosenAmong(withJourney(all), only, except).map(({ id }) => id);
  const selectable = [
    ...PHASES.flatMap(({ scenarios }) => (scenarios ? [scenarios] : [])),
    ...Object.keys(KEY_SITUATIONS).map((id) => [id]),
  ];
  const hasJourneys = ids.includes(JOURNEY.id) || selectable.some((own) => isChosen(own, { only, except }));
  return {
    ids,
    scenarios: all.filter(({ id }) => ids.includes(id)),
    journeys: hasJourneys ? { ...routes, scenarios: await scenarioChoiceOf({ only, except }) } : undefined,
  };
}

export async function scenarioChoiceOf({ only, except }: Ids): Promise<ScenarioChoice> {
  const ofKeys = (await loadScenarios()).filter(({ id }) => isKeySituation(id));
  return { only, except, headings: ofKeys.map(({ id, title, requirement }) => ({ id, title, requirement })) };
}
