/** The ledger of related messages. All messages about one object together are one operation. */

import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { olderMeasure } from "../../model/run/older-files.ts";
import { type RelatedGroup, type RelatedTrial, storyOf } from "../../model/run/related.ts";
import { isRouteGroup, type RouteTrial } from "../../model/run/route-group.ts";
import type { Harm } from "../../model/target/harm.ts";
import { type ReferenceUse, referenceUses } from "../evidence/effects/reference-use.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { journeyJudgeOf } from "../journey-judge.ts";
import { type Account, harmsOf } from "./harm.ts";

export interface RelatedEntry extends Account {
  readonly use: ReferenceUse;
  readonly harms: readonly Harm[];
  readonly group: RelatedGroup;
  readonly trial: RelatedTrial;
  /** After a fault, a job may still make an effect that is missing. */
  readonly awaited: "no-limit" | undefined;
}

/** One execution is what the clean trials leave behind. */
export const ONCE: Account = { told: "success", must: 1, may: 1, accepted: 0, tallies: [] };

export const relatedEntriesOf = oncePerHistory((history: History): readonly RelatedEntry[] => {
  const uses = new Map(referenceUses(history).map((use) => [use.reference, use]));
  const journeys = journeyJudgeOf([history]);
  return (history.related ?? []).flatMap((group) =>
    group.trials.flatMap((trial) => {
      const [use, tallies] = [uses.get(trial.reference), history.footprints?.tallies.get(trial.reference)];
      if (use === undefined || tallies === undefined) return [];
      const told = journeys && isRouteGroup(group) ? journeys.told(group, trial as RouteTrial) : "success";
      const must = Number(told !== "refusal-after-failure");
      // Equal timestamps leave the order open, so no state is harm.
      const account = { ...ONCE, told, must, ...(trial.kind === "equal-times" && { must: 0, may: Infinity }), tallies };
      const awaited = tallies.some(({ most }) => most === Infinity) ? "no-limit" : undefined;
      return { ...account, use, group, trial, awaited, harms: harmsOf(account) };
    }),
  );
});

export interface OldState {
  /** The member that came after a newer one. */
  readonly late: string;
  /** The clean trial that ends with it. */
  readonly older: RelatedTrial;
  /** The newer members had changed the value. Otherwise they may have been dropped. */
  readonly wentBack: boolean;
}

/** Has this measure the value that a member which came late leaves in the declared order? */
export function oldStateOf({ group, trial }: RelatedEntry, site: string): OldState | undefined {
  if (group.kind !== "inOrder") return undefined;
  const { members, trials } = storyOf(group, trial.story);
  const cleanOf = (some: readonly string[]) => {
    const sent = members.filter((one) => some.includes(one)).join();
    return trials.find((one) => one.kind === "clean" && one.sent.join() === sent);
  };
  for (const [index, late] of [...trial.sent.entries()].toReversed()) {
    const [age, before] = [members.indexOf(late), trial.sent.slice(0, index)];
    const older = cleanOf(members.slice(0, age + 1));
    if (older === undefined || older.values[site] !== trial.values[site]) continue;
    if (!before.some((one) => members.indexOf(one) > age)) continue;
    const [newer, whole] = [cleanOf(before), cleanOf(members)];
    return { late, older, wentBack: (newer ?? whole)?.values[site] === whole?.values[site] };
  }
  return undefined;
}

/** Does the trial differ from its clean sequence where the violation does, or leave that open? It need not be proved. */
export function differsAt({ tallies }: RelatedEntry, violation: Pick<Violation, "expected" | "measure">): boolean {
  const { what } = violation.measure ?? olderMeasure(violation.expected);
  return tallies.some(({ amounts, most }) => most === Infinity || amounts?.what === what);
}
