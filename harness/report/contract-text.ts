/** Describes a report's contract for readers. The contract's id lists every setting that differs from the profile. */
import { partsOfContractId } from "../model/target/contract.ts";
import type { Report } from "./report.ts";

/** The maximum number of settings to name. Further ones are only counted. */
const KEYS_NAMED_MAX = 3;

export function contractText({ contract, recipe }: Pick<Report, "contract" | "recipe">): string {
  const { profile, own } = partsOfContractId(contract);
  const isOnlyKey = own.join() === "key";
  // Omits `key` for receivers, which always override it with the location of the message id.
  if (own.length === 0 || (isOnlyKey && (profile === "webhook" || profile.startsWith("queue")))) return profile;
  // Without a target file, `key` differs because the request placed the key, or else because the service refused quoted
  // keys.
  if (isOnlyKey && recipe?.source.kind === "direct" && !recipe.source.placesKey)
    return `${profile}, with keys sent without quotes`;
  const keys = [...new Set(own)];
  const more = keys.length > KEYS_NAMED_MAX ? `, and ${keys.length - KEYS_NAMED_MAX} more` : "";
  return `${profile}, with its own ${keys.slice(0, KEYS_NAMED_MAX).join(", ")}${more}`;
}
