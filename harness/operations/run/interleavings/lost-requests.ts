/**
 * A queue of operations whose first request was interrupted after it claimed its key. The queue is filled in advance,
 * so that the leases expire while other work runs.
 */
import { assumedLeaseMs } from "../../../model/run/retry-policy.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import type { InterleavingTools } from "./interleaving-tools.ts";
import { loseHolder } from "./lost-holder.ts";
import type { Request } from "./scheduled-request.ts";

const LEASE_MARGIN_MS = 100;
/** The minimum time needed to interrupt a request and run its interleaving, excluding the wait for its lease. */
const WORK_MS = 300;

export class LostRequests {
  /** Why lost requests cannot be created for this target, or null. */
  reason: string | null = null;
  readonly #tools: InterleavingTools;
  readonly #stock: { readonly operation: number; readonly readyAt: number }[] = [];
  /** False if no write contained the key. The service may store it in another form. */
  #isKeyVisible = true;

  constructor(tools: InterleavingTools) {
    this.#tools = tools;
  }

  get count(): number {
    return this.#stock.length;
  }

  /** The time until the lease of the oldest queued operation expires. */
  get readyInMs(): number {
    return Math.max(0, (this.#stock[0]?.readyAt ?? 0) - performance.now());
  }

  /** The minimum time from interrupting a request to the end of its interleaving, including the wait for its lease. */
  get leadMs(): number {
    return this.#leaseMs + WORK_MS;
  }

  /** Removes the oldest operation from the stock, and returns its number. */
  take(): number | null {
    return this.#stock.shift()?.operation ?? null;
  }

  async add(operation: number, built: BuiltAttempt, request: Request): Promise<void> {
    const { stage, recordFault, whileCutting } = this.#tools;
    const from = stage.now();
    const keyNames = this.#isKeyVisible ? request.keyNames : [];
    const loss = await whileCutting(() => loseHolder({ ...request, keyNames }, stage.signal));
    if (loss === "lost") {
      recordFault("lost-holder", built, from);
      this.#stock.push({ operation, readyAt: performance.now() + this.#leaseMs });
    } else if (loss === "finished") this.reason = "a lost request leaves no claim behind: it commits only once";
    else if (this.#isKeyVisible) this.#isKeyVisible = false;
    else this.reason = "no request was seen to commit a claim in an SQL database";
  }

  get #leaseMs(): number {
    return assumedLeaseMs(this.#tools.stage.target.contract) + LEASE_MARGIN_MS;
  }
}
