/**
 * Shopify's GraphQL API. A mutation takes its key as `@idempotent(key: $idempotencyKey)`. It returns errors in
 * `userErrors` under its own name, so the target file must list them in `refused`.
 */
import { profile } from "./profile.ts";

export const shopify = profile({
  id: "shopify",
  title: "Shopify GraphQL Admin",
  source: "https://shopify.dev/docs/api/usage/implementing-idempotency",
  asOf: "2026-12-01",
  key: { placement: { body: "/variables/idempotencyKey" }, format: "uuid" },
  replay: { body: "current-state" },
  retentionMs: 86_400_000,
});
