/** The ledger of related messages. All messages about one object together are one operation. */
import type { History } from "../../model/run/history.ts";
import type { RelatedGroup, RelatedTrial } from "../../model/run/related.ts";
import type { Harm } from "../../model/target/harm.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { type ReferenceUse, referenceUses } from "../evidence/reference-use.ts";
import { type Account, harmsOf } from "./harm.ts";

export interface RelatedEntry extends Account {
  readonly use: ReferenceUse;
  readonly harms: readonly Harm[];
  readonly group: RelatedGroup;
  readonly trial: RelatedTrial;
}

/** One execution is what the clean trials leave behind. */
export const ONCE: Account = { told: "success", must: 1, may: 1, accepted: 0, tallies: [] };

export const relatedEntriesOf = oncePerHistory((history: History): readonly RelatedEntry[] => {
  const uses = new Map(referenceUses(history).map((use) => [use.reference, use]));
  return (history.related ?? []).flatMap((group) =>
    group.trials.flatMap((trial) => {
      const [use, tallies] = [uses.get(trial.reference), history.footprints?.tallies.get(trial.reference)];
      if (use === undefined || tallies === undefined) return [];
      // Equal timestamps leave the order open, so no state is harm.
      const account = { ...ONCE, ...(trial.kind === "equal-times" && { must: 0, may: Infinity }), tallies };
      return { ...account, use, group, trial, harms: harmsOf(account) };
    }),
  );
});
