/** The endpoint names of Stripe's messages in the history. No operation of a target file can have these names. */
import type { EndpointFacts } from "../../../model/run/event.ts";
import { ACKNOWLEDGED } from "../../../model/target/delivery.ts";
import type { Target } from "../../../model/target/target.ts";
import { webhooksOf } from "../../../model/target/target-dependencies.ts";

export const ENDPOINTS = { webhook: "Stripe's webhook", request: "the return page" } as const;
const REDIRECTS = [301, 302, 303, 307, 308];

export function stripeEndpointsOf({ file, isRelated }: Target): Readonly<Record<string, EndpointFacts>> {
  if (!isRelated || webhooksOf(file).length === 0) return {};
  const facts = { invalidStatus: [], answer: null, slowMs: null, writes: [], isDownstream: false };
  return {
    [ENDPOINTS.webhook]: { ...facts, success: ACKNOWLEDGED },
    [ENDPOINTS.request]: { ...facts, success: [...ACKNOWLEDGED, ...REDIRECTS] },
  };
}
