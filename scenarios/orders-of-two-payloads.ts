/** Two payloads under one key arrive at two replicas, and their statements reach the store in every order. */
import { keyOf } from "../harness/plan/keys.ts";
import { OUTCOME } from "../harness/plan/needs.ts";
import { ordersOf } from "../harness/plan/orders.ts";

export default ordersOf({
  id: "orders-of-two-payloads",
  title: "Every order of statements of two payloads under one key",
  requirement: "In whatever order the statements of two payloads reach the store, at most one of them is accepted",
  exercises: ["no-replay-across-mismatch", "no-effect-without-acceptance"],
  share: 1,
  isSymmetric: false,
  needs: [OUTCOME],
  fits: ({ fields }) => fields.length > 0,
  pair: ({ name }, operation, { callers: [caller] }) => [
    { operation, endpoint: name, caller },
    { operation: `${operation}-other`, endpoint: name, caller, key: keyOf(operation), payload: { kind: "other" } },
  ],
});
