/** Whether a fault-free request writes its key in the transaction of its effect. */
import type { PlainWrite } from "../../../model/run/plain-write.ts";
import type { Tally } from "../../../model/run/tally.ts";
import type { Incident } from "./incident.ts";
import { headOf, isMessage, tableOf, writesOf } from "./statements.ts";
import { talliesOf } from "./tallies.ts";

/** Matches a locking read. The proxy classifies it as a write, but it calls no function that could store a key. */
const ROW_LOCK = /^select [^(]* from [\w.$]+ /;

export type KeyCommit =
  /** `maybe-together`: a write in the transaction of the effect may be the key's record. */
  | { readonly when: "unknown" | "maybe-together" }
  /** The last write of the key commits before the effect, or after it. */
  | { readonly when: "before" | "after"; readonly fact: string };

export function keyCommitOf(incident: Incident): KeyCommit {
  const writes = writesOf(incident);
  const effect = writes.find(({ isEffect }) => isEffect);
  if (effect === undefined) return { when: "unknown" };
  // Counts any write to the key's table, because services often complete the record by row id, without the key.
  const keyTables = writes.filter(({ hasKey, isEffect }) => hasKey && !isEffect).map(tableOf);
  const isOfKey = (one: PlainWrite): boolean =>
    one.hasKey || (tableOf(one) !== null && keyTables.includes(tableOf(one)));
  const beside = writes.filter(({ commit }) => writes.some((one) => one.isEffect && one.commit === commit));
  const mayWriteAnywhere = (one: PlainWrite): boolean =>
    tableOf(one) === null && !isMessage(one) && !ROW_LOCK.test(one.text);
  if (beside.some((one) => isOfKey(one) || mayWriteAnywhere(one))) return { when: "maybe-together" };
  // Takes the first table with the key as the key's record. A request log may contain the key too, but is written last.
  const key = writes.findLast((one) => isOfKey(one) && tableOf(one) === keyTables[0]) ?? writes.findLast(isOfKey);
  if (key === undefined) return { when: "unknown" };
  const when = key.commit < effect.commit ? "before" : "after";
  return {
    when,
    fact: `A fault-free request commits its key (\`${headOf(key)}\`) separately, ${when} its effect (\`${headOf(effect)}\`).`,
  };
}

/**
 * Finds a write that commits before the effect and occurred more often than the effect. A request that failed, lost a
 * race, or was refused left it behind.
 */
export function writtenTooEarly(incident: Incident): PlainWrite | undefined {
  const tallies = talliesOf(incident.history, incident.last);
  const main = tallies.find(({ isMain }) => isMain);
  const writes = writesOf(incident);
  if (main === undefined || main.least > 1) return undefined;
  const writesTo = (write: PlainWrite, { site }: Tally): boolean =>
    site.split(/[./]/).includes(tableOf(write)?.split(".").at(-1) ?? "");
  const effect = writes.find((one) => writesTo(one, main)) ?? writes.find(({ isEffect }) => isEffect);
  const surplus = tallies.filter(({ least, isLate }) => least > main.least && !isLate);
  return writes.find(
    (one) => one.commit < (effect?.commit ?? 0) && !one.hasKey && surplus.some((tally) => writesTo(one, tally)),
  );
}

/**
 * Whether a fault-free request commits its claim before the effect, and completes it in a later transaction than the
 * effect.
 */
export function completesClaimLate(incident: Incident): boolean {
  const writes = writesOf(incident);
  const effect = writes.find(({ isEffect }) => isEffect);
  const hasClaim = writes.some(({ hasKey, commit }) => hasKey && commit < (effect?.commit ?? 0));
  return hasClaim && keyCommitOf(incident).when === "after";
}
