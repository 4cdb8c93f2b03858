/**
 * What a webhook sender may expect of a receiver: any 2xx acknowledges the message, and nothing else is promised. Harm
 * is still checked, so a message must take effect once.
 */

import { ACKNOWLEDGED } from "../target/delivery.ts";
import { profile } from "./profile.ts";

export const webhook = profile({
  id: "webhook",
  title: "A receiver of webhooks",
  source: "https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md",
  asOf: "2026-12-01",
  key: { placement: { body: "/id" }, format: "uuid" },
  fingerprint: "none",
  replay: { body: "current-state", statuses: [...ACKNOWLEDGED] },
});
