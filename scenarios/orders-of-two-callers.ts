/** Two callers use one key at the same time, and their statements are interleaved in every way. */

import { hasPayloads, interleavingsOf } from "../harness/operations/plan/interleavings.ts";
import { keyOf } from "../harness/operations/plan/keys.ts";
import { TWO_CALLERS } from "../harness/operations/plan/needs.ts";

export default interleavingsOf({
  id: "orders-of-two-callers",
  title: "Interleavings of two callers with one key",
  requirement:
    "In every interleaving of the database statements of two callers with one key, each " +
    "caller gets its own effect and response",
  exercises: ["scopes-are-isolated", "acknowledged-effect-exists"],
  share: (context) => (hasPayloads(context) ? 0.5 : 1),
  isSymmetric: false,
  needs: [TWO_CALLERS],
  pair: ({ name }, operation, { callers: [alice, bob = alice] }) => [
    { operation, endpoint: name, caller: alice },
    { operation: `${operation}-other`, endpoint: name, caller: bob, key: keyOf(operation) },
  ],
});
