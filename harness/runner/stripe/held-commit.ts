/** Holds one commit of a replica, so that another message finds its writes missing. */
import { StatementWatch } from "../../store-proxy/statement-watch.ts";
import type { StoreProxy } from "../../store-proxy/store-proxy.ts";

export interface Hold {
  /** Which commit, from 1. A write outside of a transaction has a commit too. */
  readonly number: number;
  /** Only these commits count. `tables` is what one publishes. */
  counts(tables: readonly string[]): boolean;
  /** The commit waits for it. */
  meanwhile(): Promise<void>;
}

/** Resolves to how many commits counted while `work` ran. */
export async function holdingCommit(proxy: StoreProxy, hold: Hold, work: () => Promise<unknown>): Promise<number> {
  let [count, isHolding] = [0, false];
  const wait = async (): Promise<"go"> => {
    isHolding = true;
    await hold.meanwhile();
    isHolding = false;
    return "go";
  };
  const stop = new StatementWatch([proxy], {
    ownerOf: () => null,
    likelyOwnerOf: () => null,
    decide({ step: { publishes, statement } }, position) {
      const isCommit = position === "before" && publishes.length > 0 && statement.kind !== "rollback";
      if (!isCommit || isHolding || !hold.counts(publishes)) return null;
      count += 1;
      return count === hold.number ? wait() : null;
    },
  }).begin();
  await work().finally(stop);
  return count;
}
