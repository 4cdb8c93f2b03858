/** Finds and describes the phases that the user has left out. */
import type { ScenarioChoice } from "../../../model/run/route-choice.ts";
import { isChosen } from "../../../model/run/route-choice.ts";
import { PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";

export function isPhaseChosen({ scenarios }: ListedPhase, choice: ScenarioChoice | undefined): boolean {
  return scenarios === undefined || isChosen(scenarios, choice);
}

/** Describes the phases that `--only` or `--except` excludes, in one sentence. Empty if none is excluded. */
export function unchosenInWords(choice: ScenarioChoice | undefined): readonly string[] {
  const titles = (all: readonly { title: string }[]): string => all.map(({ title }) => title).join(", ");
  const left = PHASES.filter((one) => !isPhaseChosen(one, choice));
  const chosen = PHASES.filter((one) => one.scenarios && isPhaseChosen(one, choice));
  if (left.length === 0) return [];
  return [
    choice?.only
      ? `--only left out all trials but ${titles([{ title: "repeats" }, ...chosen])}`
      : `--except left out ${titles(left)}`,
  ];
}
