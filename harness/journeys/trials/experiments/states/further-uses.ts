/**
 * Prepares two special ways to repeat a request: as another customer, or after recreating the data that the request has
 * used up, such as the items of a cart.
 */

import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { asOtherUsers, haveOneUser } from "../requests/variants.ts";
import { recordingOf } from "../rivals/recording.ts";
import { neededFor } from "./first-state.ts";
import type { Wish } from "./new-operation.ts";
import type { ObjectAction, ObjectKind, Sample } from "./object-kinds.ts";
import { isLowered, isSameSubject, subjectsOf } from "./subjects.ts";

export interface FurtherUse {
  readonly sample: Sample;
  readonly setup: readonly JourneyRequest[];
  readonly wish: Partial<Wish>;
}

/** Prepares the request for the nth other customer, counted from 0. The test's customers come before new ones. */
export function otherCustomerOf(route: JourneyRoute, action: ObjectAction, nth: number): FurtherUse | undefined {
  const recording = recordingOf(route);
  const { request, object, peers } = action;
  if (request.onceBy === "event" || isSealed(request) || !object?.naming.length) return undefined;
  const idsOf = (one: JourneyRequest): string => {
    const amounts = effectsOf(route, one).moves.map(({ amount = 0 }) => Math.abs(amount));
    const isId = ({ slot, recorded }: Use): boolean =>
      slot.kind !== "header" && recorded !== one.key && (mayNameId(slot.name) || !amounts.includes(Number(recorded)));
    return String(recording.actionOf(one).uses.flatMap((use) => (isId(use) ? use.recorded : [])));
  };
  const isOwn =
    object.creator !== undefined &&
    recording.credentialsOf(request).length > 0 &&
    recording.haveOneCustomer(request, object.creator);
  const others = peers.filter((one) =>
    isSameSubject(one.object, object)
      ? !recording.haveOneCustomer(one.request, request) || idsOf(one.request) !== idsOf(request)
      : !isOwn && !recording.haveOneCustomer(one.request, request),
  );
  const peer = others[nth];
  if (peer) return { sample: peer, setup: [], wish: { customer: undefined } };
  const signIn = recording.all.filter((one) => recording.signInOf(request).includes(one));
  const isMadeUp = ({ variable }: Use): boolean => "kind" in variable && variable.kind !== "constant";
  const hasName = recording
    .actionOf(request)
    .uses.some(
      ({ variable }) =>
        "kind" in variable && variable.kind === "name" && variable.firstStep === recording.before(request).length,
    );
  const canSignUp = [
    ...signIn.flatMap((one) => recording.actionOf(one).uses),
    ...recording.credentialsOf(request),
  ].some(isMadeUp);
  if (canSignUp || hasName)
    return { sample: action, setup: canSignUp ? signIn : [], wish: { isNewCustomer: true, customer: undefined } };
  const users = asOtherUsers(request, recording.sequenceOf(request))
    .map(({ donor }) => donor)
    .filter((donor) => others.every((one) => !haveOneUser(one.request, donor)));
  const customer = users.toReversed()[nth - others.length];
  return customer && { sample: action, setup: [], wish: { customer } };
}

/** Repeats the requests that made the rows which the action has deleted or marked, such as the items of a cart. */
export function refillOf(route: JourneyRoute, { samples }: ObjectKind, action: ObjectAction): FurtherUse | undefined {
  const recording = recordingOf(route);
  const { request, object } = action;
  const kept = [
    ...recording.signInOf(request),
    ...recording.withSources(object?.creator ? [object.creator] : []),
    ...samples.map((one) => one.request),
  ];
  const { changes, moves } = effectsOf(route, request);
  const named = subjectsOf(route, request);
  const makers = writtenRows(request).flatMap((row) => {
    const own = moves.filter(({ pattern }) => pattern.place === row.place && pattern.column);
    const isNamed = named.some(({ place, naming }) => place === row.place && naming.length > 0);
    const isUsedUp = own.length === 0 || own.some(({ now }) => now === 0) || (isNamed && isLowered(row));
    if (!row.before || row.place === object?.place || !isUsedUp || changes.every(({ place }) => place !== row.place))
      return [];
    const writes = (one: JourneyRequest) =>
      writtenRows(one).some(({ place, id }) => place === row.place && id === row.id);
    return recording.before(request).filter((one) => writes(one) && !kept.includes(one) && one.answer !== "untested");
  });
  if (makers.length === 0 || !object?.naming.length || isSealed(request)) return undefined;
  const present = recording.withSources(makers).filter((one) => !makers.includes(one));
  const all = [...makers, ...neededFor(recording, makers, [...kept, ...present])];
  return { sample: action, setup: recording.all.filter((one) => all.includes(one)), wish: {} };
}
