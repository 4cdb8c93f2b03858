/** A service whose user names no contract has promised nothing, so a run judges only harm. */

import { neutral } from "../contracts/neutral.ts";
import { type Contract, partsOfContractId } from "./contract.ts";
import type { Target } from "./target.ts";

/** The profile of a target that names none. */
export const DEFAULT_PROFILE = neutral.id;

/** Whether the contract has only the user's own promises, if any. A published contract says itself what it allows. */
export function isNeutral({ id }: Contract): boolean {
  return partsOfContractId(id).profile === neutral.id;
}

/** The place of the key and the volatile fields describe the service, and promise nothing. */
export function lacksContract({ file }: Pick<Target, "file">): boolean {
  const { key: { placement: _, ...key } = {}, replay: { volatile: __, ...replay } = {}, ...others } = file.contract;
  return [key, replay, others].flatMap(Object.values).every((promise) => promise === undefined);
}
