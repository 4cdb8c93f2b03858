/**
 * A session of the billing portal is only a link, so a second one does no harm. No customer follows it here
 * (https://docs.stripe.com/api/customer_portal/sessions).
 */
import { newId } from "../preset.ts";
import { missing } from "./errors.ts";
import { fieldsFrom, type Made } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import type { Params } from "./params.ts";

export function createPortalSession(objects: StripeObjects, params: Params): Made {
  if (!params["customer"] && !params["customer_account"]) throw missing("customer");
  const id = newId("bps");
  const fields = {
    ...fieldsFrom("billing_portal.session", params),
    flow: params["flow_data"] ?? null,
    url: `https://billing.stripe.invalid/p/session/${id}`,
  };
  return { object: objects.create("billing_portal.session", fields, id) };
}
