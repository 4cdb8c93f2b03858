/**
 * Billing portal sessions. A session is only a link, so a duplicate is harmless
 * (https://docs.stripe.com/api/customer_portal/sessions).
 */
import { newId } from "../preset.ts";
import { missing } from "./errors.ts";
import { fieldsFrom, type Made, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { type Params, valueAt } from "./params.ts";
import { isRenewing } from "./subscriptions.ts";

const cancellations = new WeakMap<StripeObject, StripeObject>();

export function createPortalSession(objects: StripeObjects, params: Params): Made {
  if (!params["customer"] && !params["customer_account"]) throw missing("customer");
  const id = newId("bps");
  const leaving = valueAt(params, "flow_data.subscription_cancel.subscription");
  const fields = {
    ...fieldsFrom("billing_portal.session", params),
    flow: params["flow_data"] ?? null,
    url: `https://billing.stripe.invalid/p/session/${id}`,
  };
  const subscription = leaving === undefined ? undefined : objects.get("subscription", String(leaving));
  const session = objects.create("billing_portal.session", fields, id);
  if (subscription !== undefined) cancellations.set(session, subscription);
  return { object: session };
}

/**
 * The subscription that this session asks the customer to cancel. Undefined if there is none that can still be
 * cancelled.
 */
export function toCancelIn(session: StripeObject): StripeObject | undefined {
  const subscription = cancellations.get(session);
  return subscription && isRenewing(subscription) ? subscription : undefined;
}
