/** Holds one commit of a replica, so that another message is handled before those writes are visible. */
import type { HoldPoint } from "../../../model/run/trial-plan.ts";
import { StatementWatch } from "../../../service/store-proxy/statement-watch.ts";
import type { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";

/** Which commit to hold. A write outside a transaction also counts as a commit. */
type Hold = Exclude<HoldPoint, "call"> & {
  /** Commits are counted, and can be held, only while this function returns true. */
  isDue(): boolean;
  /** Runs while the commit is held. */
  meanwhile(): Promise<void>;
};

/** Runs `work` and holds the chosen commit. Resolves to the number of matching commits seen. */
export async function holdingCommit(proxy: StoreProxy, hold: Hold, work: () => Promise<unknown>): Promise<number> {
  let [count, isHolding] = [0, false];
  const wait = async (): Promise<"go"> => {
    isHolding = true;
    await hold.meanwhile();
    isHolding = false;
    return "go";
  };
  const counts = (table: string): boolean =>
    table === "*" || (hold.tables?.some((place) => isSameTable(place, table)) ?? true);
  const stop = new StatementWatch([proxy], {
    ownerOf: () => null,
    likelyOwnerOf: () => null,
    decide({ step: { publishes, statement } }, position) {
      const isCommit = position === "before" && publishes.some(counts) && statement.kind !== "rollback";
      if (!isCommit || isHolding || !hold.isDue()) return null;
      count += 1;
      return count === hold.commit ? wait() : null;
    },
  }).begin();
  await work().finally(stop);
  return count;
}

function isSameTable(place: string, table: string): boolean {
  const [one, other] = [place, table].map((name) => name.replace(/.*[.:]/, "").toLowerCase());
  return one === other;
}
