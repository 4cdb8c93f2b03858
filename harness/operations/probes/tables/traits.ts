/** Finds the traits of a sample's rows that help to distinguish an effect from a key record or a log. */
import { isDeepStrictEqual } from "node:util";
import { isFile, REDIS_TABLE, type Trait } from "../../../model/run/writes.ts";
import { formsOfKey } from "../../../model/target/key-forms.ts";
import type { Attempt, Responded } from "../../../model/target/operation.ts";
import { UUID } from "../../../model/text/ids.ts";
import { cellsOf, documentOf } from "../../../service/stores/changes/cell-values.ts";
import {
  isAddedColumn,
  type OwnedChange,
  PATH_COLUMN,
  type RowChange,
  type TableShape,
  TEXT_COLUMN,
  type Values,
} from "../../../service/stores/changes/change-log.ts";
import { idsIn, type OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { isNow } from "./differences.ts";

export interface SentSample {
  readonly attempt: Attempt;
  readonly response: Responded;
  /** In a load test, the ids of the follow-up messages of this request, such as webhooks. Absent if there were none. */
  readonly ids?: string;
}

type WithChanges = SentSample & { readonly changes: readonly OwnedChange[] };

/**
 * Column names that suggest an idempotency key record, and names of numbers that are not quantities. Only the
 * heuristics in `operations/judge/footprints/guesses.ts` depend on them.
 */
const KEY_COLUMN = /fingerprint|(request|payload|body|params)_?(hash|digest)|^response|recovery_?point|lease|^locked/i;
const NO_QUANTITY =
  /(^|_)id$|[a-z]Id$|status|code|ms$|millis|duration|latency|elapsed|bytes|size|length|attempt|version|time|_at$|pid|^port|replica|token/i;

const UUID_OR_NUMBER = new RegExp(String.raw`${UUID}|(?<=^|[a-z][-_]|/)\d+(?=[./]|$)`, "g");

export function traitsOf(changes: readonly OwnedChange[], sample: WithChanges, names: OperationNames): Trait[] {
  return [...new Set(changes.flatMap((one) => traitsOfRow(one, sample, names)))];
}

function traitsOfRow({ change, commit, isLinked }: OwnedChange, sample: WithChanges, names: OperationNames): Trait[] {
  const { table, after } = change;
  const { reference, key } = sample.attempt;
  const cells = Object.entries(after ?? {}).flatMap(([column, text]) => (text === null ? [] : [{ column, text }]));
  const keys = key === null ? [] : formsOfKey(key);
  const hasKey = (text: string): boolean => keys.some((one) => text.includes(one));
  const isOwnId = (id: string): boolean => !hasKey(id) && names.ownerOf(id) === reference;
  const isKeyRow = (one: RowChange): boolean =>
    !one.table.isSequence &&
    Object.values(one.after ?? {}).some((text) => text !== null && (hasKey(text) || isResponse(text, sample.response)));
  // Recognises a key that is prefixed with the request path. A log line differs in two ways: it also has the method,
  // and no other table contains it.
  const isScopedKey = (text: string): boolean =>
    hasKey(text) &&
    (!text.includes(sample.attempt.request.method) ||
      sample.changes.some(
        ({ change: one }) => one.table.name !== table.name && Object.values(one.after ?? {}).includes(text),
      ));
  const isQuantity = ({ column, text }: (typeof cells)[number]): boolean =>
    table.columns[column] === "number" &&
    !table.primaryKey.includes(column) &&
    !table.references[column] &&
    !NO_QUANTITY.test(column) &&
    Number(text) !== 0;
  const hasMarker = cells.some(({ text }) => text === reference);
  const id = table.primaryKey.length === 1 ? (after?.[table.primaryKey[0] ?? ""] ?? "") : "";
  const found: Readonly<Partial<Record<Trait, boolean>>> = {
    named: isLinked || cells.some(({ text }) => text.includes(reference) || idsIn(text).some(isOwnId)),
    marker: hasMarker,
    key: isKeyRow(change),
    "with-key": !commit.isMerged && commit.changes.some(isKeyRow),
    "key-columns": Object.keys(table.columns).some((column) => KEY_COLUMN.test(column)),
    "in-response":
      !hasKey(id) &&
      !id.includes(reference) &&
      idsOf(id, table).some((one) => isInResponse(one, sample.response, hasMarker)),
    request: describesRequest(
      [...cellsOf(after ?? {}).values()].filter((text) => !isScopedKey(text ?? "")),
      sample.attempt,
    ),
    link: isLinked,
    quantity: cells.some(isQuantity),
    ...(isFile(table.name) && traitsOfEntry({ change, commit, isLinked }, sample, hasKey)),
  };
  return Object.entries(found).flatMap(([trait, isThere]) => (isThere ? [trait as Trait] : []));
}

/**
 * Returns the possible ids in a primary key. A Redis key is split, because it combines the id with other words, as in
 * `order:42`.
 */
function idsOf(id: string, { name }: TableShape): readonly string[] {
  return name.startsWith(REDIS_TABLE) ? [...idsIn(id), ...id.split(/[: ]/)] : [id];
}

/**
 * Returns the traits of a file entry, which has no columns. The response may name the file by an id in its path. For an
 * upload, the request may do so.
 */
function traitsOfEntry(
  { change: { table, after }, commit }: OwnedChange,
  { attempt, response }: SentSample,
  hasKey: (text: string) => boolean,
) {
  const marker = Object.values(after ?? {}).some((text) => text?.includes(attempt.reference));
  const path = after?.[PATH_COLUMN] ?? "";
  const isNamed = (id: string): boolean =>
    isInResponse(id, response, marker) || (marker && attempt.request.path.split(/[/?]/).includes(id));
  const ids = hasKey(path) ? [] : [...idsIn(path), ...(path.match(UUID_OR_NUMBER) ?? [])];
  // A log line has extra words. A record has the id from the response, and only values of its operation.
  const fields = fieldsOfEntry(after ?? {}).filter((text) => !hasKey(text) && !isNow(text, commit.atMs));
  const own = new Set([...valuesIn(attempt.request.body), ...valuesIn(response.body.text)]);
  const isRecord =
    idsIn(path).length === 0 &&
    fields.length > 1 &&
    fields.every((text) => own.has(text)) &&
    fields.some((text) => !attempt.request.body.includes(text) && isInResponse(text, response, marker));
  return {
    marker,
    "in-response": isRecord || ids.some(isNamed),
    "shared-folder": table.sharing !== undefined,
    "shared-file": table.sharing === "files",
  };
}

function fieldsOfEntry(values: Values): readonly string[] {
  const line = values[TEXT_COLUMN];
  if (line) return line.split(/[,;\t|]/).map((field) => field.trim().replace(/^"|"$/g, ""));
  return [...cellsOf(values)].flatMap(([column, text]) => (isAddedColumn(column) || text === null ? [] : text));
}

function valuesIn(body: string): readonly (string | null)[] {
  return [...cellsOf({ body }).values()];
}

function isResponse(text: string, { body }: Responded): boolean {
  const document = documentOf(text);
  return (
    document !== undefined && Object.keys(document).length > 0 && isDeepStrictEqual(document, documentOf(body.text))
  );
}

/**
 * Whether the texts contain the request's path. A route such as `/orders/:id` also counts, but only together with the
 * method.
 */
export function describesRequest(texts: readonly (string | null)[], { request }: Pick<Attempt, "request">): boolean {
  const words = texts.flatMap((text) => text?.slice(0, 1000).split(/[\s"'=?,;]+|https?:\/\/[^/\s]+|:(?=\/)/) ?? []);
  const [path = ""] = request.path.split("?");
  if (!path.startsWith("/")) return false;
  const hasMethod = words.some((word) => word.toUpperCase() === request.method);
  if (words.includes(path)) return hasMethod || path.length > 1;
  return hasMethod && words.some((word) => word.includes("/") && isRouteOf(path, word));
}

/**
 * Whether a path matches a route pattern. Segments are compared from the end, because a router may omit its mount
 * prefix.
 */
function isRouteOf(path: string, route: string): boolean {
  const stepsIn = (text: string): string[] => text.split("/").filter(Boolean).reverse();
  const [steps, wanted] = [stepsIn(path), stepsIn(route)];
  const fits = wanted.every((step, index) => step === steps[index] || (index < steps.length && /^[:{<[*]/.test(step)));
  return fits && wanted.some((step, index) => step === steps[index]);
}

/**
 * Whether the response contains a row's id. A short id counts only if the row also has the operation's marker, because
 * different tables often share short ids.
 */
function isInResponse(id: string, { body: { text } }: Responded, hasMarker: boolean): boolean {
  if (idsIn(id).length > 0) return text.includes(id);
  return hasMarker && /^\d+$/.test(id) && new RegExp(String.raw`id"\s*:\s*"?${id}\b`, "i").test(text);
}
