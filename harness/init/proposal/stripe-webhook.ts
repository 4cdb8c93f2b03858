/** Configures the Stripe mock to send webhooks, if the service has a signing secret and a route for them. */

import { ranked } from "../../http/samples/sample.ts";
import { probeRoute, type Traffic } from "../../http/traffic.ts";
import { withEnvironment } from "../../target-file/environment-values.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Given } from "./proposal.ts";

export const WEBHOOK_ROUTES_MAX = 3;

/** The sender's webhook secret, taken from `start.env`. */
export function webhookSecretOf({ place }: Given, sender: string): unknown {
  const isOwn = (name: string): boolean => name.includes(sender.toUpperCase());
  const secrets = Object.entries(mapIn(place, ["start", "env"])).filter(
    // For Stripe, only a `whsec_` value counts. Its other secret is the API key.
    ([name, one]) =>
      String(withEnvironment(one, process.env).value).startsWith("whsec_") ||
      (sender !== "stripe" && isOwn(name) && /SECRET$/.test(name)),
  );
  const rankOf = (name: string): number =>
    isOwn(name) ? -1 - Number(/HOOK|SIGNING/.test(name)) : Number(/STRIPE/.test(name));
  return ranked(secrets, ([name]) => rankOf(name))[0]?.[1];
}

/** `paths` are webhook paths from the code, most likely first. The right one refuses an unsigned event. */
export async function withStripeWebhook(given: Given, paths: readonly string[], traffic: Traffic): Promise<Given> {
  const dependencies = mapIn(given.place, ["dependencies"]);
  const [stripe, secret] = [mapIn(dependencies, ["stripe"]), webhookSecretOf(given, "stripe")];
  if (stripe["preset"] !== "stripe" || "webhook" in stripe || secret === undefined) return given;
  for (const path of paths.slice(0, WEBHOOK_ROUTES_MAX)) {
    const { status } = await probeRoute(traffic, path);
    if (status < 400 || [404, 405].includes(status)) continue;
    const webhook = { route: `POST ${path}`, secret };
    return { ...given, place: { ...given.place, dependencies: { ...dependencies, stripe: { ...stripe, webhook } } } };
  }
  return given;
}
