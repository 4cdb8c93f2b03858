/**
 * Keeps the id of an event, and advances each counter, time, and flag. If such a copy does the same work again, the run
 * asks whether a new delivery changes that field. It may also be a part of the event's identity, as a revision is.
 */
import { answerLine } from "../../../../model/run/answer-line.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { clientIdsOf } from "../../../record/identity/client-ids.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import { mayBeEvent } from "../../columns/races/possible-events.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { effectAlone } from "../requests/lone-effect.ts";
import { copyOf } from "../requests/variants.ts";
import { ask } from "../unpromised.ts";
import { advanced, movablePartsOf } from "./redelivery.ts";
import { probeFor } from "./route-identity.ts";

/**
 * Limits how many fields of an event are changed to simulate a new delivery: 200 in all, and the first 12 one by one.
 * The rest are changed together in one request, and then one by one only if that request gets a different result.
 */
const FIELDS = { first: 12, most: 200 };

export async function askAboutDeliveries(route: JourneyRoute): Promise<void> {
  const { request, run, all } = route;
  if (isSealed(request) || (request.onceBy !== "event" && !mayBeEvent(request, all))) return;
  const parts = movablePartsOf(request.request).filter(({ value }) => String(value) !== request.key);
  const hasId = request.key !== undefined || clientIdsOf(request).length > 0;
  const probe = hasId && parts.length > 0 ? await probeFor(route) : undefined;
  if (probe === undefined) return;
  const fields: string[] = [];
  const tried = run.candidates.cut(parts, {
    situation: "retry",
    most: FIELDS.most,
    what: "fields of an event",
    idOf: ({ name }) => `a new delivery with another ${name}`,
  });
  const further = tried.slice(FIELDS.first);
  const areIgnored =
    further.length === 0 || (await probe.reactionTo(further.reduce(advanced, request.request))) === "same";
  for (const part of areIgnored ? tried.slice(0, FIELDS.first) : tried) {
    const copy = copyOf(request, `with the next ${part.name}`, advanced(request.request, part));
    if (probe.hasRun(await probe.send(copy.request)) && (await repeatsWork(route, copy))) fields.push(part.name);
  }
  if (fields.length === 0) return;
  ask(route, "retry", {
    name: `a new delivery to ${request.route}`,
    harms: ["twice"],
    message: `${request.route} does the same work again for the same id, if only \`${fields.join("` or `")}\` differs. Is that still the same event?`,
    choices: [
      {
        when: "if a new delivery may change that",
        line: answerLine(run.facts, "deliveryFields", JSON.stringify(fields)),
      },
      { when: "if that makes another event", line: answerLine(run.facts, "deliveryFields", "[]") },
    ],
  });
}

/** Whether the copy has the effect of the recorded request, and adds it after that request. An inbox may store the field. */
async function repeatsWork(route: JourneyRoute, copy: FixedRequest): Promise<boolean> {
  const { run, baselines, comparison } = route;
  const { judge, name } = run;
  const changesOf = async (...sent: readonly string[]) => (await baselines.of(sent)).trial.end.changes;
  const [once, alone] = [await changesOf(name), await changesOf(join(route, copy))];
  const differing = comparison.differences(alone, once).map(({ change }) => change.place);
  const again = comparison.differences(await changesOf(name, copy.name), once).map(({ change }) => change.place);
  if ((await effectAlone(route, copy)) === "same")
    return judge.runsAgain(run.record(), (await baselines.of([name, copy.name])).trial);
  const booked = judge.bookingsIn(run.record(), once).map(({ place }) => place);
  const isInInbox = differing.every((place) => run.facts.evidence?.holdsKey.includes(place));
  return isInInbox && booked.some((place) => again.includes(place) && !differing.includes(place));
}
