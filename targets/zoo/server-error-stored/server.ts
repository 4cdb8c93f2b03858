/**
 * Defect: every response is stored, even a 5xx from before any effect. After a short outage every retry gets that
 * error, and the client can never execute its operation with this key.
 *
 * In the wild: layers that store responses in a hook around the handler, without checking the status. Some vendors
 * store 5xx on purpose, because the operation may have been executed. Here it was not.
 *
 * Why it looks right: "every retry gets the same response" is the promise, and this keeps it literally.
 */
import type { Pool } from "pg";
import { PROBLEM_TYPE, type Problem, problemBody } from "../../reference/idempotency/problem.ts";
import type { Claim } from "../../reference/idempotency/record.ts";
import { release } from "../../reference/idempotency/release.ts";
import { serve } from "../../reference/serve.ts";

const STORE = `
  update idempotency_keys
  set state = 'completed', recovery_point = 'completed',
    response_status = $4, response_headers = $5, response_body = $6
  where scope = $1 and key = $2 and fencing_token = $3 and state = 'in_progress'`;

async function store(pool: Pool, claim: Claim, problem: Problem): Promise<void> {
  if (problem.statusCode < 500) return release(pool, claim);
  const { scope, key, fencingToken } = claim;
  const headers = { "content-type": PROBLEM_TYPE };
  await pool.query(STORE, [scope, key, fencingToken, problem.statusCode, headers, problemBody(problem)]);
}

await serve({ fail: store });
