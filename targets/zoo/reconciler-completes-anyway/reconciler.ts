/**
 * Defect: the reconciler completes a key without checking that it still has it. If it stops for longer than its lease,
 * it records the charge a second time, after a client's retry has taken over.
 *
 * In the wild: the request handler got a fencing token, but the cleanup job did not, because "nobody else touches those
 * keys".
 *
 * Why it looks right: in most cases the reconciler asks the processor first, and recording the outcome checks the
 * token. The defect shows only for a key whose outcome was already recorded.
 */
import { reconcileRegularly } from "../../reference/reconcile-regularly.ts";
import { completeAnyway } from "../complete-without-condition/complete-anyway.ts";

await reconcileRegularly({ complete: completeAnyway });
