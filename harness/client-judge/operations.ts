/** Finds out which requests of a client belong to one operation. Keys alone cannot say it: they are what is judged. */
import { type ClientHistory, type ClientRequest, type Round, usualCounts } from "../client-history.ts";
import { grouped } from "../grouped.ts";

export interface ClientOperation {
  readonly round: Round;
  /** In order of arrival. */
  readonly requests: readonly [ClientRequest, ...ClientRequest[]];
  /** An earlier start left it without a final answer, and this one took it up again. */
  readonly isResumed: boolean;
}

/** What the invariants of a client read. */
export interface Conduct extends ClientHistory {
  readonly operations: readonly ClientOperation[];
  /** Rounds with more keys than usual, which may be retries or further operations. */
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
    const own = [...grouped(fresh, ({ route, reference }) => JSON.stringify([route, reference])).values()].flatMap(
      (sent) => {
        const [{ route, reference }] = sent;
        const count = usual.get(route) ?? Infinity;
        if (reference !== null || (count === 1 && round !== history.rounds[0])) return [sent];
        const found = byKeyAndBody(sent, count);
        if (found.length > count && found.some(isUnfinished)) unclear.add(round);
        return found;
      },
    );
    for (const requests of resumed) operations.push({ round, requests, isResumed: true });
    for (const requests of own) operations.push({ round, requests, isResumed: false });
    for (const requests of [...resumed, ...own]) {
      if (isUnfinished(requests) || round.end?.how !== "exited") unfinished.add(identityOf(lastOf(requests)));
      else unfinished.delete(identityOf(lastOf(requests)));
    }
  }
  return { ...history, operations, unclear: [...unclear] };
}

/**
 * An equal body under a new key is a retry only if the earlier key has no final answer and never comes again, and if
 * the start has more keys than usual. Otherwise it is a second, equal purchase.
 */
function byKeyAndBody(sent: readonly ClientRequest[], usualCount: number): readonly Attempts[] {
  const byKey = [...grouped(sent, identityOf).values()];
  let surplus = byKey.length - usualCount;
  const operations: Attempts[] = [];
  const waiting = new Map<string, readonly Attempts[]>();
  for (const attempts of byKey) {
    const [{ fingerprint, arrivedAt }] = attempts;
    const candidates = waiting.get(fingerprint) ?? [];
    const earlier = surplus > 0 ? candidates.findLast((one) => lastOf(one).arrivedAt < arrivedAt) : undefined;
    if (earlier === undefined) operations.push(attempts);
    else {
      earlier.push(...attempts);
      surplus -= 1;
    }
    waiting.set(fingerprint, [...new Set([...candidates, earlier ?? attempts])].filter(isUnfinished));
  }
  return operations;
}

function identityOf({ id, key, fingerprint }: ClientRequest): string {
  return `${key || id} ${fingerprint}`;
}

function isUnfinished(requests: ClientOperation["requests"]): boolean {
  return !isFinal(lastOf(requests));
}

/** A slow answer may have come in the moment in which the client gave up. */
export function isFinal({ answer, disturbance }: ClientRequest): boolean {
  return (answer === "success" || answer === "refusal") && disturbance !== "slow";
}

export function lastOf(requests: ClientOperation["requests"]): ClientRequest {
  return requests.at(-1) ?? requests[0];
}

export function effectsOf({ requests }: ClientOperation): number {
  return requests.filter(({ hasEffect }) => hasEffect).length;
}

/** Each attempt with the one after it. */
export function retriesOf({ requests }: ClientOperation): readonly (readonly [ClientRequest, ClientRequest])[] {
  return requests.slice(1).map((retry, index) => [requests[index] ?? retry, retry]);
}
