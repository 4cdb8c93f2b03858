/** Finds and describes the phases that the user has left out. */
import type { ScenarioChoice } from "../../../model/run/route-choice.ts";
import { isChosen } from "../../../model/run/route-choice.ts";
import { PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";

export function isPhaseChosen({ scenarios }: ListedPhase, choice: ScenarioChoice | undefined): boolean {
  return scenarios === undefined || isChosen(scenarios, choice);
}

/**
 * Explains why `--only` or `--except` skips a phase. The text says whether other trials of the same scorecard column
 * still run.
 */
export function whyUnchosen({ situation }: ListedPhase, choice: ScenarioChoice | undefined): string {
  const option = choice?.only ? "--only" : "--except";
  const hasSome = PHASES.some((one) => one.situation === situation && one.scenarios && isPhaseChosen(one, choice));
  return hasSome ? `${option} leaves out some trials of this column` : `${option} leaves trials out`;
}

/** Describes the phases that `--only` or `--except` excludes, in one sentence. Empty if none is excluded. */
export function unchosenInWords(choice: ScenarioChoice | undefined): readonly string[] {
  const titles = (all: readonly { title: string }[]): string => all.map(({ title }) => title).join(", ");
  const left = PHASES.filter((one) => !isPhaseChosen(one, choice));
  const chosen = PHASES.filter((one) => one.scenarios && isPhaseChosen(one, choice));
  if (left.length === 0) return [];
  return [
    choice?.only
      ? `--only limited the run to these kinds of trials: ${titles([{ title: "repeats" }, ...chosen])}`
      : `--except left out ${titles(left)}`,
  ];
}
