/**
 * Finds an order in which the planned requests work on a fresh database. A document does not say that a wallet needs
 * a deposit, or that only a paid order can be refunded, so a refused request is tried again after the others.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { StepSender } from "../../journeys/recordings/player/step-sender.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import { Chain, type Ids, type Miss, type Sent } from "./chain.ts";
import { exactRequest, isAccount, type Plan, type Planned, STAGES } from "./plan.ts";

export interface Ordered {
  readonly steps: readonly SavedStep[];
  /** The requests that have not worked in any order. */
  readonly misses: ReadonlyMap<Planned, Miss>;
}

/** How long a job may take that a refused request waits for. */
const JOB_MS = 1_000;
/** How many objects may be created for each other, such as an order for a payment for a refund. */
const DEPTH_MAX = 3;
/** Another object cannot help after these statuses. */
const FINAL = [0, 401, 405, 415, 429];

export async function inWorkingOrder(plan: Plan, sender: StepSender, signal: AbortSignal): Promise<Ordered> {
  const chain = new Chain(plan.requests, sender);
  const open = new Map<Planned, Miss>();
  const tryOpen = async (ids: Ids): Promise<void> => {
    const before = open.size;
    for (const [request, earlier] of open) {
      const result = await chain.add(request, ids);
      if (!("why" in result)) open.delete(request);
      // The refusal of a guess says less than that of real ids, or than the name of a maker that has failed.
      else if (ids === "made" && (result.reply || !earlier.reply)) open.set(request, result);
    }
    if (open.size === before) return;
    if (ids !== "made") await tryOpen("made");
    await tryOpen(ids);
  };
  const tryNewObjects = async (requests: readonly Planned[]): Promise<void> => {
    for (const [request, miss] of open)
      if (requests.includes(request) && (await withNewObject(chain, request, miss, 1))) open.delete(request);
    await tryOpen("made");
  };
  let hasRead = false;
  for (const stage of STAGES) {
    const added = plan.requests.filter((request) => request.stage === stage);
    if (added.length === 0) continue;
    for (const request of added) open.set(request, { why: "", named: [] });
    await tryOpen("made");
    // What fails before the creations may need one of them, so it waits for them.
    const isEarly = STAGES.indexOf(stage) < STAGES.indexOf("creation");
    if (open.size === 0 || (isEarly && plan.requests.some((request) => request.stage === "creation"))) continue;
    if (chain.sent.some(({ reply }) => reply.status === 202)) await sleep(JOB_MS, undefined, { signal });
    for (const read of hasRead ? [] : plan.reads) await chain.add(exactRequest([read]), "made");
    hasRead = true;
    await tryOpen("made");
    await tryNewObjects(added);
    const before = open.size;
    await tryOpen("guessed");
    await tryOpen("examples");
    if (open.size < before) await tryNewObjects(added);
  }
  return { steps: chain.steps(), misses: open };
}

/**
 * Creates another object for a request whose object is used up, or that needs two. It then repeats what was done to the
 * old object, until the request works. If it never does, these requests stay out of the journey.
 */
async function withNewObject(chain: Chain, request: Planned, miss: Miss, depth: number): Promise<Sent | null> {
  if (depth > DEPTH_MAX || FINAL.includes(miss.reply?.status ?? -1)) return null;
  for (const old of miss.named.filter(({ planned }) => planned.stage !== "login").toReversed()) {
    const length = chain.sent.length;
    const actions = chain.sent.filter(
      ({ links, planned }) => !isAccount(old.planned) && planned !== request && links.some(({ step }) => step === old),
    );
    const made = await chain.add(old.planned, chain.idsOf(old.planned));
    const fresh = "why" in made ? await withNewObject(chain, old.planned, made, depth + 1) : made;
    for (const action of fresh === null ? [] : [null, ...actions]) {
      if (action !== null) await chain.add(action.planned, chain.idsOf(action.planned), chain.sent.slice(length));
      const result = await chain.add(request, "made", miss.reply ? chain.sent.slice(length) : []);
      if (!("why" in result)) return result;
    }
    chain.sent.length = length;
  }
  return null;
}
