/**
 * Brings two rivals to the limit of what both use up. With a hundred items in stock, a check without a lock
 * does no harm. So the rival orders all that is left, or else the stored number is moved to its limit.
 */

import { baseNameOf } from "../../../../model/run/writes.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { conflictFactsOf } from "../../columns/races/pairs.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { buildRival } from "../rivals/build-rival.ts";
import { joinRival, type Rivals } from "../rivals/join-rival.ts";
import type { Meeting } from "../rivals/meeting.ts";
import { hasWorked } from "../rivals/probe.ts";
import { recordingOf } from "../rivals/recording.ts";
import { isMuchLarger, ofCount, ofNumber, ofSum } from "./limit-setups.ts";

/** A row may have many numbers, and each guess of its limit costs a setup. */
const SETUPS_MAX = 8;

/** Returns rivals of which each works alone, but not after the other. Undefined if the given ones are such, or none is found. */
export async function atLimit(
  route: JourneyRoute,
  { rivals, built, candidate: { anchor } }: NonNullable<Meeting["ready"]>,
): Promise<Rivals | undefined> {
  const { plays } = route.run;
  const excludes = async ({ anchor: first, rival, start }: Rivals): Promise<boolean> =>
    (await plays.of([first, rival], start)).trial.end.responses[1]?.reading === "refusal";
  const { isEffect } = conflictFactsOf(route);
  const action = recordingOf(route).named(built.setup.action);
  const { place: counted } =
    action.changes.find(
      ({ kind, place }) =>
        kind === "insert" && isEffect(place) && [action, anchor.request].every((one) => checksThenInserts(one, place)),
    ) ?? {};
  const ofRow = anchor.row ? ofNumber(route, built, anchor.row) : [];
  if ((ofRow.length === 0 && counted === undefined) || (await excludes(rivals))) return undefined;
  const setups =
    counted === undefined || ofRow.length > 0
      ? ofRow
      : [...(await ofSum(route, built, counted)), ...(anchor.row ? ofCount(built, anchor.row, counted) : [])];
  for (const setup of setups.slice(0, SETUPS_MAX)) {
    const raised = await buildRival(route, setup);
    if (!raised.rival || raised.problem || isMuchLarger(raised.rival, built.rival)) continue;
    const last = joinRival(route, raised, raised.rival);
    if ((await excludes(last)) && hasWorked(await plays.of([last.anchor], last.start))) return last;
  }
  return undefined;
}

function checksThenInserts({ steps, changes }: JourneyRequest, place: string): boolean {
  const first = steps.find(({ tables }) => tables.includes(baseNameOf(place)));
  const isInserted = changes.some((change) => change.place === place && change.kind === "insert");
  return isInserted && /\bselect\b/.test(first?.at.statement?.name ?? "");
}
