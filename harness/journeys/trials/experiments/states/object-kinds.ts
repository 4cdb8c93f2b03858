/**
 * Groups the writing requests of a recording by the kind of object on which they act. Each kind of request is an
 * "action" of that object, and each kind of object gets one search of its states.
 *
 * For example, `POST /charges` names an order and creates a payment. `POST /refunds` names only that payment. A payment
 * has few actions of its own, so it counts as a part of its order, and both requests are actions of `orders`.
 */

import { byRanks } from "../../../../core/by-ranks.ts";
import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { remembered } from "../../../../core/remembered.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import { withoutEnvironment } from "../../../../model/target/secrets.ts";
import { type Cut, cutOf } from "../../../play/candidate-log.ts";
import { setsFarTime } from "../../../play/state/unix-times.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { AGES } from "../../../record/jobs/passed-time.ts";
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
  /** Set if the action is a wait: it sends no request, and only lets this much time pass. */
  readonly age?: (typeof AGES)[number];
}

export interface ObjectKind {
  readonly name: string;
  /**
   * The search explores one recorded object of this kind, such as one order. This is the first request on that object.
   */
  readonly first: Sample;
  readonly samples: readonly Sample[];
  /** The actions, sorted by name, so that the order of requests in the test does not matter. */
  readonly actions: readonly ObjectAction[];
  /** The kinds of requests, split into the first `ACTIONS_MAX` to explore (`cut.kept`) and the others (`cut.rest`). */
  readonly cut: Cut<ObjectAction>;
}

/** If more than this many routes act on a child row, such as a payment, its states are also searched separately. */
const ROUTES_OF_PART_MAX = 2;
/** Examine at most this many similar requests. More would only repeat the same work for other customers or objects. */
const ALIKE_MAX = 12;
/**
 * One search of an object's states uses at most this many kinds of requests, because the work grows with the square of
 * their number. Each further kind gets a search of its own.
 */
const ACTIONS_MAX = 16;

const known = new WeakMap<Recording, readonly ObjectKind[]>();

export function objectKindsOf(route: JourneyRoute): readonly ObjectKind[] {
  return remembered(known, recordingOf(route), () => find(route));
}

/**
 * Describes a search of states that sends only this route's request.
 * It is the fallback for a route that is not searched together with the other routes of its object.
 */
export const ownKindOf = onceFor((route: JourneyRoute): ObjectKind | undefined => {
  const { request, all } = route;
  // An earlier Idemproof release mistook Unix times for amounts. So a snapshot file may list a route that moves no
  // amount, but only sets a time. Keep checking such a route.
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

/** Selects, from the kinds of requests on an object, those that match this route's request. */
export function actionsOf(
  { actions }: Pick<ObjectKind, "actions">,
  { request }: JourneyRoute,
): readonly ObjectAction[] {
  return actions.filter((action) => [action, ...action.peers].some((one) => one.request.shape === request.shape));
}

/** Lists the recorded runs of timed jobs that change or delete rows of this table. */
export function jobRunsOn({ jobRuns = [], request }: JourneyRoute, place: string): readonly JourneyRequest[] {
  const isOnPlace = ({ changes }: JourneyRequest) =>
    changes.some((one) => one.place === place && one.row !== undefined);
  return request.job ? [] : jobRuns.filter(isOnPlace);
}

function isAction(route: JourneyRoute, one: JourneyRequest): boolean {
  const isWrite = one.changes.length > 0 && meantStatus(one.response) < 400 && !isPage(one);
  return isWrite && one.answer !== "untested" && effectsOf(route, one).changes.length > 0;
}

/** Lists the recorded requests that succeeded and changed data. It keeps only the first few of each kind. */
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
      ({ name, actions }) =>
        actions.length + jobRunsOn(route, name).length > 1 ||
        actions.some((one) => effectsOf(route, one.request).moves.length > 0),
    )
    .sort((one, other) => byRanks(ranksOf(route, other), ranksOf(route, one)) || one.name.localeCompare(other.name))
    .filter(
      (kind, at, sorted) => isSaved(route, kind) || !sorted.slice(0, at).some((larger) => covers(route, larger, kind)),
    );
}

/**
 * Whether one route had different effects when it created child rows of this object.
 * For example, a booking for an event gets either a seat or a place on the waiting list.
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
 * Whether the search of the object `larger` already sends every request of the other object, so that the other needs no
 * search of its own. An object that only one route refers to, such as a coupon, is an exception. Only the coupon's own
 * search tries to use it for a second order.
 */
function covers(route: JourneyRoute, larger: ObjectKind, { name, actions, samples, first }: ObjectKind): boolean {
  if (actions.length === 1 && first.object?.naming.length) return false;
  const hasNoState = !isSaved(route, larger) && stateChangesIn(route, larger.name, larger.actions) === 0;
  if (hasNoState && stateChangesIn(route, name, actions) > 1) return false;
  return samples.every(({ request }) => larger.samples.some((one) => one.request === request));
}

/**
 * Builds the description of one kind of object, such as `orders`, from the recorded requests on it.
 * The search will explore the recorded order that received the most kinds of requests.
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
  // Where possible, take all requests from one customer. For example, "leave" works only for a customer who sent
  // "join". Prefer the customer who sent the most kinds of requests.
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
