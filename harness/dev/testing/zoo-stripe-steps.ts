/** In a journey, Stripe's mock sends no webhooks. So a test of the example `checkout` sends them itself. */
import { randomUUID } from "node:crypto";
import type { SavedStep } from "../../model/target/journeys.ts";

const CREATED_SECONDS = 1_800_000_000;
const metadata = { order: "${order}" };

/** The test of each operation that a webhook follows, by the operation's name. */
export function stripeSteps(operation: string): readonly SavedStep[] | undefined {
  if (operation === "refund") return refundSteps();
  return operation === "subscribe" ? membershipSteps() : undefined;
}

function refundSteps(): readonly SavedStep[] {
  const session = {
    payment_status: "paid",
    client_reference_id: "${order}",
    payment_intent: "pi_3Nq8Zk2eZvKYlo2C0abc1234",
  };
  return [
    creation("/orders", 5000, "order"),
    event("checkout.session.completed", 0, session),
    creation("/orders/${order}/refunds", 500, "refund"),
    event("refund.created", 5, { id: "${refund}", amount: 500, metadata }),
  ];
}

function membershipSteps(): readonly SavedStep[] {
  const id = "sub_3Nq8Zk2eZvKYlo2C";
  return [
    creation("/memberships", 900, "order"),
    event("customer.subscription.created", 0, { id, status: "incomplete", metadata }),
    event("customer.subscription.updated", 5, { id, status: "active", metadata }),
  ];
}

/** Later steps use the response's field `result` under that name. */
function creation(path: string, amount: number, result: string): SavedStep {
  const headers = { "idempotency-key": randomUUID() };
  return {
    request: { method: "POST", path, headers, body: { amount, reference: "first" } },
    take: { [result]: { value: `/${result}` } },
  };
}

function event(
  type: string,
  laterSeconds: number,
  object: Record<string, string | number | typeof metadata>,
): SavedStep {
  const body = { id: `evt_${randomUUID()}`, type, created: CREATED_SECONDS + laterSeconds, data: { object } };
  return {
    request: { method: "POST", path: "/webhooks/stripe", headers: {}, body },
    sign: { scheme: "stripe", secret: "whsec_example" },
  };
}
