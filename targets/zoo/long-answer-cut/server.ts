/**
 * Defect: only the first 500 characters of a response are kept. The first attempt gets the whole response, and each
 * retry a part of it, which is not even valid JSON.
 *
 * In the wild: a column such as `varchar(500)` in a database that cuts without an error, a logger's "shortened body" that
 * is also used for replays, and caches with a limit for each entry.
 *
 * Why it looks right: the responses of tests are short. So are most real ones, until an order has many lines.
 */
import type { StoredAnswer } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

const CHARACTERS_KEPT = 500;

function withCutBody(answer: StoredAnswer): StoredAnswer {
  return { ...answer, body: answer.body.slice(0, CHARACTERS_KEPT) };
}

await serve({ replay: withCutBody });
