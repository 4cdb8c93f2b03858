/** What a call causes in addition to its response: webhook events, and what may happen later at Stripe. */

import type { HttpRequest } from "../../../model/target/operation.ts";
import { signatureOf } from "../../../model/target/signature.ts";
import type { Webhook } from "../../../model/target/target-dependencies.ts";
import type { News, OpenPayment, Paid, Sequel, StripeEvent } from "../news-feed.ts";
import { GOOD_CARD } from "./cards.ts";
import { completeSession, expireSession, orderedItems } from "./checkout.ts";
import { confirmIntent } from "./intents.ts";
import { nowSeconds, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { valueAt } from "./params.ts";
import { toCancelIn } from "./portal.ts";
import {
  activate,
  cancelSubscription,
  isRenewing,
  isRunning,
  renew,
  subscribe,
  updateSubscription,
} from "./subscriptions.ts";

export function newsOf(objects: StripeObjects, webhook: Webhook): News {
  const open = webhook.customerPays ? objects.made.filter(isOpen) : [];
  return {
    events: eventsIn(objects, webhook),
    payments: open.map((object) => openPayment(objects, object, webhook)),
    sequels: sequelsOf(objects, objects.made, webhook),
  };
}

function isOpen(object: StripeObject): boolean {
  const { object: kind, status, last_payment_error: error } = object;
  if (kind === "billing_portal.session") return toCancelIn(object) !== undefined;
  if (kind === "checkout.session") return status === "open";
  return kind === "payment_intent" && status === "requires_payment_method" && error === null;
}

function openPayment(objects: StripeObjects, object: StripeObject, webhook: Webhook): OpenPayment {
  const isSession = object.object === "checkout.session";
  return {
    clientSecret: object.object === "payment_intent" ? String(object["client_secret"]) : null,
    pay: () => (isOpen(object) ? paid(objects.later(), object, webhook) : null),
    abandon: () =>
      isSession && isOpen(object) ? eventsOf(objects, webhook, (later) => expireSession(later, {}, object.id)) : [],
    elsewhere: () => (isOpen(object) ? subscribedInDashboard(objects.later(), object, webhook) : null),
  };
}

function paid(objects: StripeObjects, object: StripeObject, webhook: Webhook): Paid {
  const leaving = toCancelIn(object);
  if (leaving !== undefined) return cancelledInPortal(objects, leaving, webhook);
  const invoice = typeof object["invoice"] === "string" ? objects.get("invoice", object["invoice"]) : null;
  const waiting = invoice && objects.get("subscription", String(invoice["subscription"]));
  if (object.object === "checkout.session") completeSession(objects, object, GOOD_CARD);
  else if (waiting === null) confirmIntent(objects, { payment_method: GOOD_CARD }, object.id);
  else activate(objects, waiting, GOOD_CARD);
  const sequels = sequelsOf(objects, waiting === null ? objects.made : [waiting], webhook);
  return { events: eventsIn(objects, webhook), back: returnOf(object, webhook), sequels };
}

/**
 * Simulates a cancellation in the billing portal. As with Stripe's defaults, it applies at the end of the period, and
 * the browser is not redirected.
 */
function cancelledInPortal(objects: StripeObjects, subscription: StripeObject, webhook: Webhook): Paid {
  updateSubscription(objects, { cancel_at_period_end: true }, subscription.id);
  return { events: eventsIn(objects, webhook), back: null, sequels: sequelsOf(objects, [subscription], webhook) };
}

function subscribedInDashboard(objects: StripeObjects, session: StripeObject, webhook: Webhook): Paid | null {
  const { mode, customer } = session;
  if (mode !== "subscription" || customer === null) return null;
  const items = orderedItems(session).filter(({ price }) => price["type"] === "recurring");
  subscribe(objects, { customer, default_payment_method: GOOD_CARD }, items, { card: GOOD_CARD });
  return { events: eventsIn(objects, webhook), back: null, sequels: sequelsOf(objects, objects.made, webhook) };
}

function sequelsOf(objects: StripeObjects, changed: readonly StripeObject[], webhook: Webhook): readonly Sequel[] {
  const running = changed.filter((object) => object.object === "subscription" && isRunning(object));
  return running.flatMap((subscription): Sequel[] => {
    const happen = (change: (later: StripeObjects) => void) => () =>
      subscription["status"] === "canceled" ? [] : eventsOf(objects, webhook, change);
    const sequels: Sequel[] = [
      { name: "renewal", happen: happen((later) => renew(later, subscription)) },
      { name: "cancellation", happen: happen((later) => cancelSubscription(later, {}, subscription.id)) },
    ];
    return sequels.filter(({ name }) => name !== "renewal" || isRenewing(subscription));
  });
}

function eventsOf(
  objects: StripeObjects,
  webhook: Webhook,
  change: (later: StripeObjects) => void,
): readonly StripeEvent[] {
  const later = objects.later();
  change(later);
  return eventsIn(later, webhook);
}

/**
 * The browser's request to the service after a payment. It uses only the return URL's path and query, so it never goes
 * to another host.
 */
function returnOf(object: StripeObject, { return: given }: Webhook): HttpRequest | null {
  const intent = object.object === "payment_intent" ? object.id : String(object["payment_intent"]);
  const filled = (text: string): string =>
    text.replaceAll("{CHECKOUT_SESSION_ID}", object.id).replaceAll("{PAYMENT_INTENT_ID}", intent);
  if (given !== undefined) {
    const { method, path, body } = given;
    const headers = body === undefined ? {} : { "content-type": "application/json" };
    return { method, path: filled(path), headers, body: body === undefined ? "" : filled(JSON.stringify(body)) };
  }
  const url = object["success_url"] ?? object["return_url"];
  const parsed = typeof url === "string" ? URL.parse(filled(url), "http://target.invalid") : null;
  return (
    parsed && { method: "GET", path: `${parsed.pathname.replace(/^\/*/, "/")}${parsed.search}`, headers: {}, body: "" }
  );
}

function eventsIn({ made }: StripeObjects, { route, secret, events: types }: Webhook): readonly StripeEvent[] {
  const [method = "", path = ""] = route.split(" ");
  const isWanted = ({ object, type }: StripeObject): boolean =>
    object === "event" && (types?.some((one) => one === type) ?? true);
  return made.filter(isWanted).map((event) => {
    const request = (changes = {}): HttpRequest => {
      // Indent the JSON as Stripe does. A receiver that verifies the signature on re-serialised JSON then fails here,
      // as in production.
      const body = JSON.stringify({ ...event, ...changes }, null, 2);
      const signature = signatureOf({ scheme: "stripe", secret }, event.id, body, nowSeconds());
      return { method, path, headers: { "content-type": "application/json; charset=utf-8", ...signature }, body };
    };
    return { id: event.id, type: String(event["type"]), objectId: String(valueAt(event, "data.object.id")), request };
  });
}
