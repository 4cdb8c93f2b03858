/**
 * A pool of connections keeps those that a fault has cut, and finds out when it hands one out, however long after it:
 * each costs one request. That is no work of duplicates, as long as the target gets over it.
 */
import { natureOf } from "../../model/run/fault-nature.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import type { Micros } from "../../model/target/operation.ts";
import { oncePerHistory } from "./once.ts";

/** May this server error be of a connection to the database that a fault had cut before? */
export function mayBeOfDeadConnection(history: History, { attempt, invokedAt, completedAt }: Recorded): boolean {
  const { cutAt, workedAt, unaffected } = connections(history);
  if (unaffected.has(attempt.id)) return false;
  return cutAt < invokedAt && (workedAt.get(attempt.replica) ?? 0) > completedAt;
}

interface Connections {
  /** When a fault had first cut connections of the target to its database. */
  readonly cutAt: Micros;
  /** By replica the last request that was answered without a server error. */
  readonly workedAt: ReadonlyMap<number, Micros>;
  /** Attempts of orders that are known to have met no dead connection. */
  readonly unaffected: ReadonlySet<string>;
}

const connections = oncePerHistory((history): Connections => {
  const cut = [...history.otherFaults, ...history.faults].filter(cutsConnections);
  const workedAt = new Map<number, Micros>();
  for (const one of cut.length > 0 ? history.attempts : []) {
    const { attempt, invokedAt, outcome } = one;
    if (outcome.kind === "responded" && outcome.status < 500) workedAt.set(attempt.replica, invokedAt);
  }
  return { cutAt: Math.min(...cut.map(({ struckAt }) => struckAt)), workedAt, unaffected: unaffectedBy(cut, history) };
});

/** The database itself refused one of their statements, or only another replica has lost requests. */
function unaffectedBy(cut: History["faults"], { orders }: History): ReadonlySet<string> {
  const isCut = (replica: number): boolean => cut.some((one) => one.fault !== "lost-holder" || one.replica === replica);
  const steps = orders.flatMap((order) => order.steps);
  const proofs = steps.filter(({ result, replica }) => result.startsWith("error") || !isCut(replica));
  return new Set(proofs.map(({ attemptId }) => attemptId));
}

function cutsConnections({ fault, link }: History["faults"][number]): boolean {
  return link === "database" || (link === null && natureOf(fault)?.cutsConnections === true);
}
