/** Two equal requests arrive at two replicas, and their statements are interleaved in every way. */
import { hasPayloads, interleavingsOf } from "../harness/operations/plan/interleavings.ts";

export default interleavingsOf({
  id: "orders-of-equal-requests",
  title: "Interleavings of two equal requests",
  requirement:
    "In every interleaving of the database statements of two identical requests, the operation takes effect once",
  exercises: ["at-most-one-effect", "replay-is-identical"],
  share: (context) => (context.callers.length > 1 || hasPayloads(context) ? 0.9 : 1),
  isSymmetric: true,
  pair: ({ name }, operation, { callers: [caller] }) => {
    const request = { operation, endpoint: name, caller };
    return [request, request];
  },
});
