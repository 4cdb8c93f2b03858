/** Adapts a recorded history so that it can be judged under another contract, without sending new requests. */

import { extended } from "../../../model/run/extended.ts";
import type { History, OperationRecord, RunHistory } from "../../../model/run/history.ts";
import { USUAL_KEY_CHARACTERS_MAX } from "../../../model/run/tolerances.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { isMalformed } from "../../../model/target/malformed-key.ts";
import type { Attempt } from "../../../model/target/operation.ts";

/** Omits the operations that only test a promise which this contract does not make. */
export function underContract(recorded: RunHistory, contract: Contract): RunHistory {
  if (recorded.run === null) return recorded;
  const run = { ...recorded.run, contract };
  const environment: History[] = [];
  for (const history of recorded.scenarios) {
    const sent = sentPart(history, contract);
    if (sent.attemptCount > 0) environment.push(extended(history, { ...sent, run, contract, environment }));
    history.putAway();
  }
  return { ...recorded, run, scenarios: environment };
}

function sentPart(history: History, contract: Contract) {
  const keys = new Set(history.groups.map(({ key }) => key));
  const isSent = ({ kinds }: OperationRecord): boolean =>
    kinds.every((kind) => sendsKey(contract, kind, keys) && sendsRequest(contract, kind, history.contract));
  const operations = history.operations.filter(isSent);
  const names = new Set(operations.map(({ operation }) => operation));
  const attempts = history.attempts.filter(({ attempt }) => names.has(attempt.operation));
  const groups = history.groups.filter(({ kinds }) => kinds.every(({ operation }) => names.has(operation)));
  return { operations, attempts, groups, attemptCount: attempts.length };
}

/** Whether a run under this contract would send the attempt's key. `keys` are all keys of the scenario. */
function sendsKey(contract: Contract, { key, malformed }: Attempt, keys: ReadonlySet<string>): boolean {
  const promised = contract.key;
  if (key === null) return Array.isArray(promised.missing);
  if (malformed !== null) return promised.malformed !== "undocumented";
  const differsOnlyInCase = key !== key.toLowerCase() && keys.has(key.toLowerCase());
  if (differsOnlyInCase && promised.caseSensitive !== true) return false;
  if (promised.maxLength === "undocumented" && key.length > USUAL_KEY_CHARACTERS_MAX) return false;
  return !isMalformed(contract, key);
}

function sendsRequest({ internalHeaders, fingerprint }: Contract, attempt: Attempt, planned: Contract): boolean {
  if (attempt.forged) return planned.internalHeaders.every((header) => internalHeaders.includes(header));
  return attempt.payload.kind !== "spelling" || fingerprint === "canonical" || fingerprint === "undocumented";
}
