/** The effects of a scenario whose target file has no `effects`: one for each execution that the main write shows. */
import type { Effect } from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import { acknowledgementsByReference } from "../evidence/acknowledgement.ts";
import { amountOf, executionsOf, settledAmountOf, writeOf } from "./measures.ts";
import type { Footprint, Part } from "./roles.ts";
import type { WrittenUse } from "./written-uses.ts";

/** `footprints`: by operation of the target file. Each has a main write. */
export function derivedEffects(
  history: History,
  uses: readonly WrittenUse[],
  footprints: ReadonlyMap<string, Footprint>,
): ReadonlyMap<string, readonly Effect[]> {
  const effects = new Map<string, readonly Effect[]>();
  for (const use of uses) {
    const own = use.endpoints.flatMap((endpoint) => footprints.get(endpoint) ?? []);
    const mains = [...new Map(own.flatMap(({ main }) => (main ? [[main.name, main]] : []))).values()];
    const [main] = mains;
    if (main === undefined) continue;
    const acknowledged = acknowledgementsByReference(history).get(use.reference)?.witnesses.length ?? 0;
    const proved = use.isPlain ? executionsOf(main, writeOf(main, use.writes)) : provedOfOthers(use, mains);
    const possible = use.isPlain ? possibleOfPlain(use, main) : possibleOfOthers(use, own);
    // If the writes are ambiguous, the count that favours the target is used.
    const count = Math.max(proved, Math.min(acknowledged, possible));
    const effect = { operation: use.reference, columns: { "written to": main.name } };
    if (count > 0) effects.set(use.reference, Array(count).fill(effect));
  }
  return effects;
}

/** Rows count in any state here: a background job may have moved them on. */
function possibleOfPlain({ writes }: WrittenUse, main: Part): number {
  const amount = amountOf(main, writeOf(main, writes));
  if (amount === 0) return 0;
  return main.repeatsReference ? Math.ceil(Math.abs(amount / main.unit)) : Infinity;
}

/** Another payload may write any number of rows. So only transactions count, and at most one for each distinct request. */
function provedOfOthers({ writes, operations }: WrittenUse, mains: readonly Part[]): number {
  const requests = operations.reduce((sum, { kinds }) => sum + new Set(kinds.map((one) => one.fingerprint)).size, 0);
  const found = mains.map((main) => {
    const write = writeOf(main, writes);
    const amount = Math.abs(settledAmountOf(main, write));
    const commits = Math.ceil((write?.commits ?? 0) / main.commits);
    return Math.min(commits, main.kind === "sum" ? Math.sign(amount) : amount);
  });
  return Math.min(requests, Math.max(...found));
}

/** It may also write to other tables of the footprint alone. */
function possibleOfOthers({ writes }: WrittenUse, footprints: readonly Footprint[]): number {
  const effects = footprints.flatMap(({ parts }) => parts.filter(({ role }) => role === "effect"));
  return effects.some((part) => writeOf(part, writes) !== undefined) ? Infinity : 0;
}
