/**
 * Derives keys and `${operation}` values that are unique to a run, so that a plan can run again against a target that
 * remembers old keys. The same run, scenario, name, and try always give the same values.
 */

import { hash } from "node:crypto";
import type { OperationNames } from "../../../service/sending/built-attempt.ts";

export function namesFor(runId: string, scenario: string, name: string, tries: number): OperationNames {
  const digest = hash("sha256", JSON.stringify([runId, scenario, name, tries]), "hex");
  return {
    operation: `${scenario}/${name}${tries > 1 ? `~${tries}` : ""}`,
    reference: `${runId}-${digest.slice(32, 48)}`,
    uuid: uuidOf(digest),
  };
}

/** Formats a hex digest as a version 4 UUID (RFC 9562). */
function uuidOf(digest: string): string {
  const variant = "89ab"[Number.parseInt(digest.charAt(16), 16) % 4];
  return `${digest.slice(0, 8)}-${digest.slice(8, 12)}-4${digest.slice(13, 16)}-${variant}${digest.slice(17, 20)}-${digest.slice(20, 32)}`;
}

/** The value of `${unique}` in a plan's custom keys. It differs for each run, scenario, and try. */
export function uniqueText(runId: string, scenario: string, tries: number): string {
  return hash("sha256", JSON.stringify([runId, scenario, tries]), "hex").slice(0, 12);
}
