/** The repair for a Stripe webhook that arrives before the request that caused it has finished. */
import { relatedEntriesOf } from "../../../judge/ledger/related-entries.ts";
import type { Repair } from "../repair.ts";

export const expectEarlyEvents: Repair = {
  id: "expect-early-events",
  title: "let the request and the webhook do the work once, whichever comes first",
  code: "insert into refunds (stripe_id, status) values ($1, $2)\non conflict (stripe_id) do nothing -- in the webhook: do update set status = $2",
  text: "Stripe can send an event before its API call returns, or before you commit. If both paths insert a row, make Stripe's id unique. If both finish one row, change its state with a conditional update, and go on only if that changed it. Refuse an event for an unknown object, so that it comes again.",
  evidence({ history, last, witnesses }) {
    const entries = relatedEntriesOf(history);
    const entry = entries.find(({ trial }) => trial.reference === last.attempt.reference);
    const hasOtherHarm = entries.some(
      ({ group, trial, harms }) => group === entry?.group && trial.kind === "clean" && harms.length > 0,
    );
    if (entry?.trial.kind !== "early" || hasOtherHarm) return null;
    return { facts: ["After the response, the same events left the right state."], attempts: witnesses };
  },
};
