/**
 * Plants defects into the history of a run: in each table or call, in each scenario, and in many operations at once.
 */

import { judgeRun, planterOf } from "../../api/judge/judge-run.ts";
import { grouped } from "../../core/grouped.ts";
import type { AnyPlanter, Defect, Victim } from "../../model/judging/place.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { Planted } from "./planted.ts";

const ONCE: Readonly<Record<Defect, string>> = {
  second: "one too many",
  missing: "one missing",
  "wrong-amount": "a wrong amount",
};
const OFTEN = [
  ["missing", "often missing"],
  ["second", "often doubled"],
] as const;
const EVERY = 3;

/** `isDrawn` decides for each single-operation defect whether to plant it. */
export function plantedInto(recorded: RunHistory, isDrawn: () => boolean = () => true): readonly Planted[] {
  const judgement = judgeRun(recorded);
  // Use only scenarios that passed. If a real application already fails, a planted defect changes nothing.
  const isUnharmed = ({ scenario }: Victim): boolean => judgement.scenarios[scenario]?.result === "pass";
  return plantedBy(planterOf(recorded, judgement), recorded, isUnharmed, isDrawn);
}

export function plantedBy(
  planter: AnyPlanter,
  recorded: RunHistory,
  isUnharmed: (victim: Victim) => boolean = () => true,
  isDrawn: () => boolean = () => true,
): readonly Planted[] {
  return planter.places.flatMap((place) => {
    const plant = (kind: string, defect: Defect, victims: readonly Victim[], where: string): Planted | [] => {
      const reaction = victims.length === 0 ? null : planter.outcomeOf(place, defect, victims);
      if (reaction === null) return [];
      const hasExcuse = place.excuses[defect] !== undefined || victims.every(({ fault }) => fault?.excuses[defect]);
      const isExcused = reaction === "allowed" || (reaction === "passes" && hasExcuse);
      const target = recorded.run?.target ?? "";
      return {
        kind,
        target,
        place: `${place.operation}: ${place.name}`,
        where,
        reaction: isExcused ? "excused" : reaction,
      };
    };
    const victims = place.victims.filter(isUnharmed);
    const kinds = grouped(victims, ({ scenario, isRetried, fault }) => `${scenario} ${isRetried} ${fault?.words}`);
    const often = victims.filter((_, index) => index % EVERY === 0);
    return [
      ...[...kinds.values()].flatMap(([victim]) => {
        const id = recorded.scenarios[victim.scenario]?.scenario.id;
        const where = victim.fault?.words ?? `${id}${victim.isRetried ? "" : ", sent once"}`;
        const after = victim.fault ? " after a fault" : "";
        return (Object.keys(ONCE) as Defect[]).flatMap((defect) =>
          isDrawn() ? plant(`${ONCE[defect]}${after}`, defect, [victim], where) : [],
        );
      }),
      ...OFTEN.flatMap(([defect, kind]) => plant(kind, defect, often, `${often.length} operations`)),
    ];
  });
}
