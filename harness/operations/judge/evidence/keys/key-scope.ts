/**
 * Decides which keys and requests are certainly the same, or certainly different, under a contract. If the contract
 * says nothing, the target may treat two keys or two requests as one. Assuming otherwise would cause false alarms.
 */

import { grouped } from "../../../../core/grouped.ts";
import type { KeyGroup } from "../../../../model/run/history.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import { type Attempt, OTHER_RESOURCE } from "../../../../model/target/operation.ts";
import { oncePerHistory } from "../once.ts";

/** Normalizes a key for comparison. Ignores case, unless the contract says that keys are case-sensitive. */
export function keyText({ key: { caseSensitive } }: Contract, key: string): string {
  return caseSensitive === true ? key : key.toLowerCase();
}

/**
 * Returns an id that is equal for attempts which the service must treat as the same request. A differently serialized
 * body is the same only if the contract's `fingerprint` is `canonical` or `none`.
 */
export function requestOf({ fingerprint }: Contract, { fingerprint: own, payload }: Attempt): string {
  const readsSpellings = fingerprint === "canonical" || fingerprint === "none";
  return readsSpellings || payload.kind !== "spelling" ? own : `${own} spelled ${payload.name}`;
}

/**
 * Returns an id that is equal for keys which the service may treat as the same. It includes the user, endpoint, or
 * query only if the contract promises to separate keys by them.
 */
export function keyIdentity(
  contract: Contract,
  { key, caller, endpoint, query }: Pick<KeyGroup, "key" | "caller" | "endpoint" | "query">,
): string {
  const { scope } = contract;
  return JSON.stringify([
    keyText(contract, key),
    isSeparate(scope.caller) ? caller : null,
    isSeparate(scope.endpoint) ? endpoint : null,
    isSeparate(scope.query) && query !== OTHER_RESOURCE ? query : "",
  ]);
}

/** Like `keyIdentity`, for an attempt. An attempt without a key is identified by its operation. */
export function operationIdentity(contract: Contract, { key, operation, caller, endpoint, query }: Attempt): string {
  return key === null ? `operation ${operation}` : keyIdentity(contract, { key, caller, endpoint, query });
}

/**
 * Returns an id that is equal for keys which the service must treat as the same. It includes every scope by which the
 * service may separate keys. Null unless all attempts have the same valid key.
 */
export function surelyOneKey({ scope }: Contract, [first, ...others]: readonly Attempt[]): string | null {
  if (first === undefined || first.key === null || first.malformed !== null) return null;
  if (others.some(({ key, malformed }) => key !== first.key || malformed !== null)) return null;
  const { key, caller, endpoint, query } = first;
  return JSON.stringify([
    key,
    maySeparate(scope.caller) ? caller : null,
    maySeparate(scope.endpoint) ? endpoint : null,
    maySeparate(scope.query) || query === OTHER_RESOURCE ? query : null,
  ]);
}

function maySeparate(treatment: Contract["scope"]["caller"]): boolean {
  return treatment === "undocumented" || treatment.includes("separate");
}

/** The groups with a valid key that, under the contract's scopes, no other group shares. */
export const ownGroups = oncePerHistory(({ contract, groups }): readonly KeyGroup[] => {
  const ordinary = groups.filter(({ kinds }) => kinds.every(({ malformed }) => malformed === null));
  if (separatesEverything(contract, groups)) return ordinary;
  const byIdentity = grouped(groups, (group) => keyIdentity(contract, group));
  return ordinary.filter((group) => byIdentity.get(keyIdentity(contract, group))?.length === 1);
});

export function separatesEverything({ key, scope }: Contract, groups: readonly KeyGroup[]): boolean {
  // A key that is reused on another resource may be shared, because no contract defines that case.
  if (groups.some(({ query }) => query === OTHER_RESOURCE)) return false;
  return (
    key.caseSensitive === true && isSeparate(scope.caller) && isSeparate(scope.endpoint) && isSeparate(scope.query)
  );
}

function isSeparate(treatment: Contract["scope"]["caller"]): boolean {
  return treatment !== "undocumented" && treatment.every((one) => one === "separate");
}
