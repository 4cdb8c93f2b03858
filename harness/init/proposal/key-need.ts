/** Finds out whether an operation needs a key at all, and whether the service reads one. */

import type { Client } from "../../operations/detect/client.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Identity } from "../../operations/detect/identity.ts";
import { isRefusedAlike } from "../../operations/detect/promises/refused-alike.ts";
import { sendSettled, settled } from "../../operations/detect/promises/settled.ts";
import type { WrittenRow } from "../../service/stores/written-row.ts";

export interface KeyNeed {
  /** Why the operation needs no key, or null if it needs one. */
  readonly needless: string | null;
  /** True if the service treated some request differently because of its idempotency key. */
  readonly isKeyRead: boolean;
  /**
   * The operation inserts a row, and detects a repeat by its payload. Concurrent duplicates can get past such a check.
   */
  readonly isKnownByPayload?: boolean;
  /** The operation refuses a repeat with any key, as a checkout does after it has emptied the basket. */
  readonly refusesRepeats?: boolean;
}

export const NEED_REQUESTS = 8;

/**
 * Explains why the HTTP method needs no key, or returns null. A PUT with the key in its path creates something, so it
 * does rely on that key.
 */
export function needlessByMethod({ method, path }: { readonly method: string; readonly path: string }): string | null {
  if (method !== "GET" && path.includes("${key}")) return null;
  return ["GET", "HEAD", "OPTIONS", "PUT", "DELETE"].includes(method)
    ? `${method} is idempotent by its method (RFC 9110, section 9.2.2)`
    : null;
}

/** Sends the same request with two different keys. `changed` is a client that sends a different payload. */
export async function keyNeedOf(client: Client, changed: Client, database: WatchedDatabase | null): Promise<KeyNeed> {
  const other = await sendSettled(client);
  await database?.changes();
  const first = await sendSettled(client);
  const rows = (await database?.changes()) ?? [];
  const written = new Set(rows.map(contentOf));
  const twin = await client.sendTwin(first);
  await settled(client);
  const identity = new Identity(first, other);
  const getsSameResponse = identity.isSame(first, twin);
  const changesNothing = async (): Promise<boolean> =>
    ((await database?.changes()) ?? []).every((row) => !row.isNew && written.has(contentOf(row)));
  // With a setup, equal ids in two responses prove nothing. The id may belong to the setup's resource, which all
  // effects share.
  const hasSetup = client.operation.setup !== undefined;
  let isUnchanged = await changesNothing();
  // The writes may come from a background job of the first request. So send the request with a new key once more, and
  // check again.
  if (!isUnchanged && !hasSetup && getsSameResponse && identity.isVisible && (await client.sendTwin(first)).isSuccess) {
    await settled(client);
    isUnchanged = await changesNothing();
  }
  const isSameEffect = getsSameResponse && isUnchanged && !hasSetup && (written.size > 0 || identity.isVisible);
  const isOtherEffect = twin.isSuccess && (!getsSameResponse || !isUnchanged);

  const retry = await sendSettled(client, { operation: first.operation });
  // Decides by the writes. Responses are unreliable: two operations may get equal ones, and a replay may differ in
  // format from the first.
  const isStopped = retry.isSuccess && !isUnchanged && ((await database?.changes()) ?? []).length === 0;
  if ("path" in client.target.contract.key.placement) return { needless: null, isKeyRead: true };
  const missing = await client.send({ key: null });
  const reused = await changed.send(hasSetup ? { operation: first.operation } : { key: first.key });
  const isKeyRefused =
    reused.isRefusal && !isRefusedAlike(reused, await (hasSetup ? changed.sendTwin(first) : changed.send()));
  const isKnownByPayload = isSameEffect && rows.some(({ isNew }) => isNew);
  const byEffect =
    isSameEffect && !isKnownByPayload
      ? "its effect is idempotent: the same request with another key got the same response, and no further change was seen"
      : null;
  return {
    needless: isOtherEffect ? null : (needlessByMethod(client.operation.request) ?? byEffect),
    isKnownByPayload,
    refusesRepeats: isRefusedAlike(retry, twin),
    isKeyRead:
      first.isSuccess &&
      (isStopped || missing.isRefusal || isKeyRefused || (!getsSameResponse && identity.isSame(first, retry))),
  };
}

/** A row's content, without the time of its last change. */
export function contentOf({ table, cells }: WrittenRow): string {
  return JSON.stringify([table, cells.filter(({ column }) => !/updated|modified/i.test(column))]);
}
