/**
 * Lists the ways to prepare the second request of a race (the rival), in the order in which they are tried.
 * The first request (the anchor) stays as it was recorded.
 *
 * Each setup keeps the row that both requests use, and repeats the other requests that the rival needs. For a stock,
 * that is a new customer with a new cart. For a wallet, it is a new order of the same customer. The rival that shares
 * the least with the anchor goes first, because a lock on a shared cart would hide a race for the stock.
 */

import { isDistinct } from "../../../../http/actions/value-sources.ts";
import type { RivalSetup } from "../../../../model/run/rivals.ts";
import { isSecretField } from "../../../../model/text/secret-names.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { aimedValues } from "./aim.ts";
import { type Conflict, isSameRow, mirrored, type Side } from "./conflicts.ts";
import { type Depth, extrasOf, prerequisitesOf } from "./prerequisites.ts";
import type { Recording } from "./recording.ts";

export type Setup = Omit<RivalSetup, "name">;

/**
 * How far the second request of a race is separated from the first. It shares everything with the first (`nothing`),
 * uses its own objects, such as another cart (`objects`), or also comes from another customer (`customer`).
 */
const DISTANCES = ["nothing", "objects", "customer"] as const;

export interface Candidate {
  readonly setup: Setup;
  /** The first request of the race, which is sent as it was recorded, with the row that the race is about. */
  readonly anchor: Side;
  readonly owns: (typeof DISTANCES)[number];
}

/** How many of the test's other customers are tried as the sender of the competing request. */
const CUSTOMERS_MAX = 2;

/**
 * Lists the ways to prepare a race of two requests. One request is sent as recorded, and the other is adapted to it.
 * Each request is tried in both roles, except in a race with a background job.
 */
export function candidatesFor(recording: Recording, conflict: Conflict): readonly Candidate[] {
  const { kind, sides } = conflict;
  const isOneWay = kind === "job" || sides[0].request === sides[1].request;
  const all = (isOneWay ? [conflict] : [conflict, mirrored(conflict)]).flatMap((one) =>
    new Setups(recording, one).all(),
  );
  const distanceOf = ({ owns }: Candidate): number => (kind === "column" ? DISTANCES.indexOf(owns) : 0);
  const lengthOf = ({ setup, owns }: Candidate): number => (owns === "customer" ? 0 : setup.prerequisites.length);
  const sorted = all.sort((one, other) => distanceOf(other) - distanceOf(one) || lengthOf(one) - lengthOf(other));
  const ids = sorted.map(({ setup }) => JSON.stringify(setup));
  return sorted.filter(({ setup }, at) => ids.indexOf(JSON.stringify(setup)) === at);
}

class Setups {
  readonly #recording: Recording;
  readonly #kind: Conflict["kind"];
  readonly #anchor: Side;
  readonly #rival: Side;
  /** The requests that the test sent before the first request of the race. Their effects are already stored. */
  readonly #present: readonly JourneyRequest[];

  constructor(recording: Recording, { kind, sides: [anchor, rival] }: Conflict) {
    this.#recording = recording;
    this.#kind = kind;
    this.#anchor = anchor;
    this.#rival = rival;
    this.#present = recording.before(anchor.request);
  }

  all(): readonly Candidate[] {
    const [recording, anchor, rival] = [this.#recording, this.#anchor, this.#rival];
    if (anchor.row && !anchor.row.before) {
      // The two cannot race if the second request needs a random id that the first one creates.
      // No client can know that id before the first request has responded.
      const random = recording
        .actionOf(rival.request)
        .uses.filter(({ variable, recorded }) => "source" in variable && isDistinct(recorded));
      if (this.#kind !== "job" && recording.sourcesOf(rival.request, random).includes(anchor.request)) return [];
      const plain = this.#candidate("nothing", "values", [...this.#present, anchor.request]);
      return [this.#kind === "job" ? { ...plain, setup: { ...plain.setup, followsAnchor: true } } : plain];
    }
    // In the recording, the second request of the race inserted the row that both use. If we send that request again,
    // it writes the same row only if it is an upsert.
    if (rival.row && !rival.row.before) {
      const taken = recording.actionOf(anchor.request).uses.filter(({ variable }) => "source" in variable);
      const isNewRow = this.#kind === "row" && recording.sourcesOf(anchor.request, taken).includes(rival.request);
      const hasRead = this.#kind === "mutual" || this.#kind === "read";
      const onOwnObjects = hasRead ? [this.#candidate("objects", "rows", recording.signInOf(rival.request))] : [];
      return isNewRow ? [] : [this.#candidate("nothing", "values", this.#present), ...onOwnObjects];
    }
    if (anchor.request === rival.request && this.#kind === "mutual") return this.#besideItself();
    if (anchor.request === rival.request && this.#kind === "read") return this.#onSecondObject();
    const hasOneCustomer = recording.haveOneCustomer(anchor.request, rival.request);
    const strangers =
      this.#kind === "column" && hasOneCustomer
        ? [
            ...this.#ofOtherCustomers(
              [...this.#creators, ...extrasOf(recording, anchor, rival.request)],
              ["rows"],
            ).slice(0, 1),
            ...this.#ofOtherCustomers(this.#creators),
          ]
        : [];
    // If the row belongs to one customer, try another customer only once, because the service will probably refuse.
    const isOwn = anchor.row && recording.owns(anchor.request, anchor.row);
    const mayBorrow = !hasOneCustomer && this.#haveLikeCredentials(anchor.request);
    const borrowed = mayBorrow ? this.#ofOneCustomer(anchor.request) : [];
    const followsOwner = !rival.row || (recording.owns(rival.request, rival.row) && this.#aim !== undefined);
    const near = followsOwner
      ? [...borrowed, ...this.#ofOneCustomer()]
      : [...this.#ofOneCustomer(), ...borrowed.slice(0, 1).map((one) => ({ ...one, owns: "nothing" as const }))];
    return [...strangers.slice(0, isOwn ? 1 : undefined), ...near];
  }

  get #creators(): readonly JourneyRequest[] {
    return [this.#anchor, this.#rival].flatMap(({ row }) => row?.creator ?? []);
  }

  get #aim() {
    const [from, to] = [this.#rival.row, this.#anchor.row];
    return from && to && !isSameRow(from, to) ? { from, to } : undefined;
  }

  #ofOneCustomer(customer?: JourneyRequest): readonly Candidate[] {
    const [recording, { request }] = [this.#recording, this.#rival];
    const common = [...recording.withSources(this.#creators), ...recording.signInOf(request)];
    const ofAnchor = recording.withSources([this.#anchor.request]);
    const sharesObject = recording.sourcesOf(request).some((one) => !common.includes(one) && ofAnchor.includes(one));
    const kept = this.#present.filter((one) => common.includes(one));
    // If the service issued the request's idempotency key, ask it for a new key, because each one works only once.
    const keys = recording.actionOf(request).uses.filter(({ recorded }) => recorded === request.key);
    const used = recording.sourcesOf(request, keys).filter((one) => !common.includes(one));
    const present = this.#present.filter((one) => !used.includes(one));
    const depths: readonly Depth[] = ["rows", "all"];
    return [
      this.#candidate(sharesObject ? "nothing" : "objects", "values", present, customer),
      ...depths.map((depth) => this.#candidate("objects", depth, [...kept, this.#anchor.request], customer)),
      // As a last try, let the preparation include a copy of the race's first request. For example, a refund needs an
      // earlier payment. If the second request works only after such a copy, the two requests cannot race.
      ...depths.slice(1).map((depth) => this.#candidate("objects", depth, kept, customer)),
    ];
  }

  /**
   * Lists the ways in which two customers can send the same request. They may race although they write no common row,
   * as when the service counts bookings to find a free seat. The second customer uses the same objects, or new ones.
   */
  #besideItself(): readonly Candidate[] {
    const [recording, { request }] = [this.#recording, this.#rival];
    const signIn = recording.signInOf(request);
    const objects = recording
      .rowsOf(request)
      .flatMap(({ creator }) => (creator && !signIn.includes(creator) ? creator : []));
    const foreign = objects.filter((one) => !recording.haveOneCustomer(one, request));
    return [...this.#ofOtherCustomers(objects, ["rows"]), ...this.#ofOtherCustomers(foreign, ["rows"]).slice(0, 1)];
  }

  /**
   * Lists two ways for the same customer to create a second object, such as an order, and send the request for it.
   * The first way reuses older objects that the order needs, such as products. The second way creates new ones.
   */
  #onSecondObject(): readonly Candidate[] {
    const [recording, present] = [this.#recording, this.#present];
    const creators = recording.rowsOf(this.#rival.request).map(({ creator }) => creator);
    const latest = present.findLastIndex((one) => creators.includes(one));
    const signIns = [...present, this.#rival.request].flatMap((one) => recording.signInOf(one));
    const older = present.filter((_, at) => at < latest);
    return [[...signIns, ...older], signIns].map((kept) => this.#candidate("objects", "all", kept));
  }

  #ofOtherCustomers(kept: readonly JourneyRequest[], depths: readonly Depth[] = ["rows", "all"]): readonly Candidate[] {
    const [recording, { request }] = [this.#recording, this.#rival];
    const signIn = recording.signInOf(request);
    if (request.onceBy === "event" || signIn.some((one) => kept.includes(one))) return [];
    const sent = signIn.flatMap((one) => recording.actionOf(one).uses);
    const isMade = ({ variable }: (typeof sent)[number]): boolean => "kind" in variable && variable.kind !== "constant";
    // Detect an account from the seed data. Repeating its sign-in gives a new session, but not a new customer.
    const isSeeded =
      !sent.some(isMade) && sent.some(({ slot, recorded }) => isSecretField(slot.name) || recorded.includes("@"));
    const canSignUp = signIn.length > 0 ? !isSeeded : recording.credentialsOf(request).some(isMade);
    const others = recording
      .sequenceOf(this.#anchor.request)
      .filter(
        (one) =>
          one.response.status < 400 && this.#haveLikeCredentials(one) && !recording.haveOneCustomer(one, request),
      )
      .sort((one, other) => Number(other.route === request.route) - Number(one.route === request.route))
      .filter((one, at, all) => all.findIndex((first) => recording.haveOneCustomer(first, one)) === at)
      .slice(0, CUSTOMERS_MAX);
    const fresh = (canSignUp ? depths : []).map((depth): Candidate => {
      const candidate = this.#candidate("customer", depth, kept);
      return { ...candidate, setup: { ...candidate.setup, isNewCustomer: true } };
    });
    const recorded = depths.flatMap((depth) => others.map((one) => this.#candidate("customer", depth, kept, one)));
    // If the sign-in sends no generated value, such as a new email address, repeating it may not give a new customer.
    // In that case, prefer another customer of the test who has used this route.
    const isSure = !sent.some(isMade) && others[0]?.route === request.route;
    return isSure ? [...recorded, ...fresh] : [...fresh, ...recorded];
  }

  #haveLikeCredentials(other: JourneyRequest): boolean {
    const namesOf = (one: JourneyRequest) =>
      [...new Set(this.#recording.credentialsOf(one).map(({ slot }) => slot.name))].sort().join();
    return namesOf(other) !== "" && namesOf(other) === namesOf(this.#rival.request);
  }

  #candidate(
    owns: Candidate["owns"],
    depth: Depth,
    kept: readonly JourneyRequest[],
    customer?: JourneyRequest,
  ): Candidate {
    const [recording, anchor, { request }, aim] = [this.#recording, this.#anchor, this.#rival, this.#aim];
    const variables = new Set(aim ? aimedValues(recording, request, aim.from, aim.to).keys() : []);
    const replaced = [...(aim ? this.#creators : []), ...(customer ? recording.signInOf(request) : [])];
    const own = prerequisitesOf(recording, this.#rival, depth, { kept: [...kept, ...replaced], variables });
    const signIn = customer ? recording.signInOf(customer).filter((one) => !this.#present.includes(one)) : [];
    const prerequisites = [...new Set([...recording.all.filter((one) => signIn.includes(one)), ...own])];
    const setup: Setup = {
      anchor: anchor.request.name,
      action: request.name,
      prerequisites: prerequisites.map(({ name }) => name),
      ...(aim && {
        aim: { from: { place: aim.from.place, nth: aim.from.nth }, to: { place: aim.to.place, nth: aim.to.nth } },
      }),
      ...(customer && { customerOf: customer.name }),
    };
    return { setup, anchor, owns };
  }
}
