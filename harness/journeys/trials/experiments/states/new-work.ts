/** Finds the rows and messages that a request now creates, although the snapshot says that it has no effect. */

import type { StateChange } from "../../../../model/run/state-changes.ts";
import { senseOfTable } from "../../../../model/run/usual-names.ts";
import { isListed } from "../../../../model/run/writes.ts";
import type { StepOutcome } from "../../../../model/target/saved-state.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import { isMessage } from "../../../record/stored-evidence.ts";
import type { Explorer, Transition } from "./explorer.ts";

export function newWorkOf({ sender }: Explorer, transition: Transition, was: StepOutcome): readonly StateChange[] {
  const { outcome, changes, sent, step } = transition;
  // Skip a refused request, because the service may rightly log the refusal or notify the customer.
  if (outcome === was || outcome === "refused" || outcome === "books") return [];
  if (!sent.changes.some(({ kind }) => kind === "insert" || kind === "call")) return [];
  const { run } = sender.route;
  const [{ facts }, { rules }] = [run, run.record()];
  const isBusinessRow = ({ kind, place, expires }: StateChange): boolean => {
    const isUsual = step.action.request.changes.some((one) => one.place === place);
    if (kind !== "insert" || (expires && !isUsual)) return false;
    if (was === "refused" || senseOfTable(place) === "effect" || isListed(rules.count, { table: place })) return true;
    // Skip a table in which even a safe repeat adds a row. The service may only log that it has ignored the request.
    return isUsual && !facts.evidence?.repeatLogs?.[place];
  };
  const messages = changedRows(sent.before, sent.settled).flatMap((row) => (isMessage(row) ? row.place : []));
  const sends = ({ place }: StateChange): boolean =>
    messages.includes(place) && !isListed(rules.ignore, { table: place });
  return [...changes.filter(isBusinessRow), ...sent.changes.filter(sends)];
}
