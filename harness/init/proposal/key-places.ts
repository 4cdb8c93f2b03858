/**
 * Lists the headers and body fields that may carry a request's idempotency key. Each must be tried to learn whether the
 * service reads it.
 */
import { isMap, parseJson } from "../../core/json.ts";
import { isLikelyKey, type KeyPlace, placeInWords, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { isLasting } from "../../http/samples/lasting-resources.ts";
import { leavesIn, nameAt, operationName, ranked, type Sample } from "../../http/samples/sample.ts";

export const KEY_PLACES_MAX = 12;
const FIELDS_MAX = 4;
const USUAL_NAMES = ["X-Idempotency-Key", "idempotency_key", "idempotencyKey", "X-Request-Id"];
const ID = /(^|-)(id|key|token|ref|reference|nonce|uuid|number|no)$/;

/**
 * The key locations to try, most likely first, except `tried`. `names` are header and field names from the service's
 * code.
 */
export function keyPlacesFor({ body }: Sample, tried: KeyPlace, names: readonly string[] = []): readonly KeyPlace[] {
  const hasFields = isMap(parseJson(body));
  const named = (name: string): KeyPlace | [] =>
    name.includes("-") ? { header: name } : hasFields ? { body: `/${name}` } : [];
  const ids = leavesIn(body)
    .filter(({ value }) => typeof value === "string" && !/\$\{(?!operation\})/.test(value))
    .map(({ pointer }) => pointer)
    .filter((pointer) => {
      const name = operationName(nameAt(pointer));
      return isLikelyKey(pointer) || (ID.test(name) && !isLasting(name.replaceAll("-", "_")));
    });
  const fields = ranked(ids, (pointer) => Number(!isLikelyKey(pointer))).slice(0, FIELDS_MAX);
  const all = [
    USUAL_PLACE,
    ...[...names.filter(isUnusual), ...USUAL_NAMES].flatMap(named),
    ...fields.map((one) => ({ body: one })),
  ];
  const words = [tried, ...all].map(placeInWords);
  return all.filter((place, index) => words.indexOf(placeInWords(place)) === index + 1).slice(0, KEY_PLACES_MAX);
}

function isUnusual(name: string): boolean {
  return !USUAL_NAMES.some((one) => one.toLowerCase() === name.toLowerCase());
}
