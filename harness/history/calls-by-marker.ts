/** Converts the calls to the processor and to other dependencies to one format, and groups them by marker. */
import { grouped } from "../core/grouped.ts";
import type { Account, Call, CallResult, Charge } from "../model/run/account.ts";
import type { RunFacts } from "../model/run/event.ts";
import type { GroundTruth, History } from "../model/run/history.ts";
import { type Outbound, type OutboundCall, type OutboundResult, PROCESSOR } from "../model/run/outbound.ts";

export function callsByMarker(
  run: RunFacts,
  account: GroundTruth<Account>,
  outbound: Outbound | null,
): History["calls"] {
  if (!account.known && (!account.absent || run.dependencies === undefined)) return account;
  if (run.dependencies !== undefined && outbound === null)
    return { known: false, absent: false, reason: "the calls to dependencies were not recorded" };
  const all = [...(account.known ? callsIn(account.value) : []), ...(outbound?.calls ?? [])];
  const tied = all.filter(({ tie }) => tie !== undefined);
  return { known: true, value: grouped(tied, ({ tie }) => tie?.reference ?? "") };
}

const RESULTS: Readonly<Record<CallResult, OutboundResult>> = {
  charged: "executed",
  declined: "declined",
  replayed: "replayed",
  failed: "failed",
  mismatch: "mismatch",
  "in-flight": "in-flight",
  found: "read",
  unknown: "read",
};

/**
 * Attributes a call without a marker through other calls with the same key. Keys are collected first, because a status
 * query may precede every call that has the marker.
 */
function callsIn({ calls, charges }: Account): readonly OutboundCall[] {
  const referenceOfKey = new Map<string | null, string>();
  for (const { key, reference } of calls) if (key !== null && reference !== null) referenceOfKey.set(key, reference);
  // Matches charges to calls by position, because the processor lists charges in the order of their calls.
  const waiting = new Map([...grouped(charges, ({ reference }) => reference)].map(([one, all]) => [one, all.values()]));
  return calls.flatMap((call) => {
    const reference = call.reference ?? referenceOfKey.get(call.key);
    if (reference === undefined) return [];
    const isDecision = call.result === "charged" || call.result === "declined";
    return callOf(call, reference, isDecision ? waiting.get(reference)?.next().value : undefined);
  });
}

/** Uses placeholders for the time and the endpoint, which the processor's account does not record. */
function callOf({ kind, key, result }: Call, reference: string, made: Charge | undefined): OutboundCall {
  const tie = { reference, endpoint: "", by: "name" } as const;
  const call = { dependency: PROCESSOR, at: 0, key, tie };
  if (kind === "query") return { ...call, route: "GET /charges", noun: "read", result: "read", status: result };
  const charge = made && { id: made.id, amount: `${made.amount} ${made.currency}` };
  return { ...call, route: "POST /charges", noun: "charge", result: RESULTS[result], ...charge };
}
