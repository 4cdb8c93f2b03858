/** Lists the fields of a payload as candidates for trials, and has the rules by which a field needs none. */

import { type BodyField, bodyFieldsOf, partFieldsOf, queryFieldsOf } from "../../../../actions/request/body-fields.ts";
import { grouped } from "../../../../core/grouped.ts";
import { type CandidateRule, implied, impossible } from "../../../../model/run/candidates.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { CSRF_NAME, isSecretField } from "../../../../model/target/secret-names.ts";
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

/** Splits the fields into those to try, and `inner`: the middle items of long lists, with `*` for their index. */
export function splitFields<Field extends Pick<BodyField, "name">>(fields: readonly Field[]) {
  const kindOf = ({ name }: Field): string => name.replace(/(?<=^|[/[])\d+(?=$|[/\]])/g, "*");
  const kinds = [...grouped(fields, kindOf).values()];
  const outer = new Set([...kinds.map(([first]) => first), ...kinds.flatMap((all) => all.slice(-1))]);
  const ordered = [...new Set([...outer, ...fields])];
  const count = Math.max(outer.size, FEW_FIELDS);
  return { own: ordered.slice(0, count), inner: [...new Set(ordered.slice(count).map(kindOf))] };
}

/** Returns the rule that skips a field for which no other value changed the request's effect. */
export function ruleOfField(
  request: JourneyRequest,
  { name, value }: Pick<BodyField, "name" | "value">,
  { isRefused, records }: { readonly isRefused: boolean; readonly records: readonly string[] },
): CandidateRule | undefined {
  if (!isRefused) return SAME_EFFECT;
  const isProof = isSecretField(name) || CSRF_NAME.test(name);
  return isProof && !writesValue(request, String(value), records) ? PROOF : undefined;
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
 * Returns a rule if an invalid value under the used key gets its own refusal, which shows that payloads are compared.
 */
export function ruleOfInvalidValue(statuses: Record<"alone" | "used" | "repeat", number>): CandidateRule | undefined {
  const { alone, used, repeat } = statuses;
  const isRefusal = used >= 400 && used < 500 && used !== TOO_MANY_REQUESTS;
  return isRefusal && used !== alone && used !== repeat ? COMPARED : undefined;
}
