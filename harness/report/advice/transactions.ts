/** Whether a fault-free request writes its key in the transaction of its effect. */
import { endpointOf } from "../../judge/evidence/responses.ts";
import type { PlainWrite } from "../../model/run/plain-write.ts";
import type { Incident } from "./incident.ts";

export type KeyCommit =
  /** `maybe-together`: a write in the transaction of the effect may be the key's record. */
  | { readonly when: "unknown" | "maybe-together" }
  /** The last write of the key commits before the effect, or after it. */
  | { readonly when: "before" | "after"; readonly fact: string };

export function keyCommitOf({ history, last }: Incident): KeyCommit {
  const writes = (endpointOf(history, last).writes ?? []).filter(({ text }) => !STORES_NOTHING.test(text));
  const effect = writes.find(({ isEffect }) => isEffect);
  if (effect === undefined) return { when: "unknown" };
  // A record is often completed by its row id, without the key among the values.
  const keyTables = writes.filter(({ hasKey, isEffect }) => hasKey && !isEffect).map(tableOf);
  const isOfKey = (one: PlainWrite): boolean =>
    one.hasKey || (tableOf(one) !== null && keyTables.includes(tableOf(one)));
  const beside = writes.filter(({ commit }) => writes.some((one) => one.isEffect && one.commit === commit));
  if (beside.some((one) => isOfKey(one) || tableOf(one) === null)) return { when: "maybe-together" };
  // A request log may have the key too. It comes last, so the first table with the key is the likelier record.
  const key = writes.findLast((one) => isOfKey(one) && tableOf(one) === keyTables[0]) ?? writes.findLast(isOfKey);
  if (key === undefined) return { when: "unknown" };
  const when = key.commit < effect.commit ? "before" : "after";
  return {
    when,
    fact: `A fault-free request commits its key (\`${headOf(key)}\`) separately, ${when} its effect (\`${headOf(effect)}\`).`,
  };
}

/** The proxy takes a call of a function for a write. These take a lock, or tell an id. */
const STORES_NOTHING = /^select (pg_|get_lock|release_lock)/;
const WRITE = /^(?:insert(?: ignore)? into|replace into|update|delete from)\s+([\w.$]+)/;

/** Null for a Redis command, and for a statement that can write several tables. */
function tableOf({ text }: PlainWrite): string | null {
  return WRITE.exec(text)?.[1] ?? null;
}

function headOf({ text }: PlainWrite): string {
  return WRITE.exec(text)?.[0] ?? text;
}
