/** Finds where a service reads its key, if neither the user nor a document says so. */
import { parseJson } from "../../core/json.ts";
import { Identity } from "../identity.ts";
import { type KeyPlace, placeInWords, USUAL_PLACE } from "../key-place.ts";
import { sendSettled } from "../promises/settled.ts";
import { isMap } from "../sample.ts";
import type { Draft } from "./draft.ts";

const OTHER_PLACES: readonly KeyPlace[] = [
  USUAL_PLACE,
  { header: "X-Idempotency-Key" },
  { body: "/idempotency_key" },
  { body: "/idempotencyKey" },
  { header: "X-Request-Id" },
];
export const KEY_SEARCH_REQUESTS = 2 * (1 + OTHER_PLACES.length);

/** The place of the draft, and then the other usual ones. */
export function placesFor({ sample, key }: Draft): readonly KeyPlace[] {
  const hasFields = isMap(parseJson(sample.body));
  const others = OTHER_PLACES.filter(
    (place) => ("header" in place || hasFields) && placeInWords(place) !== placeInWords(key.placement),
  );
  return [key.placement, ...others];
}

/** Tries each place for the key, and takes the first that stops a retry. If none does, the draft stays as it is. */
export async function withKeyFound(draft: Draft): Promise<Draft> {
  const [, ...others] = placesFor(draft);
  let failing: Draft | undefined;
  for (const one of [draft, ...others.map((placement) => draft.withKey({ placement }))]) {
    const client = one.clientFor(one.sample);
    const first = await sendSettled(client);
    // Without a second success, there is nothing to compare a retry with.
    if (!first.isSuccess && one === draft) return draft;
    if (!first.isSuccess) continue;
    const retry = await client.send({ operation: first.operation });
    // A server error may be sporadic, or be the service's response to a used key.
    if (retry.isError) failing ??= { ...one, first };
    if (retry.isRefusal || new Identity(first, draft.first).isSame(first, retry)) return { ...one, first };
  }
  return failing ?? draft;
}
