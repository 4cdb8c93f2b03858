/**
 * Checks that a changed request writes to every table that the user's original request writes to. A generated product
 * code or e-mail address matches no row, so an update silently changes nothing, and a run would never see that write.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import type { Client, Exchange } from "../../operations/detect/client.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Identity } from "../../operations/detect/identity.ts";
import { settled } from "../../operations/detect/promises/settled.ts";
import type { Draft } from "./draft.ts";

export const USUAL_WRITES_REQUESTS = 2;

interface Sent {
  readonly sent: Exchange;
  /** A table that the original request writes to, but this one did not. */
  readonly lacks: string | undefined;
  readonly hasInserted: boolean;
}

export interface UsualWrites {
  /** True if the request can be sent again unchanged, so none of its fields has to be unique. */
  readonly isRepeatable: boolean;
  /** The status with which the service refused an unchanged repeat of the request. */
  readonly refusal: number | undefined;
  /** An unchanged repeat succeeded and wrote nothing. The service may detect repeats by a unique field. */
  readonly isIgnored: boolean;
  /** Sends a new operation with `client`, and compares its writes with those of the original request. */
  send(client: Client): Promise<Sent>;
}

/** `jobMs` is how long background work may continue after a response. */
export async function usualWrites(draft: Draft, database: WatchedDatabase | null, jobMs: number): Promise<UsualWrites> {
  const written = async (): Promise<readonly string[]> => ((await database?.changes()) ?? []).map(({ table }) => table);
  const watched = async (client: Client) => {
    await written();
    const sent = await client.send();
    if (database?.hasLog) await settled(client, jobMs);
    const rows = (await database?.changes()) ?? [];
    return { sent, tables: rows.map(({ table }) => table), hasInserted: rows.some(({ isNew }) => isNew) };
  };
  const client = draft.clientFor(draft.sample);
  const [one, other] = [await watched(client), await watched(client)];
  const identity = new Identity(one.sent, draft.first);
  const isMerged = one.sent.answer.body.text === draft.first.answer.body.text && /"id"/.test(one.sent.answer.body.text);
  // Keeps the tables that both requests wrote. Other writes come from a background job.
  const usual = one.tables.filter((table) => other.tables.includes(table) && one.sent.isSuccess);
  return {
    isRepeatable: one.sent.isError || (one.sent.isSuccess && (identity.isVisible || !isMerged)),
    refusal: one.sent.isRefusal ? one.sent.answer.status : undefined,
    isIgnored: one.sent.isSuccess && database?.hasLog === true && usual.length === 0,
    async send(changed) {
      const { sent, tables, hasInserted } = await watched(changed);
      const missing = sent.isSuccess ? usual.filter((table) => !tables.includes(table)) : [];
      if (missing.length === 0) return { sent, hasInserted, lacks: undefined };
      await sleep(EFFECT_WITHIN_MS, undefined, { signal: client.traffic.signal });
      const late = await written();
      return { sent, hasInserted, lacks: missing.find((table) => !late.includes(table)) };
    },
  };
}
