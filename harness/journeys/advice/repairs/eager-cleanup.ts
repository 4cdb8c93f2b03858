/** Suggests a fix for a timed job that deletes an idempotency key too early. */

import { isCommand } from "../../../model/target/command.ts";
import { deletesRows } from "../../../model/text/sql.ts";
import { note } from "../../../report/trace/timeline.ts";
import type { Repair, Seen } from "./seen.ts";

export function eagerCleanup({ statements, trial }: Seen): Repair {
  const deletes = statements.filter(({ step }) => deletesRows(step.text));
  const deed = deletes.find(({ makers }) => makers.some(({ attempt }) => isCommand(attempt.request))) ?? deletes[0];
  const key = trial.kind === "repeat" ? "a key that is only seconds old" : "the key of a request that still runs";
  return {
    id: "clean-up-only-old-keys",
    title: "delete only the keys that are older than their retention",
    text: "Compare the time of each key with the retention, also for a key without a response. Check the direction of that comparison.",
    about: deed?.step,
    notes: deed ? [note(deed.step, () => `this deletes ${key}`)] : [],
    facts: [`The job deletes ${key}.`],
  };
}
