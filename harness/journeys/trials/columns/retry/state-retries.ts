/** Sends late retries in states of an object, such as a cancelled order, that the recorded test never reached. */

import { grouped } from "../../../../core/grouped.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { holds } from "../../../play/state/checkpoint.ts";
import { explore } from "../../experiments/states/explore.ts";
import { isAfterWait } from "../../experiments/states/explorer.ts";
import { joinWalk, sequenceInWords } from "../../experiments/states/join-walk.ts";
import { isProbe } from "../../experiments/states/steps.ts";
import type { Phase } from "../../journey-route.ts";
import { laterThan } from "../../journey-route.ts";
import { sharesRow } from "../races/event-trials.ts";

/** Retries a request after each other action on the same object. For example, it pays, cancels, and retries `pay`. */
export const tryRetriesInStates: Phase = async (route, _, routes) => {
  const { request, run } = route;
  if (request.onceBy === undefined || run.ignoresRepeats) return;
  const tested = new Set(laterThan(route).flatMap((one) => (sharesRow(request, one) ? one.route : [])));
  const retries = (await explore(route, routes)).flatMap(({ explorer, own }) =>
    explorer.transitions.flatMap((last) => {
      const first = last.from.path.findLast((one) => own.includes(one));
      const isNew = hasEffect(last.outcome) && !own.includes(last) && !tested.has(last.sent.route);
      // The idempotency key may be an object's id. Once that object is deleted, a retry may rightly create it again.
      const isFree = request.mayNameObject && !holds(last.to.checkpoint, first?.sent.key ?? "");
      // After a wait, the key may rightly have expired.
      return first && isNew && !isFree && !isAfterWait(last.to) && !isProbe(last.step) ? { explorer, first, last } : [];
    }),
  );
  const distinct = [...grouped(retries, ({ last }) => last.step.action).values()];
  for (const [{ explorer, first, last }] of distinct) {
    const { members, start } = joinWalk(route, explorer, last.to, [first]);
    const phrases = [...sequenceInWords(last.to), `a retry of ${request.route}`];
    await run.try(sequenceTrial("repeat", members, { ...start, phrases, expects: [[]] }));
  }
};
