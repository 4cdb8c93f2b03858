/** Sends sequences of batches for an experiment. They stay out of the route's baselines. */

import type { ItemWork } from "../../../../model/run/batch.ts";
import { differencesBetween, type StateChange, type StateDifference } from "../../../../model/run/state-changes.ts";
import { RouteSetting } from "../../../play/route-setting.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { Envelope } from "./envelopes.ts";

/** Requests in turn, each with its items. */
export type Batches = readonly (readonly string[])[];

export interface BatchProbe {
  changesOf(batches: Batches): Promise<readonly StateChange[]>;
  isAccepted(batches: Batches): Promise<boolean>;
  /** With `work`, only the writes of the items are compared. */
  differences(one: Batches, other: Batches, work?: ItemWork): Promise<readonly StateDifference[]>;
  endAlike(one: Batches, other: Batches, work: ItemWork): Promise<boolean>;
}

export function batchProbe(route: JourneyRoute, envelope: Envelope, hasJob: boolean): BatchProbe {
  const { request, requests, checkpoints, learnt, plays } = route;
  const setting = new RouteSetting(route, requests.main, checkpoints.get(undefined) ?? request.before);
  setting.learnt.quietMs = learnt.quietMs;
  setting.plays.restoring = plays.restoring;
  const copies = new Map<string, string>();
  const nameOf = (items: readonly string[], position: number): string => {
    const id = JSON.stringify([items, position]);
    const known = copies.get(id);
    if (known !== undefined) return known;
    const copy = envelope(items, position, `with other items (${copies.size + 1})`);
    setting.requests.set(copy.name, copy);
    copies.set(id, copy.name);
    return copy.name;
  };
  const send = (batches: Batches) => setting.baselines.of(batches.map(nameOf), {}, { isPatient: hasJob });
  const changesOf = async (batches: Batches) => (batches.length === 0 ? [] : (await send(batches)).trial.end.changes);
  const differences: BatchProbe["differences"] = async (one, other, work) =>
    differencesBetween(await changesOf(one), await changesOf(other), {
      ...setting.comparison.varying,
      ...work?.varying,
    }).filter(({ change }) => work === undefined || work.places.includes(change.place));
  return {
    changesOf,
    differences,
    isAccepted: async (batches) => (await send(batches)).play.open.length === 0,
    endAlike: async (one, other, work) => (await differences(one, other, work)).length === 0,
  };
}
