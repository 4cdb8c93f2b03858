/**
 * Counts an operation's executions from its responses. They can prove only duplicates, and observed effects take
 * priority.
 */
import type { History, KeyGroup } from "../../../model/run/history.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { excerpt } from "../../../model/target/operation.ts";
import { hasOrdinaryKey } from "../evidence/keys/key-group.ts";
import { severalResults } from "../evidence/responses/result-ids.ts";

/** Returns pairs of marker and count. `counted` has the counts of the other sources, by marker. */
export function fromResponses(
  history: History,
  counted: ReadonlyMap<string, readonly Tally[]>,
): readonly (readonly [string, Tally])[] {
  const isCounted = (reference: string): boolean => counted.get(reference)?.some(({ isProof }) => isProof) ?? false;
  if ([...counted.keys()].every(isCounted)) return [];
  return protectedGroups(history).flatMap((group) => {
    const results = group.kinds.some(({ reference }) => isCounted(reference)) ? null : severalResults(history, group);
    const last = results?.successes.at(-1);
    if (results === null || last === undefined) return [];
    const { successes, field, values } = results;
    const site = field || "the body";
    const found = `${values.slice(0, 2).map(excerpt).join(" and ")}${values.length > 2 ? `, and ${values.length - 2} more` : ""}`;
    const tally: Tally = {
      source: "response",
      site,
      least: values.length,
      most: Infinity,
      may: 1,
      isProof: true,
      isMain: false,
      amounts: { what: site, expected: `one value of ${site}`, found },
      attempts: successes.map(({ attempt }) => attempt.id),
    };
    return [[last.attempt.reference, tally] as const];
  });
}

/**
 * A key must protect its request, even if another user or route has used it too. An unusual key must do so if the
 * service accepts it. If the contract refuses such keys, that promise is checked instead.
 */
function protectedGroups({ groups, contract }: History): readonly KeyGroup[] {
  return groups.filter((group) => hasOrdinaryKey(group) || contract.key.malformed === "undocumented");
}
