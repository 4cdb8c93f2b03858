/**
 * Counts the effects and harms for each trial of related messages. All messages about one object count as one
 * operation.
 */

import { type Account, harmsOf } from "../../../model/judging/harm.ts";
import type { History } from "../../../model/run/history.ts";
import type { Violation } from "../../../model/run/invariant.ts";
import { type RelatedGroup, type RelatedTrial, storyOf } from "../../../model/run/related.ts";
import type { Harm } from "../../../model/target/harm.ts";
import { type ReferenceUse, referenceUses } from "../evidence/effects/reference-use.ts";
import { oncePerHistory } from "../evidence/once.ts";

export interface RelatedEntry extends Account {
  readonly use: ReferenceUse;
  readonly harms: readonly Harm[];
  readonly group: RelatedGroup;
  readonly trial: RelatedTrial;
  /** Set if an effect is missing after a fault, but a background job may still produce it. */
  readonly awaited: "no-limit" | undefined;
}

/** The expected result: exactly the effects of the baseline, which count as one execution. */
export const ONCE: Account = { told: "success", must: 1, may: 1, accepted: 0, tallies: [] };

export const relatedEntriesOf = oncePerHistory((history: History): readonly RelatedEntry[] => {
  const uses = new Map(referenceUses(history).map((use) => [use.reference, use]));
  return (history.related ?? []).flatMap((group) =>
    group.trials.flatMap((trial) => {
      const [use, tallies] = [uses.get(trial.reference), history.footprints?.tallies.get(trial.reference)];
      if (use === undefined || tallies === undefined) return [];
      // With equal timestamps the order is undefined, so no final state counts as harm.
      const account = { ...ONCE, ...(trial.kind === "equal-times" && { must: 0, may: Infinity }), tallies };
      const awaited = tallies.some(({ most }) => most === Infinity) ? "no-limit" : undefined;
      return { ...account, use, group, trial, awaited, harms: harmsOf(account) };
    }),
  );
});

export interface OldState {
  /** The event that arrived after a newer one. */
  readonly late: string;
  /** The baseline that ends with the `late` event. */
  readonly older: RelatedTrial;
  /** True if the newer events had changed the value first. Otherwise they may have been dropped. */
  readonly wentBack: boolean;
}

/** Detects a stale value: the one that a late event produces in the declared order. */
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

/**
 * Whether the trial differs, or may differ, from its baseline at the same place as the violation. No proof is required.
 */
export function differsAt({ tallies }: RelatedEntry, { measure }: Pick<Violation, "measure">): boolean {
  return tallies.some(({ amounts, most }) => most === Infinity || (measure && amounts?.what === measure.what));
}
