/**
 * For each field of a request, searches for a different valid value that changes the effect.
 * The idempotency key stays the same.
 */

import { onceFor } from "../../../../core/once-for.ts";
import { type BodyField, bodyFieldsOf } from "../../../../http/actions/request/body-fields.ts";
import { isSecretField } from "../../../../model/text/secret-names.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { isShared, type JourneyRoute, join } from "../../journey-route.ts";
import { fieldCandidate, payloadFieldsOf, splitFields } from "./field-list.ts";
import { playedAlone } from "./lone-effect.ts";
import { leafOf, nextValue, otherValues } from "./other-values.ts";
import { unsentFieldsOf, withAllChanged, withUnknownField } from "./unsent-fields.ts";
import { copyOf } from "./variants.ts";

const FIELDS = { situation: "payload", most: 120, what: "fields of a payload", idOf: fieldCandidate } as const;
/** Each guessed field costs a few plays. So one play shows whether the service reads any field after these. */
const UNSENT_FIRST = 4;
/**
 * Limits the values tried for one field.
 * A value with an unchanged effect does not end the search, because the service may have replaced it with a default.
 */
const VALUES_MAX = { afterRefusal: 8, afterSameEffect: 2 };
/** Limits the rows of each table that are searched for candidate values. */
const ROWS_MAX = 200;

/** A field for which no other value changed the request's effect. */
export interface UnvariedField extends BodyField {
  /** Set if the service refused every value that we tried for this field. It holds the first such request. */
  readonly invalid?: { readonly request: FixedRequest; readonly status: number };
}

export interface OtherFields {
  readonly requests: readonly FixedRequest[];
  /** The fields for which no other valid value was found. */
  readonly untried: readonly string[];
  readonly unvaried: readonly UnvariedField[];
  /** The fields of the middle items of a long list, which get no trials. */
  readonly inner: readonly string[];
}

const known = onceFor((_: RouteRun) => ({}) as { found?: OtherFields });

/** Returns copies of the request that each change one field. The result is cached for each route. */
export async function otherFieldsOf(route: JourneyRoute): Promise<OtherFields> {
  const own = known(route.run);
  own.found ??= await search(route);
  return own.found;
}

async function search(route: JourneyRoute): Promise<OtherFields> {
  const { request, key } = route.request;
  const fields = payloadFieldsOf(request, !isShared(route, "query")).filter(({ value }) => String(value) !== key);
  const { own, inner } = splitFields(fields);
  const requests: FixedRequest[] = [];
  const unvaried: UnvariedField[] = [];
  const tried = route.run.candidates.cut<BodyField>(own, FIELDS);
  for (const field of tried) {
    const variant = await withOtherValue(route, field);
    if ("request" in variant) requests.push(variant);
    else unvaried.push(variant);
  }
  const refused = unvaried.filter(({ name, invalid }) => invalid && !isSecretField(name));
  const untried = [...refused, ...own.slice(tried.length)].map(({ name }) => name);
  return { requests: [...requests, ...(await withUnsentFields(route))], untried, unvaried, inner };
}

async function withOtherValue(route: JourneyRoute, field: BodyField): Promise<FixedRequest | UnvariedField> {
  const copyWith = (value: unknown): FixedRequest => ({
    ...copyOf(route.request, `with another ${field.name}`, field.set(value)),
    otherField: field.name,
  });
  const first = copyWith(nextValue(field.value));
  const { effect, refusal = "", status = 0 } = await playedAlone(route, first);
  if (effect === "other") return first;
  let isAccepted = effect === "same";
  const values = otherValues(field.name, field.value, {
    sent: route.all.flatMap(({ request }) =>
      bodyFieldsOf(request).flatMap(({ name, value }) => (leafOf(name) === leafOf(field.name) ? [value] : [])),
    ),
    stored: valuesInSameColumns(route, field),
    refusal,
    texts: route.service.target.texts?.() ?? [],
  });
  // Try no further values for a password or token, because a valid one would belong to another user.
  const most = isSecretField(field.name) ? 0 : VALUES_MAX[isAccepted ? "afterSameEffect" : "afterRefusal"];
  for (const other of values.slice(0, most).map(copyWith)) {
    const played = await playedAlone(route, other);
    if (played.effect === "other") return other;
    isAccepted ||= played.effect === "same";
  }
  return isAccepted ? field : { ...field, invalid: { request: first, status } };
}

async function withUnsentFields(route: JourneyRoute): Promise<readonly FixedRequest[]> {
  const accepted: FixedRequest[] = [];
  const fields = unsentFieldsOf(route);
  const further = fields.slice(UNSENT_FIRST);
  const isIgnored =
    further.length > 0 && (await playedAlone(route, withAllChanged(route.request, further))).effect === "same";
  for (const field of isIgnored ? fields.slice(0, UNSENT_FIRST) : route.run.candidates.cut<BodyField>(fields, FIELDS)) {
    const other = await withOtherValue(route, field);
    if ("request" in other && (await endsOtherwise(route, other))) accepted.push(other);
  }
  // If even a made-up field changes the effect, the service stores the whole body, and the guessed fields prove nothing.
  const storesAll =
    accepted.length > 0 && (await playedAlone(route, withUnknownField(route.request))).effect === "other";
  return storesAll ? [] : accepted;
}

/** A quick look may catch a job halfway, and take that for the effect of a field that the service ignores. */
async function endsOtherwise(route: JourneyRoute, other: FixedRequest): Promise<boolean> {
  const { trial } = await route.baselines.of([join(route, other)], {}, { isPatient: true });
  return route.run.judge.hasOtherEffect(route.run.record(), trial);
}

/**
 * Collects values from the columns that contain this field's value, such as other product ids.
 * Tables named like the field come first.
 */
function valuesInSameColumns({ request }: JourneyRoute, { name, value }: BodyField): readonly string[] {
  const [noun = ""] = leafOf(name).split("_");
  const tables = [...tablesIn(request.before)].sort(
    ([one], [other]) => Number(other.includes(noun)) - Number(one.includes(noun)),
  );
  return tables.flatMap(([, table]) => {
    const rows = [];
    for (const row of table.rows.values()) if (rows.push(row) === ROWS_MAX) break;
    const columns = new Set(rows.flatMap((row) => Object.keys(row).filter((column) => row[column] === String(value))));
    return rows.flatMap((row) => [...columns].flatMap((column) => (isSecretField(column) ? [] : (row[column] ?? []))));
  });
}
