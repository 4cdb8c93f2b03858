/** Looks for payloads that the record of a key stores only in part: a long text, and a number with a fraction. */

import { FORMS } from "../../../model/run/route-identity.ts";
import { variedValue } from "../../../model/target/payload-variation.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { effectAlone } from "../experiments/requests/lone-effect.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { join } from "../journey-route.ts";
import { echoedFields, longRequests, numberFields } from "./key-experiments.ts";
import { isReplay, type KeyedRoute, playWithKey, type Screened } from "./key-play.ts";
import { isUnprotected, repeatOf } from "./odd-keys.ts";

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
