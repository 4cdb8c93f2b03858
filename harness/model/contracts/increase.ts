/**
 * A key creates at most one object. A retry with the same arguments gets that object. Different arguments get a 409
 * that names it.
 */
import { profile } from "./profile.ts";

export const increase = profile({
  id: "increase",
  title: "Increase",
  source: "https://increase.com/documentation/idempotency-keys",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, maxLength: 200, missing: "executes", format: "visible-ascii" },
  replay: { body: "current-state", statuses: [200], marker: { header: "idempotent-replayed", value: "true" } },
  mismatch: [{ status: 409, pointer: "/type", value: "idempotency_key_already_used_error" }],
  internalHeaders: ["idempotent-replayed"],
});
