/**
 * GraphQL. The mutation takes its key as `@idempotent(key: $idempotencyKey)`. Errors are in its `userErrors`, under the
 * name of the mutation: a target file names them in `refused`.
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
