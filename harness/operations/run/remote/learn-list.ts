/**
 * Learns how to read effects from the list endpoint of `--effects`. It finds a request's row by the id in its response.
 * Then it looks for a request field that copies a unique marker into the row. The marker separates this run's objects
 * from those of other clients, and reveals duplicates whose id is in no response.
 */

import { randomInt } from "node:crypto";
import { valueAt } from "../../../core/json.ts";
import { leavesOf } from "../../../core/leaves.ts";
import type { Target } from "../../../model/target/target.ts";
import { MONEY } from "../../../model/text/amounts.ts";
import { followList } from "../../probes/http.ts";
import { LAG_MS_MAX } from "../../probes/list/paged-list.ts";
import { textOf } from "../../probes/probe-rows.ts";
import { isSuccess, type Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import { ID_CHARACTERS_MIN, idIn, idPointers, listedOf } from "./created.ts";
import type { Lesson, Setting } from "./experiment.ts";
import { meterOf, type Write } from "./meter.ts";
import { listHeaders, onList } from "./open-list.ts";
import { type ReadRows, readerOfUsers } from "./other-list.ts";
import {
  bodyOf,
  freeFields,
  MARKER,
  markerCandidates,
  operationOf,
  withField,
  withOperation,
} from "./request-fields.ts";
import { echoedIn, type Likeness, rowsById, TAG_DISTANCE } from "./rows-by-id.ts";

type Id = Likeness["id"];

/** How many fields are tried for the marker. Each try creates an object and waits for it to appear in the list. */
const MARKER_TRIES = 3;
const ADD_MARKER = `write ${MARKER} into a field of --body that the list shows`;

/** `plain` and `other` are successful requests of two different operations. */
export function learnList(setting: Setting, plain: Sent, other: Sent): Promise<Lesson> {
  const { stage, list, send } = setting;
  return onList(stage, async () => {
    const pointers = idPointers(plain, other);
    const canFind = pointers.length > 0 || JSON.stringify(operationOf(stage.target).request).includes(MARKER);
    const row = canFind ? await rowOf(setting, plain, pointers) : undefined;
    const id = idOf(row, plain, pointers);
    list.reader.idAt = id?.inRow;
    const given = await markedBy(setting, stage.target, plain, row, id);
    if (given) return { target: given, notes: [] };
    for (const pointer of markerCandidates(stage.target, row).slice(0, MARKER_TRIES)) {
      const marked = withMarker(stage.target, pointer);
      const sent = await send(marked, `marker${pointer}`);
      if (!isSuccess(stage, sent)) continue;
      const found = await rowOf(setting, sent, id ? [id.inResponse] : []);
      const target = await markedBy(setting, marked, sent, found, id);
      if (target) return { target, notes: [`the objects of this run have ${stage.runId} in ${pointer}`] };
      if (found === undefined && canFind) break;
    }
    if (id) return withoutMarker(setting, plain, row, id);
    throw new Error(
      `${list.reader.source.line} did not show the object of a plain request within ${LAG_MS_MAX / 1000} s: name the list that has it, or ${ADD_MARKER}`,
    );
  });
}

async function rowOf({ list, stage }: Setting, sent: Sent, pointers: readonly string[]): Promise<unknown> {
  const rows = await list.locate((row) => isRowOf(row, sent, pointers), stage.signal);
  if (rows.length < 2) return rows[0];
  throw new Error(
    `${list.reader.source.line} has ${rows.length} rows for one plain request, expected one: add a filter to its query, or name another list`,
  );
}

function isRowOf(row: unknown, sent: Sent, pointers: readonly string[]): boolean {
  return JSON.stringify(row).includes(sent.attempt.reference) || idOf(row, sent, pointers) !== undefined;
}

/** Finds the response's id in a row. A short id must be in an id field, because another field could match by chance. */
function idOf(row: unknown, sent: Sent, pointers: readonly string[]): Id | undefined {
  const leaves = leavesOf(row).toSorted((one, other) => one.pointer.length - other.pointer.length);
  return pointers.flatMap((inResponse) => {
    const text = idIn(sent, inResponse);
    const ending = (end: string) => leaves.find(({ pointer }) => pointer.endsWith(end));
    const named = ending(inResponse.slice(inResponse.lastIndexOf("/"))) ?? ending("/id") ?? ending("_id");
    const found = (text.length < ID_CHARACTERS_MIN ? [named] : leaves).find((one) => textOf(one?.value) === text);
    return found && text !== "" ? { inResponse, inRow: found.pointer } : [];
  })[0];
}

/**
 * Puts the marker into a field, and removes that field from the outcome unless it is the only one. Scenarios change
 * outcome fields, and a changed marker would hide its row.
 */
function withMarker(target: Target, pointer: string): Target {
  const given = operationOf(target).outcome;
  const outcome = Array.isArray(given)
    ? given.filter((one) => one !== pointer)
    : Object.fromEntries(Object.entries(given).filter(([one]) => one !== pointer));
  return withOperation(
    withField(target, { pointer, value: MARKER }),
    Object.keys(outcome).length > 0 ? { outcome } : {},
  );
}

/** Returns undefined if the row does not contain the marker. */
async function markedBy(
  setting: Setting,
  target: Target,
  sent: Sent,
  row: unknown,
  id: Id | undefined,
): Promise<Target | undefined> {
  const { reference } = sent.attempt;
  const [leaf] = leavesOf(row)
    .filter(({ value }) => textOf(value).includes(reference))
    .sort((one, other) => textOf(one.value).length - textOf(other.value).length);
  if (leaf === undefined) return undefined;
  const marker = new RegExp(`${setting.stage.runId}-[0-9a-z-]{1,${reference.length - setting.stage.runId.length - 1}}`);
  const markerIn = (text: string): string => (leaf.value === reference ? text : (marker.exec(text)?.[0] ?? ""));
  const idAt = id?.inRow ?? "/id";
  return withEffects(setting, target, id, leaf.pointer, (rows) => ({
    columns: ["operation", "id"],
    rows: rows.map((one) => ({ operation: markerIn(textOf(valueAt(one, leaf.pointer))), id: valueAt(one, idAt) })),
  }));
}

async function withoutMarker(setting: Setting, plain: Sent, row: unknown, id: Id): Promise<Lesson> {
  const { stage } = setting;
  const why = "the list shows no text that Idemproof could make unique in each request";
  const keyAt = leavesOf(row).find(({ value }) => value === plain.attempt.key)?.pointer;
  const tagged = keyAt ? undefined : await withOwnAmount(setting, id);
  const { target = stage.target, tag, echoed = echoedIn(row, bodyOf(target), id.inRow) } = tagged ?? {};
  const likeness = { id, echoed, ...(tag && { tag }), ...(keyAt && { keyAt }) };
  const meter = meterOf(target);
  const traffic: Write[] = [];
  if (meter) listedOf(meter).traffic = traffic;
  const read: ReadRows = (rows, caller) =>
    rowsById(
      rows,
      ownWrites(stage, meter?.writes, caller),
      likeness,
      caller ? ownWrites(stage, traffic, caller) : traffic,
    );
  const how = keyAt ? " and keys" : tag ? `, and by the value ${tag.value} at ${tag.pointer}, which this run sent` : "";
  return {
    target: await withEffects(setting, target, id, id.inRow, read),
    notes: [`${why}, so it matched the rows by their ids${how}`],
  };
}

/** Keeps only this run's writes, because all runs of a replay share one meter. */
function ownWrites({ runId }: Stage, writes: readonly Write[] = [], caller?: string): readonly Write[] {
  return writes.filter(({ attempt }) => attempt.reference.startsWith(runId) && (!caller || attempt.caller === caller));
}

/** Tags this run's objects with a slightly lower amount, which other clients with the same request do not send. */
async function withOwnAmount(setting: Setting, id: Id) {
  const { stage, send } = setting;
  const { least, most } = TAG_DISTANCE;
  const field = freeFields(stage.target).find(({ pointer, value }) => MONEY.test(pointer) && Number(value) > 2 * least);
  if (field === undefined) return undefined;
  const lower = Number(field.value) - randomInt(least, Math.min(most, Math.ceil(Number(field.value) / 2)));
  const text = lower.toFixed(String(field.value).split(".")[1]?.length ?? 0);
  const target = withField(stage.target, { ...field, value: typeof field.value === "string" ? text : Number(text) });
  const sent = await send(target, "own-amount");
  const row = isSuccess(stage, sent) ? await rowOf(setting, sent, [id.inResponse]) : undefined;
  const tag = leavesOf(row).find(({ pointer, value }) => pointer !== id.inRow && Number(value) === Number(text));
  return tag && { target, tag, echoed: [tag, ...echoedIn(row, bodyOf(target), id.inRow)] };
}

async function withEffects(
  setting: Setting,
  given: Target,
  id: Id | undefined,
  markerAt: string,
  read: ReadRows,
): Promise<Target> {
  const { stage, list } = setting;
  const { source, rowsAt = "", idAt = "/id" } = list.reader;
  const effects = {
    http: source.line,
    headers: listHeaders(stage),
    rows: rowsAt,
    columns: { operation: markerAt, id: idAt },
  };
  const meter = meterOf(given);
  const listed = meter && listedOf(meter);
  if (listed && id) listed.idAt = id.inResponse;
  // Do not compare numeric ids with 16 or more digits, because JSON parsing can round them.
  const isComparable = !/^\d{16,}$/.test(textOf(valueAt(list.firstRow, idAt)));
  const [, inBody] = (isComparable && /^\/body(\/.*)/.exec(id?.inResponse ?? "")) || [];
  const pointers = id ? [id.inResponse] : [];
  const readAll = await readerOfUsers(setting, given, {
    read,
    isOf: (row, sent) => isRowOf(row, sent, pointers),
    isNamedTo: (row, caller) =>
      ownWrites(stage, [...(meter?.writes ?? []), ...(listed?.traffic ?? [])], caller).some((one) =>
        pointers.some((pointer) => idIn(one, pointer) === textOf(valueAt(row, idAt))),
      ),
  });
  followList(effects, list, async (rows, extent) => {
    const reading = await readAll(rows, extent);
    for (const row of reading.rows)
      if (textOf(row["operation"]).startsWith(stage.runId)) listed?.ids.add(textOf(row["id"]));
    // Drop the id if response bodies lack it. Otherwise it would be compared with an unrelated field named `id`.
    return inBody
      ? reading
      : { ...reading, columns: ["operation"], rows: reading.rows.map(({ operation }) => ({ operation })) };
  });
  const target = withOperation(given, inBody ? { answer: { id: inBody } } : {});
  return { ...target, file: { ...target.file, effects } };
}
