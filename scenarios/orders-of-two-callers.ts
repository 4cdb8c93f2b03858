/** Two callers use one key at the same time, and their statements reach the store in every order. */
import { keyOf } from "../harness/plan/keys.ts";
import { TWO_CALLERS } from "../harness/plan/needs.ts";
import { ordersOf } from "../harness/plan/orders.ts";

export default ordersOf({
  id: "orders-of-two-callers",
  title: "Every order of statements of two callers with one key",
  requirement:
    "In whatever order the statements of two callers reach the store, each caller gets an effect and an answer of its own",
  exercises: ["scopes-are-isolated", "acknowledged-effect-exists"],
  share: 0.5,
  isSymmetric: false,
  needs: [TWO_CALLERS],
  pair: ({ name }, operation, { callers: [alice, bob = alice] }) => [
    { operation, endpoint: name, caller: alice },
    { operation: `${operation}-other`, endpoint: name, caller: bob, key: keyOf(operation) },
  ],
});
