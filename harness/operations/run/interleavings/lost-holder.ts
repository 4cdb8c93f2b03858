/**
 * Simulates a process that dies after it has claimed an idempotency key. Once the claim is committed, each connection
 * of the request is cut at its next statement, so the request cannot release the key.
 */
import { type HeldSession, mentions, rowsIn, type Step } from "../../../service/store-proxy/held-session.ts";
import type { Request } from "./scheduled-request.ts";

/** How long to keep cutting connections. A service may retry on new connections, but not forever. */
const GIVE_UP_MS = 3_000;
const LOOK_EVERY_MS = 5;

/**
 * The result of `loseHolder`:
 * - `lost`: a connection was cut after the key was claimed.
 * - `finished`: the request sent no statement after it committed the claim.
 * - `unseen`: no commit of a claim was recognised.
 */
export type Loss = "lost" | "finished" | "unseen";

/**
 * The claim is the first write that changes a row and contains the key. If `keyNames` is empty, the key is not
 * required.
 */
export async function loseHolder({ proxy, keyNames, send }: Request, signal: AbortSignal): Promise<Loss> {
  proxy.close(keyNames);
  let hasResponse = false;
  let loss: Loss = "unseen";
  const responded = send().finally(() => {
    hasResponse = true;
  });
  // An error of the request is thrown below, after the store proxy has been reopened.
  responded.catch(() => undefined);
  const claiming = new Set<HeldSession>();
  const follow = async (step: Step): Promise<void> => {
    const { session, statement } = step;
    const { result, hasFailed } = await session.release();
    if (!hasFailed && rowsIn(result) !== 0 && mayClaim(step, keyNames)) claiming.add(session);
    if (!hasFailed && statement.kind === "commit" && claiming.has(session) && loss === "unseen") loss = "finished";
    if (!session.isInTransaction) claiming.delete(session);
    session.deliver();
  };
  const giveUpAt = performance.now() + GIVE_UP_MS;
  while (!hasResponse && !signal.aborted && performance.now() < giveUpAt) {
    const [step] = proxy.held;
    if (step === undefined) await proxy.change(LOOK_EVERY_MS);
    // Do not await the step, because it may be blocked by a held statement on another connection.
    else if (loss === "unseen") void follow(step);
    else {
      step.session.cut();
      loss = "lost";
    }
  }
  proxy.reopen();
  await responded;
  return loss;
}

/** A call of a user-defined SQL function may write a claim. Built-in functions such as `pg_advisory_lock` do not. */
function mayClaim({ statement: { writes, touchesAll, text }, identity }: Step, keyNames: readonly string[]): boolean {
  const mayWrite = writes.length > 0 || (touchesAll && !/\bpg_\w+\(/.test(text));
  return mayWrite && (keyNames.length === 0 || mentions(identity, keyNames));
}
