/**
 * Defect: a replay has only the content type of the first response's headers. A client that lost the first response
 * never learns the `Location` of what it created.
 *
 * In the wild: records with columns for status, content type, and body, but none for headers, because the author
 * thought of JSON bodies. Also layers that store the headers before the handler has set all of them.
 *
 * Why it looks right: status and body are the same byte for byte, and tests compare only those.
 */
import type { StoredAnswer } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

function withoutHeaders({ status, headers, body }: StoredAnswer): StoredAnswer {
  const type = headers["content-type"];
  return { status, headers: type === undefined ? {} : { "content-type": type }, body };
}

await serve({ replay: withoutHeaders });
