/**
 * Links the values in a test suite's requests to the responses that they came from. Many tests get the same ids,
 * because each starts with an empty database. So a value is linked to the latest response that had it, and not to the
 * first.
 */

import { grouped } from "../../../core/grouped.ts";
import { remembered } from "../../../core/remembered.ts";
import { offersIn, valueIn } from "../../../http/actions/offers.ts";
import { isId } from "../../../http/actions/origins.ts";
import { isWrite, lineOf } from "../../../http/actions/request/routes.ts";
import type { Slot } from "../../../http/actions/slots.ts";
import type { AnsweredRequest, RequestLinks, SentRequest, TextResponse } from "../../../model/run/suite-requests.ts";
import { linkByValue, linksByName, tokenLinks } from "../linking/links.ts";
import { type Link, Names, type Step } from "../linking/step.ts";
import { sampleOf, sentSlotsOf, withSentSlots } from "./sent-slots.ts";

/** Only this many of the latest responses with a value are considered as its source. */
const ORIGINS_MAX = 20;
/** Matches a value that a client may choose to identify an object, such as an email address or a voucher code. */
const CHOSEN_NAME = /^(?![\d.]+$)\S{3,}$/;
/**
 * Matches values that look like ids. A word with a single digit, such as `oauth2`, counts as part of the route instead.
 */
const LOOKS_LIKE_ID = /^\d+$|^(?=(.*\d){2})[\w-]+$|^[a-z]+[_-]\d$/i;
const NO_TOKEN = ["authorization", "Bearer none"] as const;

export class SuiteLinks implements RequestLinks {
  readonly #requests: SentRequest[];
  readonly #steps: readonly Step[];
  /** For each value, the requests whose responses contain it. */
  readonly #offering: ReadonlyMap<string, readonly number[]>;
  /** For each value, the write requests that send it in a field. */
  readonly #sending: ReadonlyMap<string, readonly number[]>;
  /** The links by request index, and then by `idOf` of the slot. */
  readonly #links = new Map<number, Map<string, Link>>();

  constructor(requests: readonly AnsweredRequest[]) {
    this.#requests = [...requests];
    this.#steps = requests.map(stepOf);
    this.#offering = indexesByValue(this.#steps.map(({ offers }) => offers));
    const isChosen = ({ kind, value }: Slot) => (kind === "field" || kind === "query") && CHOSEN_NAME.test(value);
    this.#sending = indexesByValue(
      requests.map((one) => (isWrite(sampleOf(one)) ? sentSlotsOf(one).filter(isChosen) : [])),
    );
  }

  sourcesOf(index: number): readonly number[] {
    const links = this.#linksOf(index);
    const creators = this.#slotsOf(index).flatMap((slot) =>
      links.has(idOf(slot)) ? [] : this.#creatorOf(slot, index),
    );
    return [...new Set([...creators, ...[...links.values()].map(({ step }) => this.#steps.indexOf(step))])];
  }

  linked(index: number, responses: ReadonlyMap<number, TextResponse>): SentRequest {
    return withSentSlots(this.#requests[index] as SentRequest, (slot) => {
      const link = this.#linksOf(index).get(idOf(slot));
      const response = link && responses.get(this.#steps.indexOf(link.step));
      return (link && response && valueIn(response, link.source)) ?? undefined;
    });
  }

  borrow(index: number, accepted: readonly number[], what: "ids" | "ids and token"): boolean {
    const [request, links] = [this.#requests[index] as SentRequest, this.#linksOf(index)];
    const steps = accepted.flatMap((one) => this.#steps[one] ?? []);
    const [token] = what === "ids" ? [] : tokenLinks(steps.filter((one) => isWrite(one.request)).reverse());
    // Adds a header for the token, because a test that mocks the service's authentication sends none.
    if (token && request.headers.every(([name]) => name !== NO_TOKEN[0]))
      this.#requests[index] = { ...request, headers: [...request.headers, NO_TOKEN] };
    const originOf = (slot: Slot): Link | undefined => {
      if (slot.kind === "header") return /^authorization$|(auth|access).token/.test(slot.name) ? token : undefined;
      // Skip the value unless it or its field name looks like an id. For a field such as `roles` or `author`,
      // `linksByName` needs a route with that name.
      if (!LOOKS_LIKE_ID.test(slot.value) && (slot.kind === "path" || !isId(slot.name))) return undefined;
      return linksByName(slot, steps).find((one) => ![...links.values()].includes(one));
    };
    let hasFound = false;
    for (const slot of this.#slotsOf(index)) {
      const old = links.get(idOf(slot));
      const link = old && steps.includes(old.step) ? undefined : originOf(slot);
      if (link) links.set(idOf(slot), link);
      hasFound ||= link !== undefined;
    }
    return hasFound;
  }

  #slotsOf(index: number): readonly Slot[] {
    return sentSlotsOf(this.#requests[index] as SentRequest);
  }

  #linksOf(index: number): Map<string, Link> {
    const find = (slot: Slot) => {
      const earlier = (this.#offering.get(slot.value) ?? []).filter((one) => one < index).slice(-ORIGINS_MAX);
      const link = linkByValue(
        slot,
        earlier.reverse().flatMap((one) => this.#steps[one] ?? []),
      );
      return link ? [[idOf(slot), link] as const] : [];
    };
    return remembered(this.#links, index, () => new Map(this.#slotsOf(index).flatMap(find)));
  }

  /**
   * The route that first sends a name creates its object, as a sign-up does for a login. Returns that route's latest
   * request with the name.
   */
  #creatorOf({ value }: Slot, index: number): readonly number[] {
    const routeOf = (one: number): string => lineOf((this.#steps[one] as Step).request);
    const senders = (this.#sending.get(value) ?? []).filter((one) => one < index);
    const route = routeOf(senders[0] ?? index);
    return route === routeOf(index) ? [] : senders.filter((one) => routeOf(one) === route).slice(-1);
  }
}

function stepOf(sent: AnsweredRequest): Step {
  const [request, reply] = [sampleOf(sent), sent.response];
  const recorded = { host: "", request, cookies: new Map(), isMultipart: false, reply };
  const offers = offersIn(reply);
  return { recorded, request, links: [], reply, offers, recordedOffers: offers, given: new Map(), names: new Names() };
}

function indexesByValue(lists: readonly (readonly { readonly value: string }[])[]): Map<string, readonly number[]> {
  const all = lists.flatMap((list, index) => list.map(({ value }) => ({ value, index })));
  const byValue = [...grouped(all, ({ value }) => value)];
  return new Map(byValue.map(([value, same]) => [value, [...new Set(same.map(({ index }) => index))]]));
}

function idOf({ kind, name, value }: Slot): string {
  return `${kind} ${name} ${value}`;
}
