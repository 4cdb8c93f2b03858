/**
 * Decides which attempts an injected fault can have affected. A fault in one operation excuses no errors of other
 * operations, and a fault in one replica excuses only requests to that replica. Excusing more would hide defects.
 */

import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { type FaultName, type FaultNature, natureOf } from "../../../../model/run/fault-nature.ts";
import type { FaultWindow, History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import { AFTERMATH_MS } from "../../../../model/run/tolerances.ts";
import type { Attempt, Micros } from "../../../../model/target/operation.ts";
import { keyText } from "../keys/key-scope.ts";
import { oncePerHistory } from "../once.ts";
import { countUntil, lastTouching, type Span, type Spans, spansOf } from "../spans.ts";
import { blockedDuring } from "./blocked.ts";

export interface FaultReach {
  /**
   * Returns the last period during the attempt in which a fault or its after-effects could affect it. Null if there is
   * none.
   */
  lastTouching(recorded: Recorded): Span | null;
  /** False if a fault affected the attempt only through the locks of another request. */
  reachesDirectly(recorded: Recorded): boolean;
  /**
   * Like `lastTouching`, for an attempt that waits for the key. A killed, failed, or paused holder is no excuse here,
   * because the lease exists for that case.
   */
  lastTouchingWaiter(recorded: Recorded): Span | null;
  /**
   * Returns the last time between two attempts at which a fault may have stopped the request that held their key, or
   * null. The deadline for a final response is measured from that time.
   */
  lastHolderLostAt(first: Recorded, last: Recorded): Micros | null;
}

/**
 * Which requests the fault can affect, or null if it excuses nothing. A fault without a recorded operation or replica
 * affects all requests.
 */
function reachOf({ fault, operation, replica }: FaultWindow): FaultNature["reach"] | null {
  const nature = natureOf(fault);
  if (nature === null) return null;
  const hasPlace = nature.reach === "operation" ? operation !== null : replica !== null;
  return hasPlace ? nature.reach : "everybody";
}

/**
 * Whether the fault is instantaneous: it affects requests that hold a key at that moment, but not those that claim a
 * key later.
 */
function injectsOnce(fault: string): boolean {
  return natureOf(fault)?.firesOnce === true;
}

/** Returns the lookups for which attempts the faults affected. They are cached per history. */
export const faultReach = onceFor(arranged);

interface FiredFault {
  readonly everybody: FaultWindow[];
  readonly byReplica: Map<number, FaultWindow[]>;
  /** The faults by key, or by operation for attempts without a key. */
  readonly bySubject: Map<string, FaultWindow[]>;
  /** Like `bySubject`, for faults that hit the holder of the key. */
  readonly byHeld: Map<string, FaultWindow[]>;
}

function arranged(history: History): FaultReach {
  if (history.faults.length + history.otherFaults.length === 0)
    return {
      lastTouching: () => null,
      reachesDirectly: () => false,
      lastTouchingWaiter: () => null,
      lastHolderLostAt: () => null,
    };
  const fired = arrangedWindows(history);
  const excused = { everybody: spans(fired.everybody, atWork), ...mapsOf(fired, atWork) };
  const losing = { everybody: spans(fired.everybody, takesHolders), ...mapsOf(fired, takesHolders) };
  const lastingOn = mapOf(fired.byHeld, (window) => (injectsOnce(window.fault) ? [] : atWork(window)));
  const hasLease = history.contract.leaseMs !== "undocumented";
  const subject = (one: Recorded): string => subjectOf(history, one.attempt);
  const lastReaching = (recorded: Recorded, held: ReadonlyMap<string, Spans>): Span | null =>
    lastOf([
      lastTouching(excused.everybody, recorded),
      lastTouching(excused.byReplica.get(recorded.attempt.replica) ?? [], recorded),
      lastTouching(excused.bySubject.get(subject(recorded)) ?? [], recorded),
      lastTouching(held.get(subject(recorded)) ?? [], recorded),
    ]);
  return {
    lastTouching: (recorded) => lastReaching(recorded, excused.byHeld) ?? blockedDuring(history, recorded),
    reachesDirectly: (recorded) => lastReaching(recorded, excused.byHeld) !== null,
    lastTouchingWaiter: (recorded) =>
      lastReaching(recorded, lastingOn) ?? (hasLease ? null : blockedDuring(history, recorded)),
    lastHolderLostAt(first, last) {
      const between = { invokedAt: first.invokedAt, completedAt: last.invokedAt };
      const found = lastOf([
        lastTouching(losing.everybody, between),
        lastTouching(losing.byReplica.get(first.attempt.replica) ?? [], between),
        lastTouching(losing.byReplica.get(last.attempt.replica) ?? [], between),
        lastTouching(losing.bySubject.get(subject(first)) ?? [], between),
        lastTouching(losing.byHeld.get(subject(first)) ?? [], between),
      ]);
      return found === null ? null : found.until;
    },
  };
}

function atWork({ from, until }: FaultWindow): readonly Span[] {
  return [{ from, until: until + AFTERMATH_MS * 1000 }];
}

/**
 * The span in which the fault can remove a key's holder. A paused transaction that waits for a lock starts its lease
 * only when it gets the lock, which extends the span.
 */
function takesHolders({ fault, from, firedAt, until, blocks = [] }: FaultWindow): readonly Span[] {
  const firstEnd = Math.min(...blocks.map((block) => block.until));
  const handovers = blocks.flatMap((block) =>
    block.from > firstEnd && block.holder !== blocks[0]?.holder ? [block.from] : [],
  );
  return [{ from, until: injectsOnce(fault) ? Math.max(firedAt, ...handovers) : until }];
}

function spans(windows: readonly FaultWindow[], spanOf: SpanOf): Spans {
  return spansOf(windows.flatMap(spanOf));
}

type SpanOf = (window: FaultWindow) => readonly Span[];

function mapOf<Name>(lists: ReadonlyMap<Name, readonly FaultWindow[]>, spanOf: SpanOf): ReadonlyMap<Name, Spans> {
  return new Map([...lists].map(([name, windows]) => [name, spans(windows, spanOf)]));
}

function mapsOf({ byReplica, bySubject, byHeld }: FiredFault, spanOf: SpanOf) {
  // An instantaneous fault cannot remove the holder of a key that reaches the replica only later, so it adds no period
  // here.
  const ofReplica: SpanOf = (window) => (spanOf === takesHolders && injectsOnce(window.fault) ? [] : spanOf(window));
  return {
    byReplica: mapOf(byReplica, ofReplica),
    bySubject: mapOf(bySubject, spanOf),
    byHeld: mapOf(byHeld, spanOf),
  };
}

function arrangedWindows(history: History): FiredFault {
  const fired: FiredFault = { everybody: [], byReplica: new Map(), bySubject: new Map(), byHeld: new Map() };
  const operations = new Map(history.operations.map((one) => [one.operation, one]));
  for (const window of [...history.otherFaults, ...history.faults].sort((one, other) => one.from - other.from)) {
    const reach = reachOf(window);
    if (reach === "everybody") fired.everybody.push(window);
    if (reach === "replica" && window.replica !== null) add(fired.byReplica, window.replica, window);
    const own = window.operation === null ? undefined : operations.get(window.operation);
    if (reach !== "everybody" && own !== undefined) {
      const list = injectsOnce(window.fault) ? fired.byHeld : fired.bySubject;
      for (const subject of subjectsOf(history, own)) add(list, subject, window);
    }
  }
  for (const { attempt, invokedAt, completedAt } of history.attempts) {
    const windows = fired.byReplica.get(attempt.replica) ?? [];
    for (let next = countUntil(windows, invokedAt, ({ firedAt }) => firedAt); next < windows.length; next += 1) {
      const window = windows[next];
      if (window === undefined || window.from >= completedAt) break;
      add(fired.byHeld, subjectOf(history, attempt), window);
    }
  }
  return fired;
}

function subjectsOf(history: History, { attempts }: OperationRecord): ReadonlySet<string> {
  return new Set(attempts.map(({ attempt }) => subjectOf(history, attempt)));
}

function subjectOf({ contract }: History, { key, operation }: Attempt): string {
  return key === null ? `operation ${operation}` : `key ${keyText(contract, key)}`;
}

function add<Name>(lists: Map<Name, FaultWindow[]>, name: Name, window: FaultWindow): void {
  const known = lists.get(name);
  if (known) known.push(window);
  else lists.set(name, [window]);
}

function lastOf(found: readonly (Span | null)[]): Span | null {
  let last: Span | null = null;
  for (const span of found) if (span !== null && (last === null || span.until > last.until)) last = span;
  return last;
}

const ENDINGS: readonly string[] = [
  "kill-replica",
  "kill-command",
  "kill-worker",
  "replica-ended",
] satisfies readonly FaultName[];

/** Returns when the attempt's process was killed, or null. The attempt cannot have done any work after that time. */
export function killedAt(history: History, { attempt, invokedAt }: Recorded): Micros | null {
  const kills = killsOf(history).get(attempt.replica) ?? [];
  return kills[countUntil(kills, invokedAt, ({ firedAt }) => firedAt)]?.firedAt ?? null;
}

const killsOf = oncePerHistory(({ faults }) => {
  const kills = faults.filter(({ fault }) => ENDINGS.includes(fault)).sort((one, other) => one.firedAt - other.firedAt);
  return grouped(kills, ({ replica }) => replica);
});
