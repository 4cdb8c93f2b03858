/**
 * Makes the operations with `once` ordinary operations of a load, under a contract that sends no key. Their attempts keep
 * the id that a key would have had, by which the judge knows the requests about one object.
 */
import { neutral } from "../../contracts/neutral.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";
import { isRedirect } from "../../runner/trials/known-responses.ts";

const REDIRECTS = [301, 302, 303, 307, 308];

/** By name, each with the setup of its object. */
export type KeylessOperations = Readonly<Record<string, TargetOperation>>;

/** Null: a load can send it. */
export function whyNotSent({ file }: Target, { request, caller }: TargetOperation): string | null {
  if (JSON.stringify(request).includes("${key}")) return "a load cannot give each click a new ${key}";
  const [first] = Object.keys(file.callers);
  return (caller ?? first) === first
    ? null
    : "it has a `caller`, and a load sends a request as the caller of its setup";
}

/** Adds them to the part of the clients, which is the first. A file without that part gets one from `related`. */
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

/** The place is in the path, and no such request has it there. */
function keylessContract({ replay }: Contract): Contract {
  return {
    ...neutral,
    key: { ...neutral.key, placement: { path: "${key}" } },
    replay: { ...neutral.replay, statuses: replay.statuses },
  };
}

/** As in a run, a redirect is a success, unless `success` names another one. */
function withRedirects(operation: TargetOperation): TargetOperation {
  const { success } = operation;
  return success.some(isRedirect) ? operation : { ...operation, success: [...success, ...REDIRECTS] };
}
