/** Turns a recorded request into a new operation, with a new idempotency key and the ids of the explored object. */

import type { Variable } from "../../../../http/actions/action.ts";
import { replyOf, takenText } from "../../../../http/actions/action.ts";
import type { ClientValue, Use } from "../../../../http/actions/recorded-actions.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isLikeEvent } from "../../columns/races/possible-events.ts";
import { newerThan } from "../bounds/newer-event.ts";
import { clientCopyOf, filledRequest, renewableValuesOf } from "../requests/client-copies.ts";
import { withCredentialsOf } from "../requests/variants.ts";
import type { Recording } from "../rivals/recording.ts";
import type { Sample } from "./object-kinds.ts";
import type { Position } from "./position.ts";
import { creatorAt, partAt, rowAt } from "./position.ts";
import type { Subject } from "./subjects.ts";

export interface Wish {
  /** The kinds of values to generate again, such as ids and names. The idempotency key is always new. */
  readonly renews: readonly ClientValue["kind"][];
  readonly amount?: { readonly use: Use; readonly text: string } | undefined;
  /** The version values to send for an optimistic lock. If they are absent, the object's current versions are sent. */
  readonly versions?: ReadonlyMap<Variable, string> | undefined;
  /** The request whose customer sends the operation. */
  readonly customer?: JourneyRequest | undefined;
  readonly isNewCustomer?: boolean;
  /** The value that selects the action, such as the code of a state. */
  readonly label?: string | undefined;
}

/** The numbers of new keys begin here, after those that other trials use for the same request. */
const FIRST_KEY = 20;

/**
 * Builds the request. Returns undefined if it needs a row that does not exist yet, as a refund needs a payment, or if
 * the request cannot be signed again.
 */
export function newOperation(recording: Recording, position: Position, sample: Sample, wish: Wish) {
  const { request: recorded, object, part } = sample;
  const { trail } = position;
  const chosen = new Map<Variable, string>();
  if (part?.naming.length && !partAt(position, part)) return undefined;
  if (isSealed(recorded)) {
    const isUnused = position.object?.id === object?.id && trail.every((one) => one.recorded !== recorded);
    return isUnused ? { copy: recorded, chosen } : undefined;
  }
  const naming = [object, part].flatMap((one) => one?.naming.map(({ use }) => use.variable) ?? []);
  for (const { variable, isKey, isCredential } of renewableValuesOf(recording, recorded)) {
    const isNew = isCredential ? wish.isNewCustomer : isKey || wish.renews.includes(variable.kind);
    if (isNew && variable.kind !== "constant" && !naming.includes(variable)) chosen.set(variable, variable.next());
  }
  const textOf = (use: Use): string =>
    wish.versions?.get(use.variable) ??
    (use.variable === wish.amount?.use.variable
      ? wish.amount.text
      : (chosen.get(use.variable) ?? valueAt(recording, position, sample, use)));
  const { customer } = wish;
  const theirs = (one: JourneyRequest) =>
    !recording.all.includes(one)
      ? one.request
      : filledRequest(recording, one, (use) => valueAt(recording, position, { request: one, object: undefined }, use));
  // Make each event newer than the previous one, because a service may rightly drop an older event.
  const isEvent = (one: JourneyRequest): boolean => isLikeEvent(one, recording.all);
  const last = isEvent(recorded) && trail.findLast((one) => one.role === "action" && isEvent(one.recorded));
  const copy = clientCopyOf(recording, recorded, {
    keyNumber: FIRST_KEY + trail.length,
    textOf,
    isGiven: ({ variable }) => naming.includes(variable) || Boolean(wish.versions?.has(variable)),
    edit: ({ request, key }) => {
      const own = customer ? withCredentialsOf({ ...customer, request: theirs(customer) }, request) : request;
      return last ? newerThan({ request: own, key }, last.sent.request, wish.label) : own;
    },
  });
  return { copy, chosen };
}

/**
 * Finds the current value for a field of the request, such as an order id. It prefers the stored row that the field
 * refers to, and then the earlier response that returned the value. The recorded value is the fallback.
 */
function valueAt(recording: Recording, position: Position, { request, object, part }: Sample, use: Use): string {
  const { variable, recorded } = use;
  const trail = position.trail.filter(({ role }) => role !== "aside");
  const cell =
    cellFor(use, part, partAt(position, part)) ??
    cellFor(use, object, rowAt(position, position.object) ?? position.object?.cells);
  if ("kind" in variable)
    return cell ?? trail.findLast(({ chosen }) => chosen.has(variable))?.chosen.get(variable) ?? recorded;
  const [source] = recording.sourcesOf(request, [use]);
  const isOfObject = source === object?.creator && !recording.credentialsOf(request).includes(use);
  const from =
    part && source === part.creator
      ? creatorAt(position, part)
      : isOfObject
        ? trail.find((one) => one.role === "creator" && one.recorded.route === source?.route)
        : trail.findLast((one) => one.recorded === source);
  return cell ?? (from && takenText(replyOf(from.sent.response), variable)) ?? recorded;
}

/** Returns the id of `row` in the format of the recorded request, keeping a prefix such as `order_`. */
function cellFor(use: Use, subject: Subject | undefined, row: Row | undefined): string | undefined {
  const { column = "" } = subject?.naming.find((one) => one.use.variable === use.variable) ?? {};
  const [was, now] = [subject?.cells[column], row?.[column]];
  return was && now && use.recorded.endsWith(was) ? use.recorded.slice(0, -was.length) + now : undefined;
}
