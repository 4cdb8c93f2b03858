/** Prepares a new object, such as an order, for a search of its states, with all the data that its requests need. */

import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { prerequisitesOf } from "../rivals/prerequisites.ts";
import { type Recording, recordingOf } from "../rivals/recording.ts";
import type { ObjectKind, Sample } from "./object-kinds.ts";
import type { Position } from "./position.ts";
import { newRowOf, recordedPosition } from "./position.ts";
import type { Sender } from "./sender.ts";
import { isSameSubject } from "./subjects.ts";

/**
 * Returns the state in which the search starts. It uses the recorded object if all needed data exists at that point.
 * Otherwise it creates a new object at the end of the test, when all customers and funds exist.
 */
export async function firstPosition(sender: Sender, kind: ObjectKind): Promise<Position> {
  const recording = recordingOf(sender.route);
  const { first, actions, samples } = kind;
  const own = samples.flatMap(({ request, object }) => [request, object?.creator ?? request]);
  const needed = actions.flatMap((one) => [
    one,
    ...one.peers.filter(({ object }) => isSameSubject(object, first.object)),
  ]);
  const lackingAfter = (present: readonly JourneyRequest[]) =>
    neededFor(
      recording,
      needed.map(({ request }) => request),
      [...present, ...own],
    );
  const lacking = lackingAfter(recording.before(first.request));
  const isWhole = lacking.length === 0 && actions.every(({ object }) => isSameSubject(object, first.object));
  const copy = isWhole ? undefined : await copyAtEnd(sender, kind);
  return copy
    ? sender.replay(copy, lackingAfter(recording.sequenceOf(first.request)))
    : sender.replay(recordedPosition(kind, first), lacking);
}

/** The earlier requests that these ones need, apart from those in `kept`. */
export function neededFor(recording: Recording, requests: readonly JourneyRequest[], kept: readonly JourneyRequest[]) {
  const needed = requests.flatMap((request) =>
    prerequisitesOf(recording, { request, row: undefined }, "rows", { kept, variables: new Set() }),
  );
  return recording.all.filter((one) => needed.includes(one));
}

async function copyAtEnd(sender: Sender, { first, actions, samples }: ObjectKind): Promise<Position | undefined> {
  const recording = recordingOf(sender.route);
  const { creator, place = "" } = first.object ?? {};
  const isNamed = ({ object, part, request }: Sample): boolean =>
    [object, part].some((one) => one?.naming.length) && !isSealed(request);
  const end = recording.sequenceOf(first.request).at(-1);
  if (!creator || !end || !actions.every(isNamed)) return undefined;
  if (actions.some(({ request }) => recording.signInOf(request).includes(creator))) return undefined;
  const kept = [...recording.withSources(recording.sourcesOf(creator)), ...samples.map(({ request }) => request)];
  const start = { checkpoint: end.after, object: undefined, trail: [] };
  const made = await sender.replay(
    await sender.replay(start, neededFor(recording, [creator], kept)),
    [creator],
    "creator",
  );
  const sent = made.trail.find(({ role }) => role === "creator")?.sent;
  const row = sent && newRowOf(sent, place);
  if (row?.after === undefined) return undefined;
  const position = { ...made, object: { place, id: row.id, cells: row.after } };
  return (await sender.send(position, first, { renews: ["id", "name"] }, "action"))?.isSuccess ? position : undefined;
}
