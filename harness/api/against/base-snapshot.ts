/** Uses the merge base's behaviour as the snapshot for routes whose saved entry is missing or does not fit the test. */
import { isDeepStrictEqual } from "node:util";
import { snapshotObstacles } from "../../journeys/judge/scorecard.ts";
import { observedSnapshot } from "../../model/run/observed-snapshot.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";
import type { DescribedTarget } from "../../model/target/target.ts";

type Snapshot = ReturnType<typeof observedSnapshot>;

/** Lists the tested routes whose entry in the snapshot is missing, or no longer fits the test. */
export function unsavedRoutes(groups: readonly RouteGroup[], { file }: DescribedTarget): readonly string[] {
  const lacking = groups.filter((group) => {
    const { journey, route, isUnsaved, isUnfinished } = group.facts;
    const { saved = {} }: Partial<JourneyFile> = file.journeys?.[journey] ?? {};
    return !isUnfinished && ((isUnsaved && !saved[plainRoute(route)]) || snapshotObstacles(group).length > 0);
  });
  return [...new Set(lacking.map(({ facts }) => facts.route))];
}

/**
 * Returns the target with the repeats and states of the base in its snapshots. Both lists have the same routes. Returns
 * undefined if the branch behaves as the base does, because that snapshot would then change no verdict.
 */
export function withBaseSnapshot(
  target: DescribedTarget,
  ofBranch: readonly RouteGroup[],
  ofBase: readonly RouteGroup[],
): DescribedTarget | undefined {
  const changed = Object.entries<JourneyFile>(target.file.journeys ?? {}).flatMap(([name, journey]) => {
    const snapshotOf = (all: readonly RouteGroup[]) =>
      observedSnapshot(all.filter(({ facts }) => facts.journey === name));
    const before = snapshotOf(ofBase);
    if (!differs(snapshotOf(ofBranch), before)) return [];
    const [saved, states] = [
      { ...journey.saved, ...before.saved },
      { ...journey.states, ...before.states },
    ];
    return [[name, { ...journey, saved, states }] as const];
  });
  const journeys = { ...target.file.journeys, ...Object.fromEntries(changed) };
  return changed.length === 0 ? undefined : { ...target, file: { ...target.file, journeys } };
}

/** Compares only the repeats and steps that both have. */
function differs(now: Snapshot, before: Snapshot): boolean {
  const old = entriesOf(before);
  return [...entriesOf(now)].some(([key, value]) => old.has(key) && !isDeepStrictEqual(old.get(key), value));
}

function entriesOf({ saved, states }: Snapshot): ReadonlyMap<string, unknown> {
  const steps = Object.entries(states).flatMap(([object, lines]) =>
    lines.flatMap(({ after, steps }) =>
      Object.entries(steps).map(([step, outcome]) => [JSON.stringify([object, after, step]), outcome] as const),
    ),
  );
  return new Map<string, unknown>([...Object.entries(saved), ...steps]);
}
