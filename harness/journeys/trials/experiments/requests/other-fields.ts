/**
 * For each field of a request, searches for a different valid value that changes the effect.
 * The idempotency key stays the same.
 */

import { type BodyField, bodyFieldsOf, partFieldsOf, queryFieldsOf } from "../../../../actions/request/body-fields.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { isSecretField } from "../../../../model/target/secret-names.ts";
import type { FixedRequest } from "../../../play/play.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { isShared, type JourneyRoute, join } from "../../journey-route.ts";
import { playedAlone } from "./lone-effect.ts";
import { leafOf, nextValue, otherValues } from "./other-values.ts";
import { unsentFieldsOf, withAllChanged, withUnknownField } from "./unsent-fields.ts";
import { copyOf } from "./variants.ts";

const FIELDS_MAX = 40;
/** Each guessed field costs a few plays. So one play shows whether the service reads any field after these. */
const UNSENT_FIRST = 4;
/**
 * Limits the values tried for one field.
 * A value with an unchanged effect does not end the search, because the service may have replaced it with a default.
 */
const VALUES_MAX = { afterRefusal: 8, afterSameEffect: 2 };
/** Limits the rows of each table that are searched for candidate values. */
const ROWS_MAX = 200;

export interface OtherFields {
  readonly requests: readonly FixedRequest[];
  /** The fields for which no other valid value was found. */
  readonly untried: readonly string[];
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
  const inQuery = isShared(route, "query") ? [] : queryFieldsOf(request);
  const fields = [...bodyFieldsOf(request), ...partFieldsOf(request), ...inQuery].filter(
    ({ value }) => String(value) !== key,
  );
  // Sort array items after the first to the end, so that a long array does not use up the limit on fields.
  const isOfLaterItem = ({ name }: BodyField): number => Number(/\/[1-9]\d*(\/|$)/.test(name));
  const ordered = fields.toSorted((one, other) => isOfLaterItem(one) - isOfLaterItem(other));
  const requests: FixedRequest[] = [];
  const untried = ordered.slice(FIELDS_MAX).map(({ name }) => name.replace(/\/\d+/g, "/*"));
  for (const field of ordered.slice(0, FIELDS_MAX)) {
    const variant = await withOtherValue(route, field);
    if (typeof variant !== "string") requests.push(variant);
    else if (variant === "refused" && !isSecretField(field.name)) untried.push(field.name);
  }
  return { requests: [...requests, ...(await withUnsentFields(route))], untried: [...new Set(untried)] };
}

async function withOtherValue(route: JourneyRoute, field: BodyField): Promise<FixedRequest | "same" | "refused"> {
  const copyWith = (value: unknown): FixedRequest => ({
    ...copyOf(route.request, `with another ${field.name}`, field.set(value)),
    otherField: field.name,
  });
  const first = copyWith(nextValue(field.value));
  const { effect, refusal = "" } = await playedAlone(route, first);
  if (effect === "other") return first;
  let isAccepted = effect === "same";
  const values = otherValues(field.name, field.value, {
    sent: route.all.flatMap(({ request }) =>
      bodyFieldsOf(request).flatMap(({ name, value }) => (leafOf(name) === leafOf(field.name) ? [value] : [])),
    ),
    stored: valuesInSameColumns(route, field),
    refusal,
    texts: route.run.plays.tools.stage.target.texts?.() ?? [],
  });
  // Try no further values for a password or token, because a valid one would belong to another user.
  const most = isSecretField(field.name) ? 0 : VALUES_MAX[isAccepted ? "afterSameEffect" : "afterRefusal"];
  for (const other of values.slice(0, most).map(copyWith)) {
    const played = await playedAlone(route, other);
    if (played.effect === "other") return other;
    isAccepted ||= played.effect === "same";
  }
  return isAccepted ? "same" : "refused";
}

async function withUnsentFields(route: JourneyRoute): Promise<readonly FixedRequest[]> {
  const accepted: FixedRequest[] = [];
  const fields = unsentFieldsOf(route);
  const further = fields.slice(UNSENT_FIRST);
  const isIgnored =
    further.length > 0 && (await playedAlone(route, withAllChanged(route.request, further))).effect === "same";
  for (const field of isIgnored ? fields.slice(0, UNSENT_FIRST) : fields) {
    const other = await withOtherValue(route, field);
    if (typeof other !== "string" && (await endsOtherwise(route, other))) accepted.push(other);
  }
  // If even a made-up field changes the effect, the service stores the whole body, and the guessed fields prove nothing.
  const storesAll =
    accepted.length > 0 && (await playedAlone(route, withUnknownField(route.request))).effect === "other";
  return storesAll ? [] : accepted;
}

/** A quick look may catch a job halfway, and take that for the effect of a field that the service ignores. */
async function endsOtherwise(route: JourneyRoute, other: FixedRequest): Promise<boolean> {
  const { run } = route;
  const { trial } = await run.plays.of([join(route, other)], {}, { isPatient: true });
  return run.judge.hasOtherEffect(run.record(), trial);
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
