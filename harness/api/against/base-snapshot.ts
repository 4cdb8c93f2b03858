/** Uses the merge base's behaviour as the snapshot for routes whose saved entry is missing, or may be outdated. */
import { isDeepStrictEqual } from "node:util";
import { openCellsOf, snapshotObstacles } from "../../journeys/judge/scorecard.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { observedSnapshot } from "../../model/run/observed-snapshot.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { groupsOf, type Judged, type Wanted } from "./base-work.ts";
import type { OldFindings } from "./old-findings.ts";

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
 * Lists the routes that the change may affect, and that are saved as `runs again`. A repair since then would be missing
 * in the snapshot, and the branch could undo it unnoticed.
 */
export function routesSavedAsUnsafe({ history }: Judgement, { file }: DescribedTarget): readonly string[] {
  const groups = routeGroupsIn(history.scenarios);
  const routes = (history.selections ?? []).flatMap(({ journey, selection: { firstPass, repeated = [] } }) => {
    const { saved = {}, routes: answers = {} }: Partial<JourneyFile> = file.journeys?.[journey] ?? {};
    const own = groups.filter(({ facts }) => facts.journey === journey && !facts.answer && !facts.isUnfinished);
    const unanswered = repeated.filter((route) => !Object.keys(answers).map(plainRoute).includes(plainRoute(route)));
    const affected = [...own.map(({ facts }) => facts.route), ...(firstPass?.length ? unanswered : [])];
    return affected.filter((route) => saved[plainRoute(route)]?.includes("runs-again"));
  });
  return [...new Set(routes)];
}

/** The groups whose behaviour may replace the snapshot. The saved states of a route that is only `repeated` stay. */
export function doubtedGroupsOf(
  judged: Judged,
  { unsaved, repeated }: Pick<Wanted, "unsaved" | "repeated">,
): readonly RouteGroup[] {
  return groupsOf(judged).flatMap((group) => {
    if (unsaved.includes(group.facts.route)) return group;
    return repeated.includes(group.facts.route) ? { ...group, facts: { ...group.facts, objects: [] } } : [];
  });
}

/**
 * Returns the target with the repeats and states of the base in its snapshots. A route without a group on the branch
 * behaves as it is saved. Returns undefined if that snapshot would change no verdict.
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
    const now = snapshotOf(ofBranch);
    if (!differs({ ...now, saved: { ...journey.saved, ...now.saved } }, before)) return [];
    const [saved, states] = [
      { ...journey.saved, ...before.saved },
      { ...journey.states, ...before.states },
    ];
    return [[name, { ...journey, saved, states }] as const];
  });
  const journeys = { ...target.file.journeys, ...Object.fromEntries(changed) };
  return changed.length === 0 ? undefined : { ...target, file: { ...target.file, journeys } };
}

/**
 * Also counts as old each obstacle whose only cause is a snapshot that is missing, or does not fit the test. Cells that
 * the saved states leave undecided are added only if `withStates` is set: the branch behaves as the base does.
 */
export function withoutMisfits(old: OldFindings, branch: Judged, withStates: boolean): OldFindings {
  const cells = groupsOf(branch).flatMap((group) =>
    openCellsOf(group).flatMap(({ situation, isOfSnapshot }) =>
      withStates && isOfSnapshot ? { route: group.facts.route, situation } : [],
    ),
  );
  const reasons = (branch.report.routes ?? []).flatMap(({ ofSnapshot = [] }) => ofSnapshot);
  return { ...old, cells: [...old.cells, ...cells], reasons: [...new Set([...old.reasons, ...reasons])] };
}

/** Compares only the repeats and steps that both have. A repeat that runs again on the base cannot get worse. */
function differs(now: Snapshot, before: Snapshot): boolean {
  const safe = Object.entries(before.saved).filter(([, all]) => all.some((one) => one !== "runs-again"));
  const old = entriesOf({ ...before, saved: Object.fromEntries(safe) });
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
