/**
 * Tests requests that carry a list of operations (a batch), by sending one item twice.
 * The list `[a, a]` must have the effect of `[a]`. After `[a, b]`, the list `[b, c]` must have the effect of `[c]`.
 * The service may also refuse such a list, and do nothing.
 */

import { type ItemList, listsIn } from "../../../../core/item-lists.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { bodyTextOf } from "../../../../http/actions/request/exact-request.ts";
import type { BatchTrial } from "../../../../model/run/batch.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import { type Batch, batchIn } from "../../experiments/batches/batch-experiment.ts";
import { batchProbe } from "../../experiments/batches/batch-probe.ts";
import { type Envelope, envelopesOf } from "../../experiments/batches/envelopes.ts";
import { hasOwnId } from "../../experiments/batches/other-items.ts";
import { type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { IN_MEMORY } from "../../keys/second-request.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { tryAll } from "../try-plans.ts";

/** The most lists in one payload that are tested for repeated items. Each list costs at least two runs. */
const LISTS_MAX = 24;

type Letters = readonly (keyof Batch["items"])[];

interface ListPlans {
  readonly work: Batch["work"];
  readonly plans: readonly TrialPlan[];
}

/**
 * Caches the lists that were found in each route's payload.
 * A second search would build requests with the same names but with new random ids.
 */
const searches = onceFor((_: RouteRun) => ({}) as { lists?: readonly ListPlans[] });

export const tryBatches: Phase = async (route) => {
  if (route.run.ignoresRepeats) return;
  for (const { work, plans } of await batchLists(route)) {
    route.learnt.itemWork = work;
    await tryAll(route.run, plans);
  }
};

/** Builds and registers the requests of a saved trial that sends a list item twice, so that the trial can run again. */
export async function prepareBatch(route: JourneyRoute, { words }: TrialPlan): Promise<void> {
  const lists = await batchLists(route);
  route.learnt.itemWork = (lists.find(({ plans }) => plans.some((one) => one.words === words)) ?? lists[0])?.work;
}

/** Plans the trials for each list in the payload whose items are separate operations. */
async function batchLists(route: JourneyRoute): Promise<readonly ListPlans[]> {
  const search = searches(route.run);
  search.lists ??= await searchedLists(route);
  return search.lists;
}

async function searchedLists(route: JourneyRoute): Promise<readonly ListPlans[]> {
  const { request, run, comparison, target, baselines } = route;
  const all = listsIn(bodyTextOf(request.request), request.request.headers["content-type"]);
  if (all.length === 0) return [];
  const withIds = all.filter(({ items: [first = ""] }) => hasOwnId(request, first));
  const obstacle = obstacleOf(route);
  const hasJob =
    !comparison.isEqual(target.state.changes(request.responded, request.settled), []) ||
    (await baselines.of([run.name])).points.some(({ at }) => at.isLate);
  const idOf = (list: ItemList): string => `a repeated item of list ${all.indexOf(list) + 1}`;
  const bound = { situation: "retry", most: LISTS_MAX, what: "lists of a payload", idOf } as const;
  const found: ListPlans[] = [];
  for (const list of run.candidates.cut(obstacle ? withIds : [...new Set([...withIds, ...all])], bound)) {
    const result = obstacle ?? (await searchedList(route, list, hasJob));
    if (typeof result === "object") found.push(result);
    else if (result) noteUnplayed(route, "retry", idOf(list), `no single item of its list was repeated: ${result}`);
  }
  return found;
}

/**
 * Tests whether the items of a list are separate operations, and plans their trials if so.
 * Returns undefined if they are not, and a text with the reason if the experiment cannot decide.
 */
async function searchedList(route: JourneyRoute, list: ItemList, hasJob: boolean) {
  let doubt: string | undefined;
  for (const envelope of envelopesOf(route.request, list)) {
    const batch = await batchIn(route, batchProbe(route, envelope, hasJob), list.items);
    if (typeof batch === "object") return { work: batch.work, plans: plansOf(route, envelope, batch, hasJob) };
    doubt = batch;
  }
  return doubt;
}

function obstacleOf({ request, plays }: JourneyRoute): string | undefined {
  if (isSealed(request)) return NO_SIGNER;
  return plays.losesMemory ? IN_MEMORY : undefined;
}

function plansOf(
  route: JourneyRoute,
  envelope: Envelope,
  { items, countsPieces }: Batch,
  hasJob: boolean,
): readonly TrialPlan[] {
  const nameOf = (letters: Letters, position: number): string =>
    join(
      route,
      envelope(
        letters.flatMap((letter) => items[letter] ?? []),
        position,
        `with the items [${letters.join(", ")}]`,
      ),
    );
  const planOf = (batch: BatchTrial, before: readonly Letters[], sent: Letters, fresh: Letters): TrialPlan =>
    sequenceTrial("repeat", [...before, sent].map(nameOf), {
      batch,
      expects: [[...before, fresh].map(nameOf), before.map(nameOf)],
      // Wait for the background job. Until the job reaches the duplicate item, the stored data looks correct.
      ...(hasJob && { waitsMs: POLL_MS_MAX }),
    });
  return [
    items.c === undefined
      ? planOf("overlap", [["a"]], ["a", "b"], ["b"])
      : planOf("overlap", [["a", "b"]], ["b", "c"], ["c"]),
    ...(countsPieces ? [] : [planOf("twice", [], ["a", "a"], ["a"])]),
  ];
}
