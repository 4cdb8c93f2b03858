/**
 * Checks whether replicas share a store. Without one they are two separate services, and a run with both would raise a
 * false alarm.
 */
import { Failure } from "../../core/fail.ts";
import type { Candidate } from "../../http/samples/sample.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Identity } from "../../operations/detect/identity.ts";
import { sendSettled } from "../../operations/detect/promises/settled.ts";
import { acceptedDraft, type Draft, keyFormsAt } from "./draft.ts";
import { KEY_SEARCH_REQUESTS, withKeyFound } from "./key-search.ts";
import { retryAt } from "./retry-evidence.ts";
import type { Explored } from "./tried-operation.ts";

export const SHARE_NOTHING =
  "the service runs with one replica: it made no table, and a second replica did not know the keys of the first. If you deploy several, name their store in `start.env` and remove `replicas`";
/** The request budget for finding an accepted request and its key location, including setups. */
export const SHARING_REQUESTS_MAX = 100 + KEY_SEARCH_REQUESTS;

/**
 * Whether the replicas share no state. Applies only to a service without tables: one that has tables but keeps its keys
 * in memory has a defect.
 */
export async function shareNothing({ traffic, given, database }: Explored, candidate: Candidate): Promise<boolean> {
  const hasTables = async () => database === null || (await database.query(database.dialect.columns)).length > 0;
  if (await hasTables()) return false;
  try {
    const accepted = await acceptedDraft(traffic, given, candidate, keyFormsAt(candidate.key));
    const draft = candidate.isKeyAssumed ? await withKeyFound(accepted, database) : accepted;
    const client = draft.clientFor(draft.sample);
    const first = await sendSettled(client);
    const elsewhere = await client.send({ operation: first.operation, replica: 1 });
    const isKnown = new Identity(first, draft.first).isSame(first, elsewhere) || elsewhere.answer.status === 409;
    return first.isSuccess && !isKnown && !(await hasTables());
  } catch (error) {
    // Ignores the failure here. It occurs again when `init` tries the operation, and is reported then.
    if (error instanceof Failure && error.code === "not-ready") return false;
    throw error;
  }
}

/** Returns a finding if only the replica that got the first request knows its key. */
export async function keysInMemory(draft: Draft, database: WatchedDatabase | null): Promise<readonly string[]> {
  if (draft.clientFor(draft.sample).traffic.urls.length < 2) return [];
  if ((await retryAt(draft, database, 1)).retry !== "executed") return [];
  if (!/^(replayed|refused)$/.test((await retryAt(draft, database)).retry)) return [];
  return [
    "a retry took effect again at a second replica, and not at the first, so each keeps its keys to itself. If you never run two, write `start.replicas: 1`",
  ];
}
