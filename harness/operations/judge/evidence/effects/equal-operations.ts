/** Finds the acknowledged operations whose request equals the sample requests. They must all make the same calls. */
import type { Recorded } from "../../../../model/run/history.ts";
import { groupsByKey } from "../keys/key-group.ts";
import { oncePerHistory } from "../once.ts";
import { acknowledgementsByReference } from "./acknowledgement.ts";
import { referenceUses } from "./reference-use.ts";

/**
 * The first success of each such operation, by marker. Excludes operations that share a marker or a key with another
 * request.
 */
export const equalOperations = oncePerHistory((history): ReadonlyMap<string, Recorded> => {
  const markersOfKeys = [...groupsByKey(history).values()].map(
    (groups) => new Set(groups.flatMap(({ kinds }) => kinds.map(({ reference }) => reference))),
  );
  const sharing = new Set(markersOfKeys.flatMap((markers) => (markers.size > 1 ? [...markers] : [])));
  const equal = new Map<string, Recorded>();
  for (const { reference, operations, attempts, requests } of referenceUses(history)) {
    const [witness] = acknowledgementsByReference(history).get(reference)?.witnesses ?? [];
    if (witness === undefined || requests > 1 || operations.length > 1 || sharing.has(reference)) continue;
    const isEqual = (one: Recorded): boolean =>
      isLikeSamples(one) && one.attempt.endpoint === witness.attempt.endpoint && !("row" in one.attempt.payload);
    if (attempts.every(isEqual)) equal.set(reference, witness);
  }
  return equal;
});

/** Whether the request equals the sample requests. A different request may correctly make other calls. */
export function isLikeSamples({ attempt: { payload, query, condition } }: Recorded): boolean {
  return (payload.kind === "original" || payload.kind === "spelling") && query === "" && condition === null;
}
