/**
 * Plans the trials that send the same body and idempotency key with a different id in the path, such as `/orders/8/pay`
 * after `/orders/7/pay`. That id comes from the recording, from incrementing the original id, or from a new object.
 */

import { unescape as percentDecoded } from "node:querystring";
import { changed } from "../../../../http/actions/request/exact-request.ts";
import { type CandidateRule, implied } from "../../../../model/run/candidates.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { writesValue } from "../../experiments/requests/field-list.ts";
import { effectAlone } from "../../experiments/requests/lone-effect.ts";
import { nudged } from "../../experiments/requests/other-values.ts";
import { copyOf } from "../../experiments/requests/variants.ts";
import { type Recording, recordingOf } from "../../experiments/rivals/recording.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { effectsOf } from "../../keys/second-request.ts";
import { sourcesOfValue } from "../../keys/second-setups.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { donorsIn, inPlaceOf } from "./recorded-payloads.ts";
import { type IdPlace, secondObject } from "./second-object.ts";

const ONE_OBJECT = "the key came for no other object. Let the test use a second one";
const PARENT = implied("parent-of-object", "the last id of the path names one row, whatever this id is");

export async function objectPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const plans: TrialPlan[] = [];
  for (const place of idsInPath(route.request)) plans.push(...(await plansAt(route, place)));
  return plans;
}

/** Lists the ids in a request's path, from last to first. The list is empty if the path has the idempotency key. */
export function idsInPath({ route, request, key = "" }: JourneyRequest): readonly IdPlace[] {
  if (request.path.split(/[/?]/).includes(key)) return [];
  const segmentsOf = ({ path }: HttpRequest) => path.replace(/\?.*/s, "").split("/");
  const query = request.path.replace(/^[^?]*/, "");
  const positions = route.split("/").flatMap((segment, at) => (segment === ":id" ? at : []));
  return positions.reverse().map((at, level) => ({
    name: `${"parent ".repeat(level)}object`,
    isChecked: true,
    valueIn: (one) => percentDecoded(segmentsOf(one)[at] ?? ""),
    set: (id) =>
      changed(request, {
        path:
          segmentsOf(request)
            .with(at, encodeURIComponent(String(id)))
            .join("/") + query,
      }),
  }));
}

export function ruleOfParent(
  recording: Recording,
  request: JourneyRequest,
  { name }: IdPlace,
): CandidateRule | undefined {
  const [last] = idsInPath(request);
  if (last === undefined || last.name === name) return undefined;
  const id = String(last.valueIn(request.request));
  const sources = sourcesOfValue(recording, request, id);
  return recording.rowsOf(request).some((row) => row.id === id && row.creator && sources.includes(row.creator))
    ? PARENT
    : undefined;
}

async function plansAt(route: JourneyRoute, place: IdPlace): Promise<readonly TrialPlan[]> {
  const { request } = route;
  const words = `for another ${place.name} with the key of ${request.name}`;
  const id = String(place.valueIn(request.request));
  const donors = donorsIn(route).filter((one) => place.valueIn(one.request) !== id);
  const atPathOf = (donor: JourneyRequest) => changed(request.request, { path: donor.request.path });
  for (const [at, guess] of [...donors.slice(0, 1).map(atPathOf), place.set(nudged(id))].entries())
    if (await namesOtherObject(route, id, `for ${place.name} ${at + 2}`, guess))
      return [planOf([request.name], join(route, copyOf(request, words, guess)))];
  const { second, unplayed } = await secondObject(route, place);
  const atSecond = () =>
    second
      ? [planOf(second.first, second.joinCopy({ ...second.other, name: `${request.name} ${words}` }), second.start)]
      : [];
  if (second && !unplayed) return atSecond();
  const later = donors.slice(-1).flatMap((donor) => inPlaceOf(route, donor, copyOf(request, words, atPathOf(donor))));
  if (later.length > 0) return later;
  const why = ruleOfParent(recordingOf(route), request, place) ?? unplayed ?? ONE_OBJECT;
  noteUnplayed(route, "payload", `its key for another ${place.name} that accepts the request`, why);
  // Run the trial even if the service normally refuses this request for the second object.
  // If the service then answers with a success, it has wrongly replayed the first object's response.
  return atSecond();
}

async function namesOtherObject(route: JourneyRoute, id: string, words: string, guess: HttpRequest): Promise<boolean> {
  const copy = copyOf(route.request, words, guess);
  const effect = await effectAlone(route, copy);
  // Requests for two different objects can seem to have the same effect, because the comparison ignores random ids.
  // So if the recorded request stores its id, assume that `guess` names a different object if it has any effect.
  if (effect !== "same" || !writesValue(route.request, id, route.run.records)) return effect === "other";
  return Boolean((await effectsOf(route, [join(route, copy)]))?.length);
}

function planOf(first: readonly string[], other: string, start: Partial<TrialPlan> = {}): TrialPlan {
  return sequenceTrial("variation", [...first, other], { ...start, expects: [first, [...first, other]] });
}
