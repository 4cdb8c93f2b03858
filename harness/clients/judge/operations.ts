/** Groups the requests of a client into operations. The keys alone cannot decide that, because they are under test. */

import { grouped } from "../../core/grouped.ts";
import {
  type ClientHistory,
  type ClientRequest,
  identityOf,
  type Round,
  usualCounts,
} from "../../model/client/client-history.ts";

export interface ClientOperation {
  readonly round: Round;
  /** The attempts of this operation, in order of arrival. */
  readonly requests: readonly [ClientRequest, ...ClientRequest[]];
  /** True if an earlier start of the program left the operation without a final response, and this start resumed it. */
  readonly isResumed: boolean;
}

/** The input of the client invariants: the history, with its requests grouped into operations. */
export interface Conduct extends ClientHistory {
  readonly operations: readonly ClientOperation[];
  /** The runs of the program that sent more keys than usual. The extra keys may be retries or new operations. */
  readonly unclear: readonly Round[];
}

type Attempts = [ClientRequest, ...ClientRequest[]];

export function conductOf(history: ClientHistory): Conduct {
  const usual = usualCounts(history.rounds);
  const operations: ClientOperation[] = [];
  const unclear = new Set<Round>();
  const unfinished = new Set<string>();
  for (const round of history.rounds) {
    const isResumed = (request: ClientRequest): boolean => unfinished.has(identityOf(request));
    const resumed = [...grouped(round.requests.filter(isResumed), identityOf).values()];
    const fresh = round.requests.filter((request) => !isResumed(request));
    const own = [...grouped(fresh, ({ route }) => route)].flatMap(([route, sent]) => {
      // The first start has no limit, because it may also finish operations that an earlier run has left.
      const count = round === history.rounds[0] ? Infinity : (usual.get(route) ?? Infinity);
      const found = onOneRoute(sent, count);
      if (found.length > count && found.some(isUnfinished)) unclear.add(round);
      return found;
    });
    for (const requests of resumed) operations.push({ round, requests, isResumed: true });
    for (const requests of own) operations.push({ round, requests, isResumed: false });
    for (const requests of [...resumed, ...own]) {
      if (isUnfinished(requests) || round.end?.how !== "exited") unfinished.add(identityOf(lastOf(requests)));
      else unfinished.delete(identityOf(lastOf(requests)));
    }
  }
  return { ...history, operations, unclear: [...unclear] };
}

function onOneRoute(sent: Attempts, usualCount: number): readonly Attempts[] {
  const isNamed = sent.every(({ reference }) => reference !== null);
  const found = isNamed ? [...grouped(sent, ({ reference }) => reference).values()] : byKeyAndBody(sent, usualCount);
  if (usualCount !== 1) return found;
  // The program normally makes one operation per run. So all requests count as one operation, unless they are clearly
  // different purchases.
  const areOtherPurchases =
    found.every((one) => !isUnfinished(one) && lastOf(one).answer === "success") &&
    grouped(found, ([first]) => first.fingerprint).size === found.length;
  return areOtherPurchases || (isNamed && lastOf(sent).life > 0) ? found : [sent];
}

/**
 * An equal body under a new key is a retry only if all of these hold:
 * - The earlier key is never sent again.
 * - The earlier key has no final response, or was sent before a kill.
 * - This start of the program has more keys than usual.
 * Otherwise it is a second, equal purchase.
 */
function byKeyAndBody(sent: readonly ClientRequest[], usualCount: number): readonly Attempts[] {
  const byKey = [...grouped(sent, identityOf).values()];
  let surplus = byKey.length - usualCount;
  const operations: Attempts[] = [];
  const byBody = new Map<string, Attempts[]>();
  for (const attempts of byKey) {
    const [{ fingerprint, arrivedAt, life }] = attempts;
    const equal = byBody.get(fingerprint) ?? [];
    const isRetried = (one: Attempts): boolean =>
      lastOf(one).arrivedAt < arrivedAt && (isUnfinished(one) || lastOf(one).life < life);
    const earlier = surplus > 0 ? equal.findLast(isRetried) : undefined;
    if (earlier === undefined) {
      operations.push(attempts);
      equal.push(attempts);
      byBody.set(fingerprint, equal);
    } else {
      earlier.push(...attempts);
      surplus -= 1;
    }
  }
  return operations;
}

function isUnfinished(requests: ClientOperation["requests"]): boolean {
  return !isFinal(lastOf(requests));
}

/** A slow response is not final, because it may have arrived at the moment when the client gave up. */
export function isFinal({ answer, disturbance }: ClientRequest): boolean {
  return (answer === "success" || answer === "refusal") && disturbance !== "slow";
}

export function lastOf(requests: ClientOperation["requests"]): ClientRequest {
  return requests.at(-1) ?? requests[0];
}

export function effectsOf({ requests }: ClientOperation): number {
  return requests.filter(({ hasEffect }) => hasEffect).length;
}

/** Pairs each attempt with the next one. */
export function retriesOf({ requests }: ClientOperation): readonly (readonly [ClientRequest, ClientRequest])[] {
  return requests.slice(1).map((retry, index) => [requests[index] ?? retry, retry]);
}
