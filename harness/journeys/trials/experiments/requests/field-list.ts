/**
 * Lists the fields of a payload, for trials that reuse an idempotency key with one field changed.
 * It also has the rules that explain why a field needs no such trial.
 */

import { grouped } from "../../../../core/grouped.ts";
import {
  type BodyField,
  bodyFieldsOf,
  partFieldsOf,
  queryFieldsOf,
} from "../../../../http/actions/request/body-fields.ts";
import { type CandidateRule, implied, impossible } from "../../../../model/run/candidates.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { CSRF_NAME, isSecretField } from "../../../../model/text/secret-names.ts";
import { TOO_MANY_REQUESTS } from "../../../play/play.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

/** In a payload with at most this many fields, each item of a list gets its own trials. */
const FEW_FIELDS = 40;

export const INNER_ITEM = implied("inner-item", "this field is changed in the first and the last item of its list");
export const SAME_EFFECT = impossible("same-effect", "no other value changes the effect");
const PROOF = impossible("proof-of-sender", "the service only checks this secret, and neither stores nor forwards it");
const COMPARED = implied("compared-field", "a used key is refused for another value before that value is checked");

export function payloadFieldsOf(request: HttpRequest, hasQuery = true): readonly BodyField[] {
  return [...bodyFieldsOf(request), ...partFieldsOf(request), ...(hasQuery ? queryFieldsOf(request) : [])];
}

export function fieldCandidate({ name }: Pick<BodyField, "name">): string {
  return `its key with another ${name}`;
}

/**
 * Splits the fields into those that get a trial (`own`) and those that do not (`inner`).
 * `inner` names the fields of the middle items of long lists, with `*` in place of the list index.
 */
export function splitFields<Field extends Pick<BodyField, "name">>(fields: readonly Field[]) {
  const kindOf = ({ name }: Field): string => name.replace(/(?<=^|[/[])\d+(?=$|[/\]])/g, "*");
  const kinds = [...grouped(fields, kindOf).values()];
  const outer = new Set([...kinds.map(([first]) => first), ...kinds.flatMap((all) => all.slice(-1))]);
  const ordered = [...new Set([...outer, ...fields])];
  const count = Math.max(outer.size, FEW_FIELDS);
  return { own: ordered.slice(0, count), inner: [...new Set(ordered.slice(count).map(kindOf))] };
}

/**
 * Call this for a field whose other values were refused, or had the same effect as the recorded value.
 * Returns the reason why that field needs no trial, or undefined if there is no such reason.
 */
export function ruleOfField(
  request: JourneyRequest,
  { name, value }: Pick<BodyField, "name" | "value">,
  { isRefused, records }: { readonly isRefused: boolean; readonly records: readonly string[] },
): CandidateRule | undefined {
  if (!isRefused) return SAME_EFFECT;
  const isProof = isSecretField(name) || CSRF_NAME.test(name);
  // A secret that identifies a changed row, such as a voucher's token, is more than a credential: it picks the row.
  const namesRow = writtenRows(request).some(
    ({ place, before = {} }) => !records.includes(place) && Object.values(before).includes(String(value)),
  );
  return isProof && !namesRow && !writesValue(request, String(value), records) ? PROOF : undefined;
}

/** Whether the request stores this value in a row or sends it in a call. Logs and idempotency keys do not count. */
export function writesValue(request: JourneyRequest, value: string, records: readonly string[]): boolean {
  const has = (row = {}): boolean =>
    Object.values(row).some((cell) => cell === value || `${cell}`.includes(`"${value}"`));
  return writtenRows(request).some(
    ({ place, before, after }) => !records.includes(place) && has(after) && !has(before),
  );
}

/**
 * Returns a reason to skip a field's trial if the service evidently compares this field when an idempotency key is
 * reused. It takes three statuses: for an invalid value with a used key (`used`), for that value with a new key
 * (`alone`), and for an exact retry (`repeat`). `used` must be a 4xx other than 429, and differ from the other two.
 */
export function ruleOfInvalidValue(statuses: Record<"alone" | "used" | "repeat", number>): CandidateRule | undefined {
  const { alone, used, repeat } = statuses;
  const isRefusal = used >= 400 && used < 500 && used !== TOO_MANY_REQUESTS;
  return isRefusal && used !== alone && used !== repeat ? COMPARED : undefined;
}
