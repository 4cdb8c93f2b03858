/** Copies the history of a run with an extra call, a missing call, or a call with a wrong amount. */

import type { Defect, Victim } from "../../../model/judging/place.ts";
import { callsOf } from "../../../model/run/calls-of.ts";
import { extended } from "../../../model/run/extended.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { type OutboundCall, siteOf } from "../../../model/run/outbound.ts";
import { WRONG_AMOUNT_FACTOR } from "../../../model/run/tolerances.ts";
import type { Micros } from "../../../model/target/operation.ts";

export interface CallVictim extends Victim {
  readonly beganAt: Micros;
}

/** Maps each changed call to its replacements. */
type Changes = Map<OutboundCall, readonly OutboundCall[]>;

/** Returns null if none of the chosen operations has a call to `site` to which the defect applies. */
export function withPlantedCalls(
  recorded: RunHistory,
  site: string,
  defect: Defect,
  victims: readonly CallVictim[],
): RunHistory | null {
  const changes: Changes = new Map();
  const stages = new Set<string>();
  for (const { scenario, reference, beganAt } of victims) {
    const history = recorded.scenarios[scenario];
    if (history === undefined) continue;
    const isFree = (call: OutboundCall): boolean =>
      call.result === "executed" && siteOf(call) === site && !changes.has(call);
    const own = callsOf(history, reference);
    const call =
      own.findLast(isFree) ?? history.outbound?.calls.find((one) => !one.tie && one.at >= beganAt && isFree(one));
    const planted = call && plantedIn(call, defect);
    if (!planted) continue;
    changes.set(call, planted);
    stages.add(history.scenario.stage);
    // Removes the replays of a removed call too.
    const isReplay = (one: OutboundCall): boolean =>
      one.result === "replayed" && siteOf(one) === site && one.key === call.key;
    if (defect === "missing") for (const one of own.filter(isReplay)) changes.set(one, []);
  }
  if (changes.size === 0) return null;
  const copies = new Map(
    [...stages].flatMap((stage) =>
      copiesIn(
        recorded.scenarios.filter(({ scenario }) => scenario.stage === stage),
        changes,
      ),
    ),
  );
  return { ...recorded, scenarios: recorded.scenarios.map((history) => copies.get(history) ?? history) };
}

function plantedIn(call: OutboundCall, defect: Defect): readonly OutboundCall[] | null {
  switch (defect) {
    case "second": {
      const { cut: _, sharedWith: __, id, key, at, ...same } = call;
      return [call, { ...same, at: at + 1, key: key && `${key}-again`, ...(id && { id: `${id}-again` }) }];
    }
    case "missing":
      return [];
    case "wrong-amount": {
      const [sum, currency] = call.amount?.split(" ") ?? [];
      return Number(sum) ? [{ ...call, amount: `${Number(sum) * WRONG_AMOUNT_FACTOR} ${currency}` }] : null;
    }
  }
}

/** Copies all scenarios of one environment with the changed calls, because they share one list of calls. */
function copiesIn(histories: readonly History[], changes: Changes): readonly (readonly [History, History])[] {
  const [first] = histories;
  if (!first?.calls.known) return [];
  const changed = (calls: readonly OutboundCall[]) => calls.flatMap((call) => changes.get(call) ?? call);
  const value = new Map([...first.calls.value].map(([reference, calls]) => [reference, changed(calls)]));
  const outbound = first.outbound && { ...first.outbound, calls: changed(first.outbound.calls) };
  const environment: History[] = [];
  return histories.map((history) => {
    const copy = extended(history, { calls: { known: true, value }, outbound, environment });
    environment.push(copy);
    return [history, copy];
  });
}
