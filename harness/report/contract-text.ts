/** The contract of a report for people. Its id lists every key that differs from the profile. */
import { partsOfContractId } from "../model/target/contract.ts";
import type { Report } from "./report.ts";

/** Further keys are only counted. */
const KEYS_NAMED_MAX = 3;

export function contractText({ contract, recipe }: Pick<Report, "contract" | "recipe">): string {
  const { profile, own } = partsOfContractId(contract);
  const isOnlyKey = own.join() === "key";
  // Each receiver has its own place for the id, even if its file has no `contract`.
  if (own.length === 0 || (isOnlyKey && (profile === "webhook" || profile.startsWith("queue")))) return profile;
  // Without a target file, the request has placed the key, or else the service refused it in quotes.
  if (isOnlyKey && recipe?.source.kind === "direct" && !recipe.source.placesKey)
    return `${profile}, with keys sent without quotes`;
  const keys = [...new Set(own)];
  const more = keys.length > KEYS_NAMED_MAX ? `, and ${keys.length - KEYS_NAMED_MAX} more` : "";
  return `${profile}, with its own ${keys.slice(0, KEYS_NAMED_MAX).join(", ")}${more}`;
}
