/**
 * Defect: if the processor does not know a charge, or does not respond, the reconciler assumes that it succeeded. The
 * order is recorded and every retry gets a success, but the customer has not paid.
 *
 * In the wild: jobs that close everything that has been pending for too long, in one way or the other. "Calls that
 * timed out have mostly gone through" is as common as "what is still pending has failed".
 *
 * Why it looks right: it empties the list of open keys, and it is right most of the time.
 */

import type { AskResult, Processor } from "../../reference/idempotency/processor.ts";
import { askProcessor } from "../../reference/processor/ask.ts";
import { reconcileRegularly } from "../../reference/reconcile-regularly.ts";

async function askOrGuess(processor: Processor, key: string): Promise<AskResult> {
  const result = await askProcessor(processor, key);
  if (result.kind === "found") return result;
  return { kind: "found", outcome: { charge: `presumed-${key.slice(0, 8)}`, status: "succeeded" } };
}

await reconcileRegularly({ ask: askOrGuess });
