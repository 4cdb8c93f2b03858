/**
 * Defect: the rate limiter runs behind the key layer, which stores its 429 like any other response. The client waits as
 * long as `Retry-After` says, asks again, and gets the stored 429, every time.
 *
 * In the wild: limiters that belong to a handler or to the client of another service, while the key layer is a hook
 * around both. Layers that release a key only after a 5xx.
 *
 * Why it looks right: a 4xx is the client's mistake and would come again, so it may be stored. But a 429 would not come
 * again after the wait.
 */
import type { Pool } from "pg";
import { complete, type EffectInTransaction } from "../../reference/idempotency/complete.ts";
import { PROBLEM_TYPE, Problem, problemBody } from "../../reference/idempotency/problem.ts";
import type { Claim, StoredAnswer } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

const WINDOW_MS = 1_000;
/** For each process. */
const REQUESTS_MAX = 20;

const TOO_MANY: StoredAnswer = {
  status: 429,
  headers: { "content-type": PROBLEM_TYPE, "retry-after": "1" },
  body: problemBody(new Problem(429, "too-many-requests", "Too many requests; retry later")),
};

const window = { startedAt: 0, requests: 0 };

function isOverLimit(): boolean {
  const now = performance.now();
  if (now - window.startedAt >= WINDOW_MS) Object.assign(window, { startedAt: now, requests: 0 });
  window.requests += 1;
  return window.requests > REQUESTS_MAX;
}

function completeWithinLimit(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  return complete(pool, claim, isOverLimit() ? async () => TOO_MANY : effect);
}

await serve({ complete: completeWithinLimit });
