/** The acknowledged operations that asked for what the samples asked for. They must all make the same calls. */
import type { Recorded } from "../../../model/run/history.ts";
import { groupsByKey } from "../keys/key-group.ts";
import { oncePerHistory } from "../once.ts";
import { acknowledgementsByReference } from "./acknowledgement.ts";
import { referenceUses } from "./reference-use.ts";

/** The first success of each, by marker. None of them shares its marker or its key with another request. */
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

/** Another request may rightly make other calls. */
export function isLikeSamples({ attempt: { payload, query, condition } }: Recorded): boolean {
  return (payload.kind === "original" || payload.kind === "spelling") && query === "" && condition === null;
}
