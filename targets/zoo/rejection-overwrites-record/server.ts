/**
 * Defect: the refusal of another payload replaces the stored response. After one wrong request, the original client's
 * retries get a 422 for an operation that took effect.
 *
 * In the wild: layers that store "the response of this request" in a hook at the end. The refusals of the layer itself
 * pass through that hook, too.
 *
 * Why it looks right: the refusal is correct, and so is storing the response of a request with its key. But the refused
 * request had no right to that key.
 */
import type { Pool } from "pg";
import { PROBLEM_TYPE, type Problem, problemBody } from "../../reference/idempotency/problem.ts";
import type { KeyIdentity } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

const OVERWRITE = `
  update idempotency_keys
  set response_status = $3, response_headers = $4, response_body = $5
  where scope = $1 and key = $2 and state = 'completed'`;

async function storeRefusal(pool: Pool, { scope, key }: KeyIdentity, problem: Problem): Promise<void> {
  const headers = { "content-type": PROBLEM_TYPE };
  await pool.query(OVERWRITE, [scope, key, problem.statusCode, headers, problemBody(problem)]);
}

await serve({ refuse: storeRefusal });
