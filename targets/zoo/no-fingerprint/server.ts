/**
 * Defect: the record is found by its key alone, and the payload is not compared. Another payload with a used key gets
 * the first payload's response, as if it had been executed.
 *
 * In the wild: most small key middlewares, and some vendors by contract ("only the key matters"). Here the contract
 * promises that another payload is refused.
 *
 * Why it looks right: keys should be unique, so a second payload "cannot happen". It does happen: clients derive keys
 * from a cart or a user, and the amount changes between two clicks.
 */
import { decide } from "../../reference/idempotency/decide.ts";
import { serve } from "../../reference/serve.ts";

await serve({ decide: (record) => decide(record, record.requestHash) });
