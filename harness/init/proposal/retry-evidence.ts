/** Tests whether a key prevents a retry from executing again. Decides by the responses, or else by the written rows. */
import { fieldText } from "../../core/field.ts";
import { CLOCK_READING } from "../../model/text/dates.ts";
import type { Client, Exchange } from "../../operations/detect/client.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Identity } from "../../operations/detect/identity.ts";
import { sendSettled } from "../../operations/detect/promises/settled.ts";
import type { Draft } from "./draft.ts";

export const RETRY_REQUESTS = 4;

interface Retried {
  readonly first: Exchange;
  /**
   * `unknown` means that the first request was not a new operation, or that a retry looks the same with and without a
   * key.
   */
  readonly retry: "replayed" | "refused" | "executed" | "error" | "unknown";
}

/** Sends a new operation to the first replica, and its retry to `replica`. */
export async function retryAt(draft: Draft, database: WatchedDatabase | null, replica = 0): Promise<Retried> {
  const client = draft.clientFor(draft.sample);
  const rows = async (): Promise<number> => (await database?.changes())?.length ?? 0;
  const other = await sendSettled(client);
  await rows();
  const first = await sendSettled(client);
  const written = await rows();
  if (!first.isSuccess || !other.isSuccess) return { first, retry: "unknown" };
  const retry = await sendSettled(client, { operation: first.operation, replica });
  const writtenAgain = await rows();
  if (!retry.isSuccess) return { first, retry: await failureOf(client, first, retry) };
  const identity = new Identity(first, other);
  // Responses can tell operations apart even without an id, for example if they show a balance.
  const isVisible = identity.isVisible || withoutEcho(first) !== withoutEcho(other);
  if (
    (isVisible && identity.isSame(first, retry)) ||
    (written > 0 && writtenAgain === 0 && !hasNewId(identity, first, retry))
  )
    return { first, retry: "replayed" };
  return {
    first,
    retry: hasNewId(identity, first, retry) || (written > 0 && writtenAgain >= written) ? "executed" : "unknown",
  };
}

/**
 * Removes the key, the marker, and times from a response. A service may echo a field that it does not read, and times
 * differ by chance.
 */
function withoutEcho({ answer, key, reference }: Exchange): string {
  return answer.body.text.replaceAll(key, "").replaceAll(reference, "").replaceAll(CLOCK_READING, "");
}

/** A missing id does not count as new, because a replay in a different format has none of the ids. */
function hasNewId({ ids }: Identity, first: Exchange, retry: Exchange): boolean {
  return ids.some((pointer) => {
    const [before, after] = [first, retry].map(({ answer }) => fieldText(answer.body.text, pointer));
    return after !== null && after !== before;
  });
}

/**
 * Classifies a failed retry. If a new key fails in the same way, the cause may be the resource's state and not the key.
 */
async function failureOf(client: Client, first: Exchange, retry: Exchange): Promise<Retried["retry"]> {
  if ((await client.sendTwin(first)).shown === retry.shown) return "unknown";
  return retry.isError ? "error" : retry.isRefusal ? "refused" : "unknown";
}
