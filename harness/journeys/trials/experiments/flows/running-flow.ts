/** Sends one customer's sequence of requests (a flow), such as listing seats and booking one, and keeps the result. */

import { slotsIn } from "../../../../http/actions/templates.ts";
import { isNamedAsBookkeeping } from "../../../../model/run/usual-names.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { type Play, TOO_MANY_REQUESTS } from "../../../play/play.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { conflictFactsOf } from "../../columns/races/pairs.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { sendAs } from "../rivals/send-action.ts";
import type { Booking } from "./bookings.ts";
import type { FlowClient } from "./flow-client.ts";
import { signOfNoRoom } from "./given-values.ts";

export type Side = "first" | "second";

export function memberOf({ name }: JourneyRequest, side: Side): string {
  return `${name} in the ${side} flow`;
}

export class RunningFlow {
  readonly exchanges: JourneyRequest[] = [];
  /**
   * Set if the customer stopped early, and says why. `isRefusal` is false if the service gave no definite response, for
   * example because of a rate limit. `isGuess` is true if the customer stopped because a field looked like "sold out".
   */
  stop:
    | { readonly step: JourneyRequest; readonly problem: string; readonly isRefusal: boolean; readonly isGuess?: true }
    | undefined;
  /** The customer's result. It is set when the request under test, such as the checkout, has succeeded. */
  booking: Booking | undefined;
  /**
   * A warning that this customer ignored something to which a real client might have reacted, such as a response field
   * that may mean "sold out".
   */
  unread: string | undefined;
  /** The read requests that queried a table in the recording, but not this time. A cache may have answered them. */
  readonly skipped: { readonly route: string; readonly place: string }[] = [];
  /** The requests without an effect that this customer has sent so far. */
  readonly #reads: JourneyRequest[] = [];
  readonly #route: JourneyRoute;
  readonly #play: Play;
  readonly #client: FlowClient;
  readonly side: Side;

  constructor(route: JourneyRoute, play: Play, client: FlowClient, side: Side) {
    this.#route = route;
    this.#play = play;
    this.#client = client;
    this.side = side;
  }

  get isUndecided(): boolean {
    return this.stop?.isRefusal === false;
  }

  async send(steps: readonly JourneyRequest[]): Promise<this> {
    for (const step of steps) this.stop ??= await this.#take(step);
    return this;
  }

  async #take(step: JourneyRequest): Promise<RunningFlow["stop"]> {
    const [route, copy] = [this.#route, this.#client.copyOf(step)];
    if (copy === undefined) return { step, problem: `no response had a value for ${step.route}`, isRefusal: true };
    const { exchange, problem = "" } = await sendAs(memberOf(step, this.side), route, this.#play, step, copy);
    if (exchange === undefined) return { step, problem, isRefusal: false };
    const { response } = exchange;
    this.exchanges.push(exchange);
    if (problem) return { step, problem, isRefusal: response.status !== TOO_MANY_REQUESTS || route.learnt.hasQuota };
    if (step.response.status === 404 && response.status !== 404)
      return { step, problem: `${step.route} found what was free before`, isRefusal: true };
    const copied = this.#client.mayHaveCopied(step, this.#reads);
    this.#client.take(step, response);
    // Look for "sold out" only in responses to reads. After a write, it may mean that this customer got the last seat.
    const isLook = this.#effectsOf(exchange).length === 0 && step !== route.request;
    const sign = isLook ? this.#signOfNoRoom(step, response) : undefined;
    if (sign?.isClear)
      return { step, problem: `\`${sign.field}\` of ${step.route} shows no room`, isRefusal: true, isGuess: true };
    if (sign)
      this.unread ??= `a flow succeeds although \`${sign.field}\` of ${step.route} may show that there is no room`;
    this.unread ??= copied;
    if (isLook) this.#noteRead(step, exchange);
    if (step === route.request) this.booking = this.#bookingOf(exchange);
    return undefined;
  }

  #noteRead(step: JourneyRequest, exchange: JourneyRequest): void {
    this.#reads.push(step);
    for (const { place } of this.#route.request.changes)
      if (usesTable(step, place) && !usesTable(exchange, place)) this.skipped.push({ route: step.route, place });
  }

  #signOfNoRoom(step: JourneyRequest, response: Responded) {
    const { request } = this.#route;
    return signOfNoRoom(step.response, response, request.route, this.#client.entriesFor(request, step, response));
  }

  #bookingOf(last: JourneyRequest): Booking {
    return {
      rows: this.#effectsOf(last),
      sent: this.exchanges.flatMap(({ request }) => slotsIn(request)),
      wasGiven: (value) => this.#client.wasGiven(value),
      hasCreated: (id) =>
        this.exchanges
          .flatMap((one) => (one === last ? [] : writtenRows(one)))
          .some(({ before, after, table }) => !before && table.key.some((column) => after?.[column] === id)),
      choices: this.#client.choicesOf(this.#route.request),
      rowAt: ({ place, id }) => tablesIn(last.settled).get(place)?.rows.get(id),
    };
  }

  #effectsOf(exchange: JourneyRequest): Booking["rows"] {
    const { isEffect } = conflictFactsOf(this.#route);
    const isOfRoute = (place: string) => this.#route.request.changes.some((one) => one.place === place);
    return writtenRows(exchange).filter(
      ({ place, table }) => isEffect(place) && !table.isOwnQueue && (isOfRoute(place) || !isNamedAsBookkeeping(place)),
    );
  }
}

function usesTable({ steps }: JourneyRequest, place: string): boolean {
  return steps.some(({ tables }) => tables.includes(baseNameOf(place)));
}
