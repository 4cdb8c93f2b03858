/** Finds and describes the phases that a route has not had, by the choice of the user or for lack of time. */
import { grouped } from "../../core/grouped.ts";
import type { ScenarioChoice } from "../../model/run/route-choice.ts";
import { isChosen } from "../../model/run/route-choice.ts";
import type { CellGap } from "../../model/run/scorecard.ts";
import type { ListedPhase } from "./listed-phase.ts";
import { PHASES, TIERS } from "./phases.ts";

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

export const NOT_BEGUN = "the run ended before its first trial";

/** Describes which phases a route has finished and which it still lacks. Undefined if it has finished all. */
export function gapInWords(done: ReadonlySet<string>): string | undefined {
  const isDone = ({ title }: ListedPhase): boolean => done.has(title);
  if (TIERS.every(({ phases }) => phases.every(isDone))) return undefined;
  if (done.size === 0) return NOT_BEGUN;
  const had = TIERS.flatMap(({ title, phases }) =>
    phases.every(isDone) ? `all ${title}` : phases.filter(isDone).map((one) => one.title),
  );
  const lacks = TIERS.flatMap(({ title, phases }) => {
    const left = phases.filter((one) => !isDone(one));
    if (left.length <= 1) return left.map((one) => one.title);
    return left.length < phases.length ? `the other ${title}` : title;
  });
  return `no failure in ${had.join(", ")}. Not tested: ${lacks.join(", ")}`;
}

/** A cell earns its tick only with all of its phases, because a later trial may fail where the first ones pass. */
export function unfinishedCells(done: ReadonlySet<string>): readonly CellGap[] {
  return [...grouped(PHASES, ({ situation }) => situation)].flatMap(([situation, phases]): CellGap | [] => {
    const count = phases.filter(({ title }) => done.has(title)).length;
    if (count === phases.length) return [];
    const progress =
      count === 0 ? "before it finished these trials" : `after ${count} of ${phases.length} kinds of trials`;
    return { situation, kind: "undecided", reason: `the run ended ${progress}` };
  });
}
