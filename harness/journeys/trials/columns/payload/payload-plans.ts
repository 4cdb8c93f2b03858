/** Plans the trials that reuse an idempotency key with a different payload, or on another route. */

import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { membersIn } from "../../../../model/run/trial-steps.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import {
  fieldCandidate,
  INNER_ITEM,
  payloadFieldsOf,
  ruleOfField,
  ruleOfInvalidValue,
} from "../../experiments/requests/field-list.ts";
import { effectAlone } from "../../experiments/requests/lone-effect.ts";
import { otherFieldsOf, type UnvariedField } from "../../experiments/requests/other-fields.ts";
import { withKey } from "../../experiments/requests/variants.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import { isShared, type JourneyRoute, join } from "../../journey-route.ts";
import { noteUnplayed, unsettled } from "../../keys/unplayed.ts";
import { donorsIn, inPlaceOf, keyOwners, otherBodies, ruleOfBody } from "./recorded-payloads.ts";
import { secondObject } from "./second-object.ts";

/** The most recorded bodies or idempotency keys to try, because a large test suite sends hundreds. */
const RECORDED = { situation: "payload", most: 40 } as const;

/** Plans trials that reuse the idempotency key with one field changed, or with another recorded body of the route. */
export async function payloadPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { requests, unvaried, inner } = await otherFieldsOf(route);
  const plans = requests.map((one) => planOf(route, join(route, one)));
  plans.push(...(await bodyPlans(route, fieldsIn(route, plans))));
  const varied = fieldsIn(route, plans);
  for (const field of unvaried) if (!varied.includes(field.name)) plans.push(...(await secondIdPlans(route, field)));
  for (const name of inner) noteUnplayed(route, "payload", fieldCandidate({ name }), INNER_ITEM);
  return plans;
}

/** Plans trials that send this request with an idempotency key that an earlier request has used. */
export function usedKeyPlans(route: JourneyRoute): readonly TrialPlan[] {
  const owners = unsettled(route, isShared(route, "caller") ? [] : keyOwners(route.request, route.all), {
    ...RECORDED,
    what: "keys of other requests",
    idOf: ({ owner }) => `the key of ${owner.name}`,
  });
  return owners.map(({ owner: { name, key = "" } }) => {
    const other = join(route, { ...withKey(route.request, `with the key of ${name}`, key), keyOwner: name });
    return sequenceTrial("variation", [other], { expects: [[], [other]] });
  });
}

function planOf(
  { request, contract }: JourneyRoute,
  other: string,
  first: readonly string[] = [request.name],
  start: Partial<TrialPlan> = {},
): TrialPlan {
  const sent = [...first, other];
  // An idempotency key in the body may be unique only together with other fields, like an order number per shop.
  // So the service may rightly execute both requests. With a key in a header, it must execute only the first.
  const expects = request.onceBy === "header" ? [first] : [first, sent];
  return sequenceTrial(contract?.fingerprint === "none" ? "repeat" : "variation", sent, { ...start, expects });
}

function fieldsIn({ requests }: JourneyRoute, plans: readonly TrialPlan[]): readonly string[] {
  const members = plans.flatMap(({ steps }) => steps.flatMap(membersIn));
  return members.flatMap((member) => requests.named(member).otherField ?? []);
}

async function bodyPlans(route: JourneyRoute, varied: readonly string[]): Promise<readonly TrialPlan[]> {
  const plans: TrialPlan[] = [];
  const bodies = unsettled(route, otherBodies(route.request, donorsIn(route), varied), {
    ...RECORDED,
    what: "recorded bodies",
    idOf: ({ other }) => other.name,
  });
  for (const { donor, other } of bodies) {
    const effect = await effectAlone(route, other);
    const mayWorkLater = effect === "refused" && donor.request.path === route.request.request.path;
    const later = mayWorkLater && route.contract?.fingerprint !== "none" ? inPlaceOf(route, donor, other) : [];
    const rule = ruleOfBody(effect);
    if (rule === undefined) plans.push(planOf(route, join(route, other)));
    else if (later.length > 0) plans.push(...later);
    else noteUnplayed(route, "payload", other.name, rule);
  }
  return plans;
}

/**
 * Plans trials for a field in which no guessed value changed the request's effect.
 * The field may hold an object's id, so this function creates a second object to get a second valid id.
 */
async function secondIdPlans(route: JourneyRoute, field: UnvariedField): Promise<readonly TrialPlan[]> {
  const [{ request, run }, { name }] = [route, field];
  const isRefused = field.invalid !== undefined;
  const rule = ruleOfField(request, field, { isRefused, records: run.records });
  const { second, unplayed } =
    rule && isRefused
      ? {}
      : await secondObject(route, {
          ...field,
          isChecked: isRefused,
          valueIn: (one) => payloadFieldsOf(one).find((own) => own.name === name)?.value,
        });
  if (second && !unplayed) {
    const other = second.joinCopy({ ...second.other, name: `${request.name} with another ${name}`, otherField: name });
    return [planOf(route, other, second.first, second.start)];
  }
  // If the field holds the id of a stored row, do not conclude from guessed values that the field has no effect.
  // A service may accept an unknown id and do nothing, but treat a valid id differently.
  const namesRow = recordingOf(route)
    .rowsOf(request)
    .some(({ id, before }) => before && id === String(field.value));
  const why = (namesRow && unplayed ? undefined : rule) ?? (await ruleUnderUsedKey(route, field)) ?? unplayed;
  noteUnplayed(
    route,
    "payload",
    fieldCandidate(field),
    why ?? `no other valid value was found for ${name}. Let the test send one`,
  );
  return [];
}

async function ruleUnderUsedKey(route: JourneyRoute, { name, invalid }: UnvariedField) {
  const { run, baselines } = route;
  if (invalid === undefined) return undefined;
  const other = join(route, { ...invalid.request, name: `${run.name} with an invalid ${name}` });
  const used = (await baselines.of([run.name, other])).trial.end.responses[1]?.status ?? 0;
  return ruleOfInvalidValue({ alone: invalid.status, used, repeat: run.facts.repeat?.status ?? used });
}
