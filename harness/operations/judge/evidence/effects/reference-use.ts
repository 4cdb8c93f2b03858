/**
 * Groups operations by marker, the unique request value by which stored effects are found. Operations that share a
 * marker on purpose (equal bodies with different keys) may each take effect once, and are judged together.
 */

import { grouped } from "../../../../core/grouped.ts";
import type { History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import { withinRetention } from "../../../../model/run/responses.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import { keyIdentity, requestOf, separatesEverything, surelyOneKey } from "../keys/key-scope.ts";
import { refusesOtherPayloads, takesOnePayload } from "../keys/other-payload.ts";
import { oncePerHistory } from "../once.ts";

export interface ReferenceUse {
  readonly reference: string;
  readonly operations: readonly OperationRecord[];
  readonly attempts: readonly Recorded[];
  /** The number of requests with this marker that the contract treats as distinct. Each may take effect once. */
  readonly requests: number;
}

/** False if the key may have expired before the last attempt. After expiry, a second execution is allowed. */
export function isRemembered(contract: Contract, group: Pick<OperationRecord, "attempts">): boolean {
  return withinRetention(contract, group).length === group.attempts.length;
}

/** The markers whose attempts all happened before their keys could expire. */
export const rememberedReferences = oncePerHistory((history): readonly ReferenceUse[] =>
  referenceUses(history).filter(
    ({ operations, attempts, requests }) =>
      operations.every((operation) => isRemembered(history.contract, operation)) &&
      // Operations that share a key also share its retention period.
      (requests >= operations.length || isRemembered(history.contract, { attempts })),
  ),
);

/** Explains why a check had nothing to examine. Returns `otherwise`, unless the cause is that all keys expired. */
export function nothingRemembered(history: History, otherwise: string): string {
  const { retentionMs } = history.contract;
  const isForgotten = referenceUses(history).length > 0 && rememberedReferences(history).length === 0;
  return isForgotten
    ? `every key outlived its retention of ${retentionMs} ms, so a second execution was allowed; start the service ` +
        "with a longer one (contract.retentionMs)"
    : otherwise;
}

/**
 * Whether the operation fails by design after its charge. Its effects differ from those of both a success and a
 * refusal.
 */
export function isCompensated({ kinds }: OperationRecord): boolean {
  return kinds[0]?.payload.kind === "compensated";
}

/** Groups the operations by marker. Omits those that fail by design, which `call-refunds.ts` counts. */
export const referenceUses = oncePerHistory((history): readonly ReferenceUse[] => {
  const ordinary = history.operations.filter((operation) => !isCompensated(operation));
  return [...grouped(ordinary, ({ reference }) => reference)].map(([reference, operations]) => ({
    reference,
    operations,
    attempts: attemptsOf(operations),
    requests: requestsOf(history.contract, operations),
  }));
});

function attemptsOf(operations: readonly OperationRecord[]): readonly Recorded[] {
  const [only, ...others] = operations;
  return only !== undefined && others.length === 0 ? only.attempts : operations.flatMap(({ attempts }) => attempts);
}

/** Markers whose requests may correctly get the response of another request with the same key. */
export const mayShowOthers = oncePerHistory(({ contract, groups }): ReadonlySet<string> => {
  if (refusesOtherPayloads(contract) && separatesEverything(contract, groups)) return new Set();
  const others = [...grouped(groups, (group) => keyIdentity(contract, group)).values()].flatMap((same) => {
    const references = new Set(same.flatMap(({ kinds }) => kinds.map(({ reference }) => reference)));
    return references.size > 1 && (same.length > 1 || !refusesOtherPayloads(contract)) ? [...references] : [];
  });
  return new Set(others);
});

/**
 * Counts the distinct requests. If the contract does not define what happens to different payloads with one key, each
 * payload that was not refused counts separately.
 */
function requestsOf(contract: Contract, operations: readonly OperationRecord[]): number {
  if (operations.length === 1 && takesOnePayload(contract)) return 1;
  const byKey = new Map<string, Set<string>>();
  for (const { operation, kinds, attempts } of operations) {
    const key = surelyOneKey(contract, kinds) ?? `operation ${operation}`;
    const requests = byKey.get(key) ?? new Set();
    byKey.set(key, requests);
    if (takesOnePayload(contract)) requests.add("");
    else for (const one of attempts) if (!isRefused(one)) requests.add(requestOf(contract, one.attempt));
  }
  return [...byKey.values()].reduce((sum, { size }) => sum + Math.max(1, size), 0);
}

function isRefused({ outcome }: Recorded): boolean {
  return outcome.kind === "responded" && meantStatus(outcome) >= 400 && meantStatus(outcome) < 500;
}
