/**
 * Detects whether the service accepts a quoted idempotency key. The IETF draft requires the quotes (a structured field
 * string), but many services refuse them. The run then sends unquoted keys and adds a note.
 */

import { isToldToWait } from "../../../model/run/retry-policy.ts";
import { type Contract, extendContract } from "../../../model/target/contract.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { firstCallerOf, isSuccess, type Sent, sendPlain } from "./plain-request.ts";

export interface KeyForm {
  readonly contract: Contract;
  readonly notes: readonly string[];
}

/**
 * Returns the declared contract, changed to unquoted keys if the target refuses a quoted key and accepts an unquoted
 * one.
 */
export async function keyFormOf(stage: Stage): Promise<KeyForm> {
  const { contract, file, keylessContracts } = stage.target;
  const asWritten: KeyForm = { contract, notes: [] };
  const { placement } = contract.key;
  if (!("header" in placement) || !placement.quoted) return asWritten;
  const bare = extendContract(contract, { key: { placement: { header: placement.header } } });
  const endpoints = Object.keys(file.operations).filter((name) => keylessContracts?.[name] === undefined);
  // Try the first endpoint twice, because the first request may reach a service that is still starting.
  for (const endpoint of [...endpoints, ...endpoints.slice(0, 1)]) {
    const inQuotes = await send(stage, contract, endpoint);
    if (isSuccess(stage, inQuotes)) return asWritten;
    if (!isRefusal(contract, inQuotes.outcome)) continue;
    // A 5xx may have another cause, so the quotes count as the cause only if a second quoted key also fails.
    const isOfQuotes =
      isSuccess(stage, await send(stage, bare, endpoint)) &&
      (inQuotes.outcome.status < 500 || !isSuccess(stage, await send(stage, contract, endpoint)));
    if (isOfQuotes) {
      const got = `${inQuotes.outcome.status} to ${placement.header}: "…"`;
      const line = `contract.key.placement: { header: ${placement.header} }`;
      return {
        contract: bare,
        notes: [
          `deviation from ${contract.title}: the service refuses a key in quotes (${got}) and accepts it without them, so the run sent bare keys; if this is intended, set \`${line}\``,
        ],
      };
    }
  }
  return asWritten;
}

function send(stage: Stage, contract: Contract, endpoint: string): Promise<Sent> {
  const builder = new AttemptBuilder({ ...stage, target: { ...stage.target, contract } }, `key-form-${contract.id}`);
  return sendPlain(stage, builder, { operation: endpoint, endpoint, caller: firstCallerOf(stage) });
}

function isRefusal(contract: Contract, outcome: Outcome): outcome is Extract<Outcome, { kind: "responded" }> {
  if (outcome.kind !== "responded" || isToldToWait(contract, outcome)) return false;
  return outcome.status >= 400 && outcome.status <= 500;
}
