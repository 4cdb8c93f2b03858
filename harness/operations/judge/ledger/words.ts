/** Describes the ledger's counts for messages. */

import { counted } from "../../../core/counted.ts";
import type { Tally } from "../../../model/run/tally.ts";

/** The `site` under which an operation's main call is counted. */
export const CHARGES = "charges";

export function nounOf({ source, site }: Tally): string {
  return source !== "call" ? "effect" : site === CHARGES ? "charge" : "call";
}

/** Names where the effects were counted. A query may read any store, so its result is called "the stored data". */
export function placeOf({ source, site, isMain }: Tally): string {
  if (source === "call") return site === CHARGES ? "the processor's records" : site;
  return isMain && source !== "table" ? "the stored data" : site;
}

/** Describes a count, such as `1 effect` or `the change to accounts.balance: 20`. */
export function foundText(tally: Tally): string {
  const { amounts, isMain, least } = tally;
  return amounts === undefined || isMain ? counted(least, nounOf(tally)) : `${amounts.what}: ${amounts.found}`;
}

/** For an operation that lacks its main write: the other tables and columns that it wrote correctly. */
export function otherWritesOf(tallies: readonly Tally[]): readonly string[] {
  if (!tallies.some(({ source, isMain, most }) => source === "table" && isMain && most === 0)) return [];
  return tallies.flatMap(({ source, site, least, isLate }) =>
    source === "table" && least === 1 && !isLate ? site : [],
  );
}

/** Explains that a change was attributed by time. Empty if the change identifies its operation. */
export function windowText({ window, site, source }: Tally): string {
  if (window === undefined) return "";
  const among =
    window === 1 ? "their times fit no other operation" : `it is the likeliest of ${window} operations in flight`;
  return ` (the ${source === "call" ? "calls" : "changes"} to ${site} name no operation; ${among})`;
}
