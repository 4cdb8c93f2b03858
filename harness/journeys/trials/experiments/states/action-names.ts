/** Names the requests on an object as the snapshot shows them, such as `ship` or `cards (card.frozen)`. */

import { onceFor } from "../../../../core/once-for.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { redacted, withoutEnvironment } from "../../../../model/target/secrets.ts";
import { isSecretOrCardField } from "../../../../model/text/secret-names.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { recordingOf } from "../rivals/recording.ts";

const LABEL = /^((v\d\.)?[a-z][a-z_./:-]{0,47}(v\d)?|\d)$/i;

export function actionNamesIn<One extends { readonly request: JourneyRequest }>(
  route: JourneyRoute,
  samples: readonly One[],
): (sample: One) => string {
  const all = samples.map(({ request }) => request);
  return onceFor(({ request }: One) => {
    const short = shortNameOf(request.route);
    const isTaken = all.some((one) => one.route !== request.route && shortNameOf(one.route) === short);
    const name = `${isTaken ? request.route : short} ${labelsOf(route, request, all)}`;
    return withoutEnvironment(name).replaceAll(",", " ").replace(/\s+/g, " ").trim();
  });
}

/**
 * Returns the value that selects what a request does, such as the event type in `(card.frozen)`.
 * The result is empty if all requests of the route do the same work.
 */
export function labelsOf(route: JourneyRoute, request: JourneyRequest, all: readonly JourneyRequest[]): string {
  const recording = recordingOf(route);
  const fieldsIn = (one: JourneyRequest) =>
    recording.actionOf(one).uses.filter(({ slot, variable, recorded }) => {
      const isChoice = "kind" in variable && (variable.kind === "constant" || variable.kind === "text");
      const isWord = !isNumeric(recorded) || effectsOf(route, one).cellChanges.some(({ to }) => to === recorded);
      const isSecret = isSecretOrCardField(slot.name) || redacted(recorded, route.service.secrets) !== recorded;
      return (
        isChoice && isWord && !isSecret && (slot.kind === "field" || slot.kind === "query") && LABEL.test(recorded)
      );
    });
  const same = all.filter((one) => one.route === request.route && recording.all.includes(one));
  const { size: kindsOfWork } = new Set(same.map((one) => kindOfWork(route, one)));
  // Prefer a word to a number as the label, because a small number may be a version and not a status.
  const fields = fieldsIn(request).toSorted(
    (one, other) => Number(isNumeric(one.recorded)) - Number(isNumeric(other.recorded)),
  );
  const label = fields.find(({ slot }) => {
    const values = same.map((one) => fieldsIn(one).find((use) => use.slot.name === slot.name)?.recorded);
    const { size } = new Set(values);
    return size > 1 && size <= kindsOfWork;
  });
  return label ? `(${label.recorded})` : "";
}

/**
 * Returns a key that is equal for requests that change the same amounts in the same direction, and set the same states.
 */
export function kindOfWork(route: JourneyRoute, request: JourneyRequest): string {
  const { moves, cellChanges } = effectsOf(route, request);
  const sites = moves.map(({ site, amount = 0 }) => `${site} ${Math.sign(amount)}`);
  return String([...new Set([...sites, ...cellChanges.map(({ column, to }) => `${column} ${to}`)])].sort());
}

export function labelIn(name: string): string | undefined {
  return / \((.*)\)$/.exec(name)?.[1];
}

/**
 * Shortens a route, such as `POST /orders/:id/ship` to `ship`. A method other than POST is kept, as in `DELETE orders`.
 * If the route has an operation name after its path, as in GraphQL, that name replaces the path.
 */
export function shortNameOf(route: string): string {
  const [method, path = "", ...operation] = route.split(" ");
  const word = path.split("/").findLast((one) => /^[\w\p{L}]/u.test(one)) ?? path;
  return [...(method === "POST" ? [] : [method]), ...(operation.length > 0 ? operation : [word])].join(" ");
}
