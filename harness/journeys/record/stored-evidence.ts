/** Infers from the recorded rows which tables store idempotency keys, and which numeric columns are ids or amounts. */

import { createHash } from "node:crypto";
import { isMap, parseJson } from "../../core/json.ts";
import { onceFor } from "../../core/once-for.ts";
import { fieldsOf } from "../../http/actions/request/exact-request.ts";
import { bodyFields, fieldText } from "../../model/client/request-fields.ts";
import { isLargeCell } from "../../model/run/large-cells.ts";
import type { NumberEvidence, RoleEvidence } from "../../model/run/role-evidence.ts";
import { isNumeric } from "../../model/run/state-changes.ts";
import type { Row } from "../../model/run/store-state.ts";
import { SMALL_NUMBER_MAX } from "../../model/run/tolerances.ts";
import { isInRedis } from "../../model/run/writes.ts";
import { WHOLE_TIME } from "../../model/text/dates.ts";
import { type ChangedRow, changedRows, tablesIn } from "../play/state/checkpoint.ts";
import { cellsOf } from "../play/state/row-cells.ts";
import { isSpreadId } from "../play/state/spread-ids.ts";
import { isUnixTime } from "../play/state/unix-times.ts";
import { amountsAmong, runningSumsOf, stepOf } from "./booked-numbers.ts";
import type { JourneyRequest } from "./journey-requests.ts";

/** An idempotency key shorter than this could appear inside another value by chance. */
const INSIDE_CHARACTERS_MIN = 8;
const FIELDS_MAX = 3;
const HASH = /^(\\x)?[\da-f]{32,1024}$/i;
/** Longer than a random UUID without its dashes. */
const LONG_HASH = /[\da-f]{40}/i;
/** A mail address, a phone number, four words, or a sentence of a script without spaces. */
const FOR_A_PERSON = /\w@[\w-]+\.\w|^\+\d{7,15}$|\p{L}(\s+\S{1,40}){3}|\p{Lo}{6}/u;

export function storedEvidence(
  all: readonly JourneyRequest[],
): Pick<RoleEvidence, "holdsKey" | "keyRecords" | "messages" | "numbers"> {
  const written = all
    .filter(({ changes }) => changes.length > 0)
    .flatMap((request) => changedRows(request.before, request.settled).map((row) => ({ request, row })));
  const keyed = written.filter(({ request, row }) => !row.table.dependency && keyColumnsOf(row, request).length > 0);
  const withVisibleKey = new Set(keyed.map(({ request }) => request));
  const ofHiddenKeys = written.filter(({ request }) => request.key !== undefined && !withVisibleKey.has(request));
  const placesOf = (some: typeof written): readonly string[] => [...new Set(some.map(({ row }) => row.place))];
  const numbers: Record<string, NumberEvidence> = {};
  for (const { request, row } of written)
    for (const [column, evidence] of numbersOf(row, request)) {
      const site = `${row.place}.${column}`;
      numbers[site] = joined(numbers[site] ?? evidence, evidence);
    }
  return {
    holdsKey: placesOf(keyed),
    keyRecords: placesOf([
      ...keyed.filter(({ request, row }) => storesResponseOf(request, row) || isBare(row, request)),
      ...ofHiddenKeys.filter(({ request, row }) => isHiddenRecord(row, request)),
    ]),
    messages: placesOf(written.filter(({ row }) => isMessage(row))),
    numbers,
  };
}

export function isMessage({ table, after = {} }: ChangedRow): boolean {
  return table.dependency !== undefined && Object.values(cellsOf(after)).some((one) => FOR_A_PERSON.test(one ?? ""));
}

/** The forms in which a service usually stores a key or a token. */
export function storedFormsOf(text: string): readonly string[] {
  return [text, ...["sha256", "sha1", "md5"].map((algorithm) => createHash(algorithm).update(text).digest("hex"))];
}

export function keyColumnsOf({ before, after = {} }: ChangedRow, { key }: JourneyRequest): readonly string[] {
  if (key === undefined || before !== undefined) return [];
  const forms = storedFormsOf(key);
  const has = (value: string): boolean => forms.some((one) => contains(value, one));
  // Skip JSON columns, because a logged copy of the request contains the idempotency key too.
  return Object.entries(after).flatMap(([column, value]) =>
    value && !/^[[{]/.test(value) && has(value) ? column : [],
  );
}

/**
 * A key layer may name its record by a hash of several values, or at random. Such a record is new, and holds the whole
 * response. In Redis, it expires. In a table, a long hash identifies it, and `checkHiddenRecords` tests that. A cached
 * object or a reservation has an id of that response in its name.
 */
function isHiddenRecord(row: ChangedRow, request: JourneyRequest): boolean {
  const { table, after = {} } = row;
  const name = isInRedis({ table: row.place }) ? after["expires"] && after["key"] : hashOf(row);
  return !row.before && Boolean(name) && !table.dependency && copiesResponse(row, name ?? "", request);
}

/** Whether the row holds the whole response, under a name that has no id of that response. */
export function copiesResponse(row: ChangedRow, name: string, request: JourneyRequest): boolean {
  return storesResponseOf(request, row) && !isNamedByResponse(name, request);
}

function isNamedByResponse(name: string, { response }: JourneyRequest): boolean {
  const fields = bodyFields(response.body.text, "");
  return [...fields.keys()].flatMap((pointer) => fieldText(fields, pointer) || []).some((one) => contains(name, one));
}

/** The long hash that identifies the row, if it has one. */
export function hashOf({ table, after = {} }: ChangedRow): string | undefined {
  const identity = [...table.key, ...(table.unique ?? [])].flatMap((column) => after[column] ?? []);
  return identity.find((one) => LONG_HASH.test(one));
}

function storesResponseOf(request: JourneyRequest, row: ChangedRow): boolean {
  return bodiesOf(request).some((body) => storesResponse(row, body));
}

function contains(text: string, part: string): boolean {
  return part.length < INSIDE_CHARACTERS_MIN ? text.split(":").includes(part) : text.includes(part);
}

/** The response, and its only object: a middleware may add an envelope. An echo of the request does not count. */
function bodiesOf({ request, response: { body } }: JourneyRequest): readonly string[] {
  const outer = parseJson(body.text);
  const [inner, ...others] = isMap(outer) ? Object.values(outer).filter(isMap) : [];
  if (inner === undefined || others.length > 0) return [body.text];
  const sent = new Set([...fieldsOf(request).keys()].flatMap((pointer) => pointer.split("/")));
  return Object.keys(inner).every((name) => sent.has(name)) ? [body.text] : [body.text, JSON.stringify(inner)];
}

/** Whether one column of the row contains the whole response, with every field name and value. */
function storesResponse({ after = {} }: ChangedRow, body: string): boolean {
  const fields = bodyFields(body, "");
  const texts = [...fields.keys()]
    .filter((pointer) => /[a-z]/i.test(pointer))
    .flatMap((pointer) => [pointer.split("/").findLast((part) => !isNumeric(part)), fieldText(fields, pointer)])
    .flatMap((text) => text?.match(/\w+/g) ?? []);
  const hasAll = (value: string): boolean => texts.every((text) => value.includes(text));
  const decoded = (value: string): string => Buffer.from(value.replace(/^\\x/, ""), "hex").toString();
  const holdsResponse = (value: string): boolean => hasAll(value) || hasAll(decoded(value));
  return texts.length > 0 && Object.values(after).some((value) => value && !isLargeCell(value) && holdsResponse(value));
}

/**
 * Whether the row holds only the idempotency key, its scope in the primary key, timestamps, hashes, and a numeric id.
 * A Redis key may also have a short value.
 */
function isBare(row: ChangedRow, request: JourneyRequest): boolean {
  const { table, after = {} } = row;
  const own = keyColumnsOf(row, request);
  return Object.entries(after).every(([column, value]) => {
    const isId = table.key.join() === column && isNumeric(value);
    const isMark = column === "value" && Boolean(after["expires"]) && /^\w{0,12}$/.test(value ?? "");
    const isScope = table.key.includes(column) && own.some((one) => table.key.includes(one));
    const namesRow = own.includes(column) || isId || isMark || isScope;
    const saysNothing = value === null || WHOLE_TIME.test(value) || HASH.test(value);
    return namesRow || saysNothing;
  });
}

const amountsOf = onceFor(({ request, before, settled }: JourneyRequest) =>
  amountsAmong(changedRows(before, settled), [...fieldsOf(request).values()]),
);

function numbersOf(changed: ChangedRow, one: JourneyRequest) {
  const [{ table, before, after }, { request, settled }] = [changed, one];
  const sums = runningSumsOf(changed, one.before);
  const row: Row = after ?? before ?? {};
  const fields = [...fieldsOf(request)];
  const isId = (value: string): boolean =>
    request.path.split(/[/?]/).includes(value) || [...tablesIn(settled).values()].some(({ rows }) => rows.has(value));
  return Object.entries(cellsOf(row)).flatMap(([column, value]) => {
    if (value === null || !isNumeric(value) || isUnixTime(changed, column, value, one.before)) return [];
    const type = table.key.includes(column) || isSpreadId(settled, value) ? "id" : table.types?.[column];
    const same = fields.flatMap(([pointer, other]) =>
      isNumeric(other) && Number(other) === Number(value) ? pointer : [],
    );
    // A small number in a new row is no sure amount if two fields of the request have it.
    const mayBeId = !before && Math.abs(Number(value)) <= SMALL_NUMBER_MAX && same.length > 1;
    const isAmount = type !== "id" && !mayBeId && amountsOf(one)(before ? stepOf(changed, column) : Number(value));
    const evidence: NumberEvidence = {
      ...(isAmount && { isAmount }),
      ...(sums.includes(column) && { isRunningSum: true }),
      ...(type && { type }),
      ...(isId(value) && { isKnownId: true }),
      ...(same.length > 0 && { fields: same.slice(0, FIELDS_MAX) }),
    };
    return [[column, evidence] as const];
  });
}

function joined({ isKnownId, ...first }: NumberEvidence, other: NumberEvidence): NumberEvidence {
  return {
    ...(other.fields && { fields: other.fields }),
    ...(other.isAmount && { isAmount: true }),
    ...(other.isRunningSum && { isRunningSum: true }),
    ...first,
    ...(isKnownId && other.isKnownId && { isKnownId }),
  };
}
