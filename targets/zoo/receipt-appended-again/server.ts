/**
 * Defect: each order has a receipt in a file. A replay writes it too, in case a crash came before it. But the file is opened
 * for appending, so it grows with every retry.
 *
 * In the wild: uploads in chunks, exports, and spool files for another system.
 *
 * Why it looks right: there is one order and one file, and every retry gets the same response.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { claimKey } from "../../reference/idempotency/claim.ts";
import { complete } from "../../reference/idempotency/complete.ts";
import type { StoredAnswer } from "../../reference/idempotency/record.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { serve } from "../../reference/serve.ts";

const CREATED = 201;
/** With the flag `w`, the service is correct. */
const { RECEIPTS = "receipts", RECEIPT_FLAG = "a" } = process.env;

async function writeReceipt({ status, body }: StoredAnswer): Promise<void> {
  if (status !== CREATED) return;
  const { id, reference } = JSON.parse(body) as Readonly<Record<"id" | "reference", string>>;
  await writeFile(join(RECEIPTS, `${id}.txt`), `Receipt\nReference: ${reference}\n`, { flag: RECEIPT_FLAG });
}

const claimOrWrite: Steps["claim"] = async (pool, identity, requestHash, durations) => {
  const result = await claimKey(pool, identity, requestHash, durations);
  const isReplay = !result.won && result.record.requestHash === requestHash;
  if (isReplay && result.record.answer !== null) await writeReceipt(result.record.answer);
  return result;
};

const completeAndWrite: Steps["complete"] = async (pool, claim, effect) => {
  const answer = await complete(pool, claim, effect);
  await writeReceipt(answer);
  return answer;
};

await mkdir(RECEIPTS, { recursive: true });
await serve({ claim: claimOrWrite, complete: completeAndWrite });
