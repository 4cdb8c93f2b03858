/**
 * A contract without promises. Only harm, such as a duplicate effect, is checked, as for every service. `init` starts
 * from this profile and adds the behaviour that it observes.
 */
import { profile } from "./profile.ts";

export const neutral = profile({
  id: "neutral",
  title: "No harm, and no other promise",
  source: "docs/reference/contracts.md",
  asOf: "2026-12-25",
  key: { placement: { header: "Idempotency-Key" }, format: "uuid" },
  // Many services respond with 201 to the first request, and with 200 to a retry.
  replay: { body: "current-state", statuses: [200] },
});
