/**
 * Puts the object's current version into each request, for optimistic locks. With a stale version, the service would
 * refuse every request, and the search would learn nothing about its other checks.
 */

import type { Variable } from "../../../../http/actions/action.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { epochMsOf, WHOLE_TIME } from "../../../../model/text/dates.ts";
import { withCells } from "../../../play/state/checkpoint.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { Edit } from "../limits/resource-edits.ts";
import { recordingOf } from "../rivals/recording.ts";
import type { Wish } from "./new-operation.ts";
import type { Sample } from "./object-kinds.ts";
import { idAt, type Position, rowAt, type Trace } from "./position.ts";
import { type StoredVersion, spelled, VALIDATORS, versionsAmong } from "./versions.ts";

interface Client {
  readonly route: JourneyRoute;
  edit(from: Position, edits: readonly Edit[]): Promise<Position | undefined>;
  send(
    from: Position,
    sample: Sample,
    wish: Wish,
    role: Trace["role"],
  ): Promise<{ readonly isSuccess: boolean; readonly trace: Trace } | undefined>;
}

const confirmed = new WeakMap<JourneyRequest, readonly StoredVersion[]>();

/** Returns the current values for a request's version fields. The result is empty if the request sends no version. */
export async function freshVersions(client: Client, at: Position, sample: Sample): Promise<Map<Variable, string>> {
  const stored = confirmed.get(sample.request) ?? (await confirm(client, sample));
  confirmed.set(sample.request, stored);
  const values = new Map<Variable, string>();
  for (const version of stored) {
    const { place, id } = version.row;
    const now = rowAt(at, { place, id: idAt(at, sample, id, place) })?.[version.column];
    // This version is a timestamp. Restoring a checkpoint shifts recent timestamps in the database, so exempt this one.
    // Otherwise the stored version would no longer equal the version in the request.
    if (now && WHOLE_TIME.test(now)) client.route.target.origin.namedTimes.add(epochMsOf(now));
    if (now) values.set(version.use.variable, spelled(version, now));
  }
  for (const use of recordingOf(client.route).actionOf(sample.request).uses) {
    const isUnread = use.slot.kind === "header" && VALIDATORS.has(use.slot.name) && !values.has(use.variable);
    // An ETag may contain its object's id, so for another object it must be fetched from the service.
    const isOfCopy =
      VALIDATORS.has(use.slot.name) && at.object?.id !== sample.object?.id && /\d\D+\d/.test(use.recorded);
    const tag = (isUnread || isOfCopy) && (await validatorAt(client, at, sample, use));
    if (tag) values.set(use.variable, tag);
  }
  return values;
}

/**
 * Tests which fields of a request are versions. After the stored value is made newer, the service must refuse the
 * recorded request, and accept a request with the newer value.
 */
async function confirm(client: Client, sample: Sample): Promise<readonly StoredVersion[]> {
  const { request, object } = sample;
  const { uses } = recordingOf(client.route).actionOf(request);
  const sent = uses.filter(({ slot }) => slot.kind !== "path" && request.onceBy !== "event");
  const found: StoredVersion[] = [];
  for (const guess of versionsAmong(sent, writtenRows(request))) {
    const newer = guess.row.after?.[guess.column] ?? "";
    if (WHOLE_TIME.test(newer)) client.route.target.origin.namedTimes.add(epochMsOf(newer));
    const edited = await client.edit({ checkpoint: request.before, object, trail: [] }, [
      (now) => withCells(now, guess.row, { [guess.column]: newer }),
    ]);
    const accepts = async (text: string) => {
      const wish = { renews: [], versions: new Map([[guess.use.variable, text]]) };
      return edited && (await client.send(edited, { request, object: undefined }, wish, "aside"))?.isSuccess;
    };
    if ((await accepts(guess.use.recorded)) === false && (await accepts(spelled(guess, newer)))) found.push(guess);
  }
  return found;
}

/**
 * Gets a current ETag. If the test got its ETag from a read, this repeats that read.
 * Otherwise it takes the ETag from the response to the latest write.
 */
async function validatorAt(client: Client, at: Position, sample: Sample, { slot, recorded }: Use) {
  const tagOf = (one: JourneyRequest | undefined) => one?.response.headers[VALIDATORS.get(slot.name) ?? ""];
  const source = recordingOf(client.route)
    .before(sample.request)
    .findLast((one) => [recorded, `"${recorded}"`].includes(tagOf(one) ?? ""));
  if (source === undefined) return undefined;
  const trace = ["GET", "HEAD"].includes(source.request.method)
    ? (await client.send(at, { ...sample, request: source }, { renews: [], versions: new Map() }, "aside"))?.trace
    : at.trail.findLast(({ role, sent }) => (role === "action" || role === "creator") && tagOf(sent));
  return tagOf(source) === recorded ? tagOf(trace?.sent) : tagOf(trace?.sent)?.slice(1, -1);
}
