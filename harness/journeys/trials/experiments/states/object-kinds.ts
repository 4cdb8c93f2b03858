/**
 * Sorts the writing requests of a recording by the kind of object on which they act.
 *
 * `POST /charges` names an order, and creates a payment. `POST /refunds` names only that payment. A payment has few
 * actions of its own, so it counts as a part of its order, and both requests are actions of `orders`.
 */

import { byRanks } from "../../../../core/by-ranks.ts";
import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import { withoutEnvironment } from "../../../../model/target/secrets.ts";
import { type Cut, cutOf } from "../../../play/candidate-log.ts";
import { setsFarTime } from "../../../play/state/unix-times.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isPage } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { settingsOf } from "../life/key-life.ts";
import { type Recording, recordingOf } from "../rivals/recording.ts";
import { actionNamesIn, kindOfWork, labelsOf } from "./action-names.ts";
import { isStepOf, stateChangesIn } from "./own-states.ts";
import type { Subject } from "./subjects.ts";
import { isSameSubject, subjectsOf } from "./subjects.ts";

/** A recorded request with the object on which it acted. */
export interface Sample {
  readonly request: JourneyRequest;
  /** Undefined if the request has no stored object. */
  readonly object: Subject | undefined;
  /** A child row that the request names, such as the payment of an order. Another request on the order creates it. */
  readonly part?: Subject | undefined;
}

export interface ObjectAction extends Sample {
  readonly name: string;
  /** The test's other requests that do the same thing, for example for other customers. */
  readonly peers: readonly Sample[];
}

export interface ObjectKind {
  readonly name: string;
  /** The first request on the recorded object that the search uses as its example. */
  readonly first: Sample;
  readonly samples: readonly Sample[];
  /** The actions, sorted by name, so that the order of requests in the test does not matter. */
  readonly actions: readonly ObjectAction[];
  /** The actions to search. `cut.rest` has those that were left out for lack of time. */
  readonly cut: Cut<ObjectAction>;
}

/** A child row, such as a payment, gets a search of its own if more routes than this act on it. */
const ROUTES_OF_PART_MAX = 2;
/** Limits the similar requests that are sampled. Further ones add no new action, only more customers and objects. */
const ALIKE_MAX = 12;
/** The most actions in one search, whose work grows with their square. Each further action is searched alone. */
const ACTIONS_MAX = 16;

const known = new WeakMap<Recording, readonly ObjectKind[]>();

export function objectKindsOf(route: JourneyRoute): readonly ObjectKind[] {
  const recording = recordingOf(route);
  const kinds = known.get(recording) ?? find(route);
  known.set(recording, kinds);
  return kinds;
}

/** Builds a search that sends only this route's request. It is the fallback if no shared search covers the route. */
export const ownKindOf = onceFor((route: JourneyRoute): ObjectKind | undefined => {
  const { request, all } = route;
  // An older release mistook a Unix time for an amount, and saved such routes in the snapshot. Keep checking them.
  const isSaved = withoutEnvironment(request.route) in (settingsOf(route).states ?? {}) && setsFarTime(request);
  if (!isAction(route, request) || (effectsOf(route, request).moves.length === 0 && !isSaved)) return undefined;
  // Skip a request without an amount, a key, or a stored object. The ordinary repeat trial already covers it.
  const hasAmount = effectsOf(route, request).moves.some(({ amount }) => amount !== undefined);
  if (!hasAmount && !isSaved && request.key === undefined && subjectsOf(route, request).length === 0) return undefined;
  const samples = all.filter((one) => one.route === request.route && isAction(route, one)).slice(0, ALIKE_MAX);
  const sample = { request, object: subjectsOf(route, request)[0] };
  const labels = labelsOf(route, request, [...samples, request]);
  return kindOf(route, withoutEnvironment(`${request.route} ${labels}`.trim()), [sample]);
});

/** Lists the actions of an object that are this route's request, or a request of the same shape. */
export function actionsOf(
  { actions }: Pick<ObjectKind, "actions">,
  { request }: JourneyRoute,
): readonly ObjectAction[] {
  return actions.filter((action) => [action, ...action.peers].some((one) => one.request.shape === request.shape));
}

function isAction(route: JourneyRoute, one: JourneyRequest): boolean {
  const isWrite = one.changes.length > 0 && meantStatus(one.response) < 400 && !isPage(one);
  return isWrite && one.answer !== "untested" && effectsOf(route, one).changes.length > 0;
}

/** Lists the writing requests from which actions are derived. */
export function sampledRequests(route: JourneyRoute): readonly JourneyRequest[] {
  const all = recordingOf(route).all.filter((one) => isAction(route, one));
  const alike = grouped(all, (one) => `${one.shape} ${kindOfWork(route, one)}`);
  const kept = new Set([...alike.values()].flatMap((same) => same.slice(0, ALIKE_MAX)));
  return all.filter((one) => kept.has(one));
}

function find(route: JourneyRoute): readonly ObjectKind[] {
  const direct = sampledRequests(route).flatMap((request) =>
    subjectsOf(route, request).map((object) => ({ request, object })),
  );
  const samples = direct.flatMap(({ request, object: row }): readonly Sample[] => {
    const routes = new Set(direct.flatMap((one) => (one.object.place === row.place ? one.request.route : [])));
    const wholes = direct.filter(
      (one) =>
        one.request === row.creator &&
        one.request.route !== request.route &&
        isStepOf(route, one.object, { request, object: row }, direct),
    );
    const ofWholes = wholes.flatMap(({ object }) => {
      const own = direct.find((one) => one.request === request && isSameSubject(one.object, object))?.object;
      return own || routes.size <= ROUTES_OF_PART_MAX || decidesCreation(route, direct, object, row)
        ? { request, object: own ?? { ...object, naming: [] }, part: row }
        : [];
    });
    return ofWholes.length > 0 && routes.size <= ROUTES_OF_PART_MAX
      ? ofWholes
      : [...ofWholes, { request, object: row }];
  });
  const kinds = [...grouped(samples, ({ object }) => object?.place ?? "")].map(([place, same]) => {
    const each = [...grouped(same, ({ request }) => request).values()];
    return kindOf(
      route,
      place,
      each.map((one) => one.find(({ part }) => part) ?? one[0]),
    );
  });
  return kinds
    .filter(
      ({ actions }) => actions.length > 1 || actions.some((one) => effectsOf(route, one.request).moves.length > 0),
    )
    .sort((one, other) => byRanks(ranksOf(route, other), ranksOf(route, one)) || one.name.localeCompare(other.name))
    .filter(
      (kind, at, sorted) => isSaved(route, kind) || !sorted.slice(0, at).some((larger) => covers(route, larger, kind)),
    );
}

/**
 * Whether one route creates this object's child rows in different ways, such as a seat or a place on a waiting list.
 */
function decidesCreation(route: JourneyRoute, all: readonly Sample[], whole: Subject, { creator }: Subject): boolean {
  const same = all.filter(({ request, object }) => request.route === creator?.route && isSameSubject(object, whole));
  return new Set(same.map(({ request }) => effectsOf(route, request).moves.length)).size > 1;
}

function isSaved(route: JourneyRoute, { name }: ObjectKind): boolean {
  return name in (settingsOf(route).states ?? {});
}

function ranksOf(route: JourneyRoute, kind: ObjectKind): readonly number[] {
  const { name, actions } = kind;
  const uses = actions.flatMap(({ object }) => object?.naming ?? []);
  return [
    actions.length,
    Number(isSaved(route, kind)),
    stateChangesIn(route, name, actions),
    uses.length,
    uses.filter(({ use }) => use.slot.kind === "path").length,
  ];
}

/**
 * Whether the search of `larger` makes the search of another object unnecessary. A coupon that only one route names
 * still needs its own search, because only that search uses the coupon for a second order.
 */
function covers(route: JourneyRoute, larger: ObjectKind, { name, actions, samples, first }: ObjectKind): boolean {
  if (actions.length === 1 && first.object?.naming.length) return false;
  const hasNoState = !isSaved(route, larger) && stateChangesIn(route, larger.name, larger.actions) === 0;
  if (hasNoState && stateChangesIn(route, name, actions) > 1) return false;
  return samples.every(({ request }) => larger.samples.some((one) => one.request === request));
}

/**
 * Builds a kind of object from its requests. Its example is the recorded object that gets the most different actions.
 */
function kindOf(route: JourneyRoute, name: string, all: readonly Sample[]): ObjectKind {
  const nameOf = actionNamesIn(route, all);
  const namesOf = ({ object }: Sample) =>
    [...new Set(all.filter((one) => isSameSubject(one.object, object)).map(nameOf))].sort();
  const [first] = all
    .map((sample) => ({ sample, names: namesOf(sample) }))
    .sort((one, other) => other.names.length - one.names.length || `${one.names}`.localeCompare(`${other.names}`))
    .map(({ sample }) => sample) as [Sample];
  const isOfModel = ({ object }: Sample): boolean => isSameSubject(object, first.object);
  const isAimable = ({ object, part, request }: Sample): boolean =>
    !isSealed(request) && [object, part].some((one) => one?.naming.length);
  const recording = recordingOf(route);
  const ofModel = all.filter(isOfModel);
  // Take the requests of one customer where possible, because only a customer who has joined can leave.
  // Prefer the customer who sends the most different actions.
  const reachOf = onceFor(
    ({ request }: Sample) =>
      new Set(ofModel.filter((one) => recording.haveOneCustomer(one.request, request)).map(nameOf)).size,
  );
  const byReach = ofModel.toSorted((one, other) => reachOf(other) - reachOf(one));
  const others = all.filter((one) => !isOfModel(one) && isAimable(one));
  const samples = [...ofModel, ...others];
  const books = ({ request }: Sample): number => Math.sign(effectsOf(route, request).moves.length);
  const allActions = [...grouped([...byReach, ...others], nameOf)]
    .map(([name, [sample, ...peers]]) => ({ ...sample, name, peers }))
    .sort((one, other) => books(other) - books(one));
  const cut = cutOf<ObjectAction>(allActions, {
    most: ACTIONS_MAX,
    what: "kinds of requests on one object",
    idOf: (one) => `${one.name} in the states of ${name}`,
  });
  return { name, first, samples, cut, actions: cut.kept.toSorted((one, other) => one.name.localeCompare(other.name)) };
}
