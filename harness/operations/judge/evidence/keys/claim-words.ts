/** Describes the stored records (claims) of keys whose clients gave up. */
import { counted } from "../../../../core/counted.ts";
import { spanText } from "../../../../core/span-text.ts";
import type { BlockedKey } from "../../../../model/run/blocked-key.ts";
import type { History } from "../../../../model/run/history.ts";
import { outlooksIn } from "./blocked-keys.ts";

/** Returns a text such as `its claim in idempotency_keys expires after 24 h`. */
export function claimText({ claim, agedMs }: BlockedKey): string {
  if (claim === undefined) return "no watched row holds the key";
  const { table, expiry } = claim;
  const ending = expiry === undefined ? "has no expiry" : `expires after ${spanText(expiry.lastsMs)}`;
  const aged =
    agedMs === undefined ? "" : `, and it made no difference when Idemproof made it ${spanText(agedMs)} older`;
  return `its claim in ${table} ${ending}${aged}`;
}

/** Returns a text such as `3 keys whose claims end after 30 s`. Null if the run saw every short-lived claim expire. */
export function endingClaimsText(scenarios: readonly History[]): string | null {
  const ending = scenarios.flatMap((one) => [...outlooksIn(one).values()]).filter(({ fate }) => fate === "ends");
  if (ending.length === 0) return null;
  const longestMs = Math.max(...ending.map(({ claim }) => claim?.expiry?.lastsMs ?? 0));
  return `${counted(ending.length, "key")} whose ${ending.length === 1 ? "claim ends" : "claims end"} after ${spanText(longestMs)}`;
}

/** One note if the run backdated the timestamps in any key's record. */
export function agedClaimNotes(scenarios: readonly History[]): readonly string[] {
  const aged = scenarios.flatMap(({ blockedKeys }) =>
    [...(blockedKeys?.values() ?? [])].flatMap(({ agedMs }) => agedMs ?? []),
  );
  if (aged[0] === undefined) return [];
  return [
    `${counted(aged.length, "key")} stayed blocked. Instead of waiting, Idemproof moved the times in each claim back by ${spanText(aged[0])}, and retried`,
  ];
}
