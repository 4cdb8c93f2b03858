/**
 * Brings objects into states that the test never reaches, because a scheduled job may have work only in such a state.
 * For example, a test pays one order and cancels another, but a job refunds only orders that were paid and then
 * cancelled.
 *
 * This cannot use `search.ts`, because that needs baseline runs, and jobs must be known before the first baseline run.
 * So it only sends each recorded request in each state, with its recorded amounts.
 */

import { firstOfEach, grouped } from "../../../../core/grouped.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { type Checkpoint, tablesIn } from "../../../play/state/checkpoint.ts";
import { type ProbeSetting, sendCopy } from "../../../record/identity/probe.ts";
import type { OtherStates } from "../../../record/jobs/timed-jobs.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import { type JourneyRequest, writesIn } from "../../../record/journey-requests.ts";
import { forSameRow, namedRows } from "../requests/named-rows.ts";
import { haveOneUser, UNUSED_KEY, withCredentialsOf, withNewKey } from "../requests/variants.ts";

interface Reached {
  /**
   * The object's state, stored as a copy of a recorded request. The copy has the checkpoints and changes of the last
   * request that this search sent to reach the state.
   */
  readonly state: JourneyRequest;
  readonly steps: readonly string[];
  readonly place: string;
  readonly id: string;
  /** A recorded request that refers to the object. */
  readonly namer: JourneyRequest;
}

/** The most requests that this search sends. Their number grows with the square of the number of routes. */
const STEPS_MAX = 200;
const WORD = /^\p{L}[\p{L}_-]{0,31}$/u;

/** Finds further states of the objects in `tables`, which are the tables that timed jobs use. */
export async function statesForJobs(
  setting: ProbeSetting,
  all: readonly JourneyRequest[],
  tables: ReadonlySet<string>,
): Promise<OtherStates> {
  const writers = all.filter(({ changes, answer }) => changes.length > 0 && answer !== "untested");
  const places = new Set(
    writers
      .filter(({ changes }) => changes.some(({ place }) => tables.has(baseNameOf(place))))
      .flatMap((one) => namedRows(one).map(({ place }) => place)),
  );
  // Leave out signed webhooks. A real provider would not send such an event in every state of the object.
  const actions = [...grouped(writers, ({ shape }) => shape).values()].flatMap(([one]) => (one.isSigned ? [] : one));
  const valuesOf = ({ state, place, id }: Reached): string => valuesIn(state.after, place, id, writers);
  const endOf = (one: Reached): string => `${valuesOf(one)} ${writesIn(one.state.changes)}`;
  const recorded = recordedStates(writers, places);
  const ends = new Set(recorded.map(endOf));
  const queue = firstOfEach(recorded, valuesOf);
  const found: Reached[] = [];
  let steps = 0;
  for (const from of queue)
    for (const action of actions.filter((one) => namedRows(one).some(({ place }) => place === from.place))) {
      if (++steps > STEPS_MAX) return { found, isCut: true };
      const next = await take(setting, from, action);
      if (next === undefined || ends.has(endOf(next))) continue;
      ends.add(endOf(next));
      found.push(next);
      if (queue.every((one) => valuesOf(one) !== valuesOf(next))) queue.push(next);
    }
  return { found, isCut: false };
}

function recordedStates(writers: readonly JourneyRequest[], places: ReadonlySet<string>): readonly Reached[] {
  return writers.flatMap((state) =>
    writtenRows(state).flatMap(({ place, id, after }) => {
      const names = (one: JourneyRequest) => namedRows(one).some((row) => row.place === place && row.id === id);
      const namer = after && places.has(place) ? writers.find(names) : undefined;
      return namer ? { state, steps: [], place, id, namer } : [];
    }),
  );
}

/** Sends a request to the object, and returns its new state. Undefined if the request is refused or changes nothing. */
async function take(setting: ProbeSetting, from: Reached, action: JourneyRequest): Promise<Reached | undefined> {
  const { state, steps, namer } = from;
  const isAimed = namedRows(action).some(({ place, id }) => place === from.place && id === from.id);
  const aimed = isAimed ? action.request : forSameRow(namer, action);
  if (aimed === undefined) return undefined;
  const { request } = withNewKey({ ...action, request: aimed }, UNUSED_KEY - steps.length);
  for (const copy of isAimed || haveOneUser(namer, action) ? [request] : [request, withCredentialsOf(namer, request)]) {
    const { isSuccess, changes, end } = await sendCopy(setting, action, copy, state.after, false);
    if (isSuccess && changes.length > 0) {
      const next = { ...state, before: state.after, settled: end, after: end, changes };
      return { ...from, state: next, steps: [...steps, action.route] };
    }
  }
  return undefined;
}

/**
 * Builds a key for the state of a row, from the columns that requests change.
 * The key includes a word such as `paid` as it is. For any other value, it says only whether the cell is empty.
 */
function valuesIn(checkpoint: Checkpoint, place: string, id: string, writers: readonly JourneyRequest[]): string {
  const changes = writers.flatMap((one) => one.changes).filter((one) => one.place === place);
  const columns = [...new Set(changes.flatMap(({ was = {} }) => Object.keys(was)))];
  const row = tablesIn(checkpoint).get(place)?.rows.get(id);
  return `${place} ${row && columns.map((column) => row[column] && (WORD.test(row[column]) ? row[column] : "set"))}`;
}
