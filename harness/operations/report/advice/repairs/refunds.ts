/** Repairs for the refund of a request that fails by design. */
import { counted } from "../../../../core/counted.ts";
import { type OutboundCall, siteOf } from "../../../../model/run/outbound.ts";
import { excerpt } from "../../../../model/target/operation.ts";
import { type RefundAccount, refundAccounts } from "../../../judge/ledger/call-refunds.ts";
import type { Incident } from "../incident.ts";
import type { Repair } from "../repair.ts";

export const refundUntilDone: Repair = {
  id: "refund-until-done",
  title: "record that a refund is owed, and try it until the provider confirms it",
  code: "set state = 'refunding';   commit;   await refund(…);   set state = 'failed'",
  text: "A refund can fail, and its process can die. Wait for its result, and store the failure as final only after it. Until then a retry, the job, or a reconciler must find the refund that is owed, and repeat it with the same provider key.",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const account = accountOf(incident, "never");
    if (account?.charges.length !== 1 || incident.faults.length === 0 || !account.undoing.undo) return null;
    const tries = `${siteOf(account.undoing.undo)} got ${counted(triesOf(account).length, "call")}, and none took effect.`;
    return { facts: [chargesFact(account), tries], attempts: incident.witnesses };
  },
};

export const refundOnce: Repair = {
  id: "refund-once",
  title: "send every refund of one charge with the same key",
  code: "await refund(charge, { idempotencyKey: `refund-${charge.id}` })",
  text: "A retry or a duplicate repeats the refund, and the provider takes it for another one. Derive its key from the charge. If the provider has no keys, let only one request make the refund, and ask the provider before you repeat it.",
  evidence(incident) {
    const account = accountOf(incident, "twice");
    if (account === undefined) return null;
    return { facts: [chargesFact(account), keysFact("refunds", account.undos)], attempts: incident.witnesses };
  },
};

function accountOf({ history, last }: Incident, state: RefundAccount["state"]): RefundAccount | undefined {
  return refundAccounts(history).find(
    (one) => one.state === state && one.operation.reference === last.attempt.reference,
  );
}

function triesOf({ calls, undoing: { undo } }: RefundAccount): readonly OutboundCall[] {
  return calls.filter((call) => undo !== undefined && siteOf(call) === siteOf(undo));
}

function chargesFact({ undoing, charges }: RefundAccount): string {
  return `${siteOf(undoing.charge)} took effect ${charges.length === 1 ? "once" : counted(charges.length, "time")}.`;
}

function keysFact(what: string, calls: readonly OutboundCall[]): string {
  return `The ${what} had these provider keys: ${excerpt(calls.map(({ key }) => key ?? "none").join(", "))}.`;
}
