/** Finds the business rows and the messages of a step that books nothing, and that had no effect in the snapshot. */

import type { StateChange } from "../../../../model/run/state-changes.ts";
import { senseOfTable } from "../../../../model/run/usual-names.ts";
import { isListed } from "../../../../model/run/writes.ts";
import type { StepOutcome } from "../../../../model/target/saved-state.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import { isMessage } from "../../../record/stored-evidence.ts";
import type { Passage, Walker } from "./walker.ts";

export function newWorkOf({ sender }: Walker, passage: Passage, was: StepOutcome): readonly StateChange[] {
  const { outcome, changes, sent, step } = passage;
  // A refusal may record itself, and tell its customer.
  if (outcome === was || outcome === "refused" || outcome === "books") return [];
  if (!sent.changes.some(({ kind }) => kind === "insert" || kind === "call")) return [];
  const { run } = sender.route;
  const [{ facts }, { rules }] = [run, run.record()];
  const isBusinessRow = ({ kind, place, expires }: StateChange): boolean => {
    const isUsual = step.action.request.changes.some((one) => one.place === place);
    if (kind !== "insert" || (expires && !isUsual)) return false;
    if (was === "refused" || senseOfTable(place) === "effect" || isListed(rules.count, { table: place })) return true;
    // The step may still be ignored, and only note that.
    return isUsual && senseOfTable(place) !== "maybe-log" && !facts.evidence?.repeatLogs?.[place];
  };
  const messages = changedRows(sent.before, sent.settled).flatMap((row) => (isMessage(row) ? row.place : []));
  const sends = ({ place }: StateChange): boolean =>
    messages.includes(place) && !isListed(rules.ignore, { table: place });
  return [...changes.filter(isBusinessRow), ...sent.changes.filter(sends)];
}
