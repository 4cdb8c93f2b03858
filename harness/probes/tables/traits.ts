/** Reads from the rows of a sample what helps to tell an effect from a key record or a log. */
import type { Trait } from "../../model/run/writes.ts";
import type { Attempt, Responded } from "../../model/target/operation.ts";
import type { OwnedChange } from "./change-log.ts";
import { formsOfKey, idsIn, type OperationNames } from "./operation-names.ts";
import { isAmount } from "./summed-writes.ts";

export interface SentSample {
  readonly attempt: Attempt;
  readonly response: Responded;
}

const KEY_COLUMN = /fingerprint|(request|payload|body|params)_?(hash|digest)|^response|recovery_?point|lease|^locked/i;
const STATUS_COLUMN = /status|code/i;
const NO_QUANTITY =
  /status|code|ms$|millis|duration|latency|elapsed|bytes|size|length|attempt|version|time|_at$|pid|^port|replica|token/i;
const METHOD = /^(POST|PUT|PATCH|DELETE)( |$)/;

export function traitsOf(changes: readonly OwnedChange[], sample: SentSample, names: OperationNames): Trait[] {
  return [...new Set(changes.flatMap((one) => traitsOfRow(one, sample, names)))];
}

function traitsOfRow({ change, isLinked }: OwnedChange, sample: SentSample, names: OperationNames): Trait[] {
  const { table, after } = change;
  const { reference, key, request } = sample.attempt;
  const cells = Object.entries(after ?? {}).flatMap(([column, text]) => (text === null ? [] : [{ column, text }]));
  const keys = key === null ? [] : formsOfKey(key);
  const holdsKey = (text: string): boolean =>
    keys.some((one) => text.includes(one) || text.toLowerCase().includes(one));
  const isOwnId = (id: string): boolean => !holdsKey(id) && names.ownerOf(id) === reference;
  const hasMarker = cells.some(({ text }) => text === reference);
  const [path = ""] = request.path.split("?");
  const isOfRequest = ({ column, text }: (typeof cells)[number]): boolean =>
    METHOD.test(text) ||
    (path.length > 1 && path.startsWith("/") && (text.startsWith(path) || text.includes(`"${path}"`))) ||
    (STATUS_COLUMN.test(column) && text === String(sample.response.status));
  const id = table.primaryKey.length === 1 ? (after?.[table.primaryKey[0] ?? ""] ?? "") : "";
  const found: Readonly<Record<Exclude<Trait, "late">, boolean>> = {
    named: isLinked || cells.some(({ text }) => text.includes(reference) || idsIn(text).some(isOwnId)),
    marker: hasMarker,
    key: cells.some(({ text }) => holdsKey(text)),
    "key-columns": Object.keys(table.columns).some((column) => KEY_COLUMN.test(column)),
    "in-response": !holdsKey(id) && !id.includes(reference) && isInResponse(id, sample.response, hasMarker),
    request: cells.some(isOfRequest),
    link: isLinked,
    quantity: cells.some(
      ({ column, text }) => isAmount(table, column) && !NO_QUANTITY.test(column) && Number(text) !== 0,
    ),
  };
  return Object.entries(found).flatMap(([trait, isThere]) => (isThere ? [trait as Trait] : []));
}

/** Different tables often have the same short ids, so a short id is evidence only in a row that also has the marker. */
function isInResponse(id: string, { body: { text } }: Responded, hasMarker: boolean): boolean {
  if (idsIn(id).length > 0) return text.includes(id);
  return hasMarker && /^\d+$/.test(id) && new RegExp(String.raw`id"\s*:\s*"?${id}\b`, "i").test(text);
}
