/** The repairs for an operation that left only some of its writes. */

import { otherWritesOf } from "../../../judge/ledger/words.ts";
import { REDIS_TABLE } from "../../../model/run/writes.ts";
import { hasUnknownOutcome } from "../attempts.ts";
import { effectsFact } from "../executions.ts";
import type { Incident } from "../incident.ts";
import type { Repair } from "../repair.ts";
import { tableOf, writesOf } from "../statements.ts";
import { talliesOf } from "../tallies.ts";
import { failedAndSkipped, retryFact } from "./interruptions.ts";
import { enqueueWithCommit } from "./work.ts";

export const commitWritesTogether: Repair = {
  id: "commit-writes-together",
  title: "commit all writes of the operation in one transaction",
  code: "begin; complete the key; insert the effect; write every other table; commit",
  text: "A retry skips the work once the key is completed. So a write that comes after that commit is lost if it fails.",
  requires: "a request got a 5xx or no response, its retry got a success, and the effect lacks one of its writes",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { invariant, violation, first, successes, effects, history } = incident;
    const [retry] = successes;
    if (violation.harm !== "lost" || retry === undefined || !hasUnknownOutcome(first)) return null;
    const attempts = [first, retry] as const;
    const [retried, missing] = [retryFact(attempts), `${violation.message}.`];
    // What is missing may be the work of a job that was never enqueued.
    const lacksJob = talliesOf(history, first).some(({ isLate, most }) => isLate && most === 0);
    const rival = lacksJob && { rival: enqueueWithCommit };
    if (invariant === "totals-count-once")
      return effects?.length === 1 ? { facts: [retried, effectsFact(incident), missing], attempts, ...rival } : null;
    // Any of the writes can be the one that Idemproof takes for the main one.
    const hasOthers = otherWritesOf(talliesOf(history, first)).length > 0;
    return hasOthers && failedAndSkipped(incident) ? { facts: [retried, missing], attempts, ...rival } : null;
  },
};

export const finishInEachDatabase: Repair = {
  id: "finish-in-each-database",
  title: "let a retry make the write that the other database lacks",
  code: "retry: find the first write by its key; insert the second with its id, unless it exists; then respond",
  text: "No transaction holds the writes of two databases, so either can fail alone. Give the second write a unique id, and repeat it on each retry until it is known to be done. Or commit a task for it with the first write.",
  requires: "a request failed, its retry got a success, and one database has its writes while another lacks them",
  recipe: { with: ["fault"] },
  explains: [commitWritesTogether],
  evidence(incident) {
    const found = commitWritesTogether.evidence(incident);
    const tallies = talliesOf(incident.history, incident.first).filter(({ isLate }) => !isLate);
    const databasesWhere = (isThere: boolean): readonly string[] =>
      tallies.flatMap(({ site, most }) => (most > 0 === isThere ? (databaseOf(incident, site) ?? []) : []));
    const [complete, [lacking]] = [databasesWhere(true), databasesWhere(false)];
    if (found === null || lacking === undefined || complete.length === 0 || complete.includes(lacking)) return null;
    return { ...found, facts: [...found.facts, `${complete[0]} has its writes, and ${lacking} lacks them.`] };
  },
};

/** A site is a table, a column of one, or a pattern of Redis keys. */
function databaseOf(incident: Incident, site: string): string | undefined {
  const isInRedis = site.startsWith(REDIS_TABLE);
  return writesOf(incident).find((write) =>
    isInRedis ? write.database?.startsWith("redis") : site.split(".").includes(tableOf(write)?.split(".").at(-1) ?? ""),
  )?.database;
}
