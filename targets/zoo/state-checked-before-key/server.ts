/**
 * Defect: the service checks that the payment is open before it looks up the key. The retry of a capture that succeeded
 * is refused, so a client that lost the response believes that its capture failed.
 *
 * In the wild: guards for funds, stock, and quota that run before the key middleware.
 *
 * Why it looks right: it refuses bad requests early, and no test uses up the last of anything.
 */
import { Problem } from "../../reference/idempotency/problem.ts";
import { serve } from "../../reference/serve.ts";

await serve({
  async admit(pool, { params }) {
    const { id } = params as { id?: string };
    if (id === undefined) return;
    const { rowCount } = await pool.query("select from payments where id = $1 and is_captured", [id]);
    if (rowCount) throw new Problem(400, "not-capturable", "The payment is already captured");
  },
});
