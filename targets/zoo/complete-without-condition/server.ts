/**
 * Defect: the completion does not check whether this holder still has the key. A holder that lost its lease commits its
 * effect in addition to that of the new holder, and overwrites the new holder's response.
 *
 * In the wild: `update … set status = 'done' where key = ?`, nearly everywhere. The lease and the takeover were added
 * later, and this statement was not changed.
 *
 * Why it looks right: the effect and the record commit together, and every holder has claimed its key. The defect shows
 * only if a holder stops for longer than its lease.
 */
import { serve } from "../../reference/serve.ts";
import { completeAnyway } from "./complete-anyway.ts";

await serve({ complete: completeAnyway });
