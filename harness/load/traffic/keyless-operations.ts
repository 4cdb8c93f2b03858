/**
 * Turns the operations with `once` into ordinary operations of a load, under a contract that sends no key. Their
 * attempts still record an id in place of the key, so that the judge can group the requests about one object.
 */
import { neutral } from "../../model/contracts/neutral.ts";
import type { Contract } from "../../model/target/contract.ts";
import { isRedirect } from "../../model/target/known-responses.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";

const REDIRECTS = [301, 302, 303, 307, 308];

/** The operations by name. Each includes the setup that creates its object. */
export type KeylessOperations = Readonly<Record<string, TargetOperation>>;

/** Why a load cannot send the operation. Returns null if it can. */
export function whyNotSent({ file }: Target, { request, caller }: TargetOperation): string | null {
  if (JSON.stringify(request).includes("${key}")) return "a load cannot give each click a new ${key}";
  const [first] = Object.keys(file.callers);
  return (caller ?? first) === first
    ? null
    : "it has a `caller`, and a load sends a request as the caller of its setup";
}

/**
 * Adds the keyless operations to the first part of the target file, which holds the client requests. If that part is
 * missing, it is built from `related`.
 */
export function withKeyless(parts: readonly Target[], related: Target, keyless: KeylessOperations): readonly Target[] {
  const entries = Object.entries(keyless);
  if (entries.length === 0) return parts;
  const contract = keylessContract(related.contract);
  const { isRelated: _, onlyMembers: __, ...target } = related;
  const { deliveries: ___, ...file } = related.file;
  const clients = parts.find((part) => part.file.deliveries === undefined);
  const main = clients ?? { ...target, contract, file: { ...file, operations: {} } };
  const added = Object.fromEntries(entries.map(([name, operation]) => [name, withRedirects(operation)]));
  const extended = {
    ...main,
    file: { ...main.file, operations: { ...main.file.operations, ...added } },
    keylessContracts: Object.fromEntries(entries.map(([name]) => [name, contract])),
  };
  return [extended, ...parts.filter((part) => part !== clients)];
}

/** A contract that sends no key: it places the key in the path, and no keyless request has `${key}` there. */
function keylessContract({ replay }: Contract): Contract {
  return {
    ...neutral,
    key: { ...neutral.key, placement: { path: "${key}" } },
    replay: { ...neutral.replay, statuses: replay.statuses },
  };
}

/** Counts all redirect statuses as success, as `run` does, unless `success` already lists a redirect status. */
function withRedirects(operation: TargetOperation): TargetOperation {
  const { success } = operation;
  return success.some(isRedirect) ? operation : { ...operation, success: [...success, ...REDIRECTS] };
}
