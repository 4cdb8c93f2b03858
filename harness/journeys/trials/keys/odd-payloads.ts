/** Looks for what the record of a key may lose of a payload: a long text, a fraction, or the place of a value. */

import { isDeepStrictEqual } from "node:util";
import { type BodyField, bodyFieldsOf, isItem, objectFieldsOf } from "../../../http/actions/request/body-fields.ts";
import { FORMS } from "../../../model/run/route-identity.ts";
import { variedValue } from "../../../model/target/payload-variation.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import type { FixedRequest } from "../../play/route-requests.ts";
import { effectAlone } from "../experiments/requests/lone-effect.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { join } from "../journey-route.ts";
import { echoedFields, fieldsOf, longRequests, numberFields } from "./key-experiments.ts";
import { isReplay, type KeyedRoute, playWithKey, type Screened } from "./key-play.ts";
import { isUnprotected, repeatOf } from "./odd-keys.ts";

/** A fingerprint treats all its fields in the same way, so a few of them show that way. */
const JOINED_FIELDS_MAX = 4;
/** So many fields are swapped in all pairs. Beyond them, each is swapped with the next one of its type. */
const PAIRED_FIELDS = 6;

/** A response that repeats a long text may not fit into the record of its key. */
export async function screenLongResponse(route: KeyedRoute): Promise<readonly Screened[]> {
  if (echoedFields(route).length === 0) return [];
  return playWithKey(route, async (play) => {
    const all: Screened[] = [];
    for (const request of longRequests(route)) {
      const sent = { request, key: play.anotherKey() };
      const first = await play.sendAndLook(sent);
      const isSuspect = first.hasRun && isUnprotected(route, first, await play.sendAndLook(sent));
      all.unshift({ isSuspect, plan: () => repeatOf(join(route, copyOf(route.request, FORMS.longText, request))) });
      if (first.hasRun) break;
    }
    return all.slice(0, 1);
  });
}

/** A fingerprint may round the amount, and so notice 2000 in place of 1999, but not 1999.4. */
export async function screenFraction(route: KeyedRoute): Promise<readonly Screened[]> {
  const fields = numberFields(route);
  const field = fields.find(({ name }) => route.request.amountFields?.includes(`/${name}`)) ?? fields[0];
  if (field === undefined || route.contract !== undefined || route.request.measuredKey) return [];
  const [close, far] = [field.set(variedValue(field.value, "fraction")), field.set(Number(field.value) + 1)];
  const isRounded = await playWithKey(route, async (play) => {
    const first = await play.send();
    return isReplay(await play.send({ request: close }), first) && !isReplay(await play.send({ request: far }), first);
  });
  const other = copyOf(route.request, FORMS.fraction, close);
  const plan = () => {
    const sent = [route.name, join(route, other)];
    return sequenceTrial("variation", sent, { expects: [[route.name], sent] });
  };
  return [{ isSuspect: isRounded && (await effectAlone(route, other)) === "other", plan }];
}

/** A fingerprint may join its fields without a separator, and so take `shop` and 1500 for `shop1` and 500. */
export async function screenJoinedFields(route: KeyedRoute): Promise<readonly Screened[]> {
  const fields = fieldsOf(route)
    .filter(({ value }) => typeof value === "string" || (Number.isInteger(value) && Number(value) > 0))
    .slice(0, JOINED_FIELDS_MAX);
  if (fields.length < 2 || route.contract !== undefined || route.request.measuredKey) return [];
  const withText = (field: BodyField, text: string) => field.set(typeof field.value === "number" ? Number(text) : text);
  return playWithKey(route, async (play) => {
    const all: Screened[] = [];
    for (const later of fields) {
      const [key, request] = [play.anotherKey(), withText(later, `1${later.value}`)];
      const first = await play.send({ key, request });
      const isCompared = first.reading === "success" && !isReplay(await play.send({ key }), first);
      for (const earlier of fields.filter((one) => one !== later)) {
        const other = withText(earlier, `${earlier.value}1`);
        const isSuspect = isCompared && isReplay(await play.send({ key, request: other }), first);
        const plan = () => {
          const sent = [
            copyOf(route.request, `with a longer ${later.name}`, request),
            copyOf(route.request, `from ${later.name} to ${earlier.name}, ${FORMS.movedDigit}`, other),
          ].map((one) => join(route, one));
          return sequenceTrial("variation", sent, { expects: [sent.slice(0, 1), sent] });
        };
        all.push({ isSuspect, plan });
      }
    }
    return all;
  });
}

/** A fingerprint may ignore which field has which value, and so take a transfer for the opposite one. */
export async function screenSwappedFields(route: KeyedRoute): Promise<readonly Screened[]> {
  const pairs = [...pairsAmong(fieldsOf(route)), ...pairsAmong(objectFieldsOf(route.request.request))];
  if (pairs.length === 0 || route.contract !== undefined || route.request.measuredKey) return [];
  const screened = await playWithKey(route, async (play) => {
    const [first, all] = [await play.send(), [] as (readonly [FixedRequest, boolean])[]];
    for (const [one, other] of pairs) {
      const half = one.set(other.value);
      const request =
        [...bodyFieldsOf(half), ...objectFieldsOf(half)].find(({ name }) => name === other.name)?.set(one.value) ??
        half;
      const isMissed =
        isReplay(await play.send({ request }), first) && !isReplay(await play.send({ request: half }), first);
      all.push([copyOf(route.request, `in ${one.name} and ${other.name}, ${FORMS.swapped}`, request), isMissed]);
    }
    return all;
  });
  const all: Screened[] = [];
  for (const [other, isMissed] of screened) {
    const plan = () => {
      const sent = [route.name, join(route, other)];
      return sequenceTrial("variation", sent, { expects: [[route.name], sent] });
    };
    all.push({ isSuspect: isMissed && (await effectAlone(route, other)) === "other", plan });
  }
  return all;
}

function pairsAmong(fields: readonly BodyField[]): readonly (readonly [BodyField, BodyField])[] {
  const typeOf = ({ value }: BodyField) =>
    typeof value === "object" ? `${Object.keys(value ?? {}).sort()}` : typeof value;
  // A list may be a set, so another order of its items is not another payload.
  const listOf = ({ name }: BodyField): string => (isItem(name) ? name.replace(/\d+$/, "") : name);
  return fields.flatMap((one, at) =>
    fields
      .slice(at + 1)
      .filter((other) => typeOf(other) === typeOf(one) && listOf(other) !== listOf(one))
      .filter(({ value }) => !isDeepStrictEqual(value, one.value))
      .filter((other, nth) => nth === 0 || fields.indexOf(other) < PAIRED_FIELDS)
      .map((other) => [one, other] as const),
  );
}
