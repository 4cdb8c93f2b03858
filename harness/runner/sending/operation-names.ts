/**
 * Makes the names of a plan unique to a run, so that the plan can be run again against a target that remembers old
 * keys. The same run, scenario, name, and try always give the same texts.
 */
import { hash } from "node:crypto";

/** The names of a planned operation in this run. */
export interface OperationNames {
  /** The readable name, such as `retry-after-answer/r3`. Later tries add their number: `retry-after-answer/r3~2`. */
  readonly operation: string;
  /** The marker, by which the ground truth identifies the operation. */
  readonly reference: string;
  /** The operation's key, unless the plan says otherwise. */
  readonly uuid: string;
}

export function namesFor(runId: string, scenario: string, name: string, tries: number): OperationNames {
  const digest = hash("sha256", JSON.stringify([runId, scenario, name, tries]), "hex");
  return {
    operation: `${scenario}/${name}${tries > 1 ? `~${tries}` : ""}`,
    reference: `${runId}-${digest.slice(32, 48)}`,
    uuid: uuidOf(digest),
  };
}

/** A digest in hex as a version 4 UUID (RFC 9562). */
function uuidOf(digest: string): string {
  const variant = "89ab"[Number.parseInt(digest.charAt(16), 16) % 4];
  return `${digest.slice(0, 8)}-${digest.slice(8, 12)}-4${digest.slice(13, 16)}-${variant}${digest.slice(17, 20)}-${digest.slice(20, 32)}`;
}

/** A text that is unique to a try of a scenario, for keys whose form the plan decides. */
export function uniqueText(runId: string, scenario: string, tries: number): string {
  return hash("sha256", JSON.stringify([runId, scenario, tries]), "hex").slice(0, 12);
}
