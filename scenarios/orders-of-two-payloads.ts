/** Two payloads under one key arrive at two replicas, and their statements are interleaved in every way. */

import { interleavingsOf } from "../harness/operations/plan/interleavings.ts";
import { keyOf } from "../harness/operations/plan/keys.ts";
import { OUTCOME } from "../harness/operations/plan/needs.ts";

export default interleavingsOf({
  id: "orders-of-two-payloads",
  title: "Interleavings of two payloads with one key",
  requirement:
    "In every interleaving of the database statements of two payloads with one key, at most one payload is accepted",
  exercises: ["no-replay-across-mismatch", "no-effect-without-acceptance"],
  share: () => 1,
  isSymmetric: false,
  needs: [OUTCOME],
  fits: ({ fields }) => fields.length > 0,
  pair: ({ name }, operation, { callers: [caller] }) => [
    { operation, endpoint: name, caller },
    { operation: `${operation}-other`, endpoint: name, caller, key: keyOf(operation), payload: { kind: "other" } },
  ],
});
