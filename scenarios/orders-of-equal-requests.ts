/** Two equal requests arrive at two replicas, and their statements are interleaved in every way. */
import { interleavingsOf } from "../harness/plan/interleavings.ts";

export default interleavingsOf({
  id: "orders-of-equal-requests",
  title: "Every interleaving of two equal requests",
  requirement: "However the statements of two equal requests are interleaved, the operation takes effect once",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  share: 0.85,
  isSymmetric: true,
  pair: ({ name }, operation, { callers: [caller] }) => {
    const request = { operation, endpoint: name, caller };
    return [request, request];
  },
});
