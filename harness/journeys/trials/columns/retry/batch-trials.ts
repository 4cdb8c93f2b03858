/**
 * Repeats one item of a batch. `[a, a]` must end like `[a]`. After `[a, b]`, the batch `[b, c]` must end like `[c]`.
 * The service may also refuse such a batch, and do nothing.
 */

import { bodyTextOf } from "../../../../actions/request/exact-request.ts";
import { listsIn } from "../../../../core/item-lists.ts";
import { onceFor } from "../../../../core/once-for.ts";
import type { BatchTrial } from "../../../../model/run/batch.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { POLL_MS_MAX } from "../../../play/service/restorable-target.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import { type Batch, batchIn } from "../../experiments/batches/batch-experiment.ts";
import { batchProbe } from "../../experiments/batches/batch-probe.ts";
import { type Envelope, envelopesOf } from "../../experiments/batches/envelopes.ts";
import { hasOwnId } from "../../experiments/batches/other-items.ts";
import { type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { tryAll } from "../try-plans.ts";

/** Each list costs at least two plays. */
const LISTS_MAX = 3;

type Letters = readonly (keyof Batch["items"])[];

/** New ids are random, so a second search would give other items the same names. */
const searches = onceFor((_: RouteRun) => ({}) as { plans?: readonly TrialPlan[] });

export const tryBatches: Phase = async (route) => {
  if (!route.run.hasFailed("repeat")) await tryAll(route.run, await batchPlans(route));
};

/** Plans the trials of the first list whose items are operations, and registers their requests. */
export async function batchPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const search = searches(route.run);
  search.plans ??= await searchedPlans(route);
  return search.plans;
}

async function searchedPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, run } = route;
  const all = listsIn(bodyTextOf(request.request), request.request.headers["content-type"]);
  if (all.length === 0) return [];
  const withIds = all.filter(({ items: [first = ""] }) => hasOwnId(request, first));
  const obstacle = obstacleOf(route);
  let doubt = withIds.length > 0 ? obstacle : undefined;
  const hasJob =
    !run.plays.isEqual(run.plays.target.changes(request.responded, request.settled), []) ||
    (await run.plays.of([run.name])).points.some(({ at }) => at.isLate);
  for (const list of obstacle ? [] : [...new Set([...withIds, ...all])].slice(0, LISTS_MAX)) {
    let batch: Batch | string | undefined;
    for (const envelope of envelopesOf(request, list)) {
      batch = await batchIn(route, batchProbe(route, envelope, hasJob), list.items);
      if (typeof batch === "object") return plansOf(route, envelope, batch, hasJob);
    }
    if (typeof batch === "string") doubt ??= batch;
  }
  if (doubt !== undefined) run.noteGap("retry", "partial", `no single item of its list was repeated: ${doubt}`);
  return [];
}

function obstacleOf({ request, run }: JourneyRoute): string | undefined {
  if (isSealed(request)) return NO_SIGNER;
  return run.plays.losesMemory ? "the service keeps state in memory" : undefined;
}

function plansOf(
  route: JourneyRoute,
  envelope: Envelope,
  { items, work, countsPieces }: Batch,
  hasJob: boolean,
): readonly TrialPlan[] {
  route.run.plays.itemWork = work;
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
      // A job passes through the right state before it reaches the duplicate.
      ...(hasJob && { waitsMs: POLL_MS_MAX }),
    });
  return [
    items.c === undefined
      ? planOf("overlap", [["a"]], ["a", "b"], ["b"])
      : planOf("overlap", [["a", "b"]], ["b", "c"], ["c"]),
    ...(countsPieces ? [] : [planOf("twice", [], ["a", "a"], ["a"])]),
  ];
}
