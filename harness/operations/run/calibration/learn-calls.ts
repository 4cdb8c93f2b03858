/** Sends each operation alone, and learns which dependencies it calls. Faults can then be placed at these calls. */
import { warn } from "../../../core/warning.ts";
import {
  CALL_PHASES,
  type CallPoint,
  type CallSite,
  type MainCall,
  mayBeRequired,
  movesMoney,
  siteOf,
} from "../../../model/run/outbound.ts";
import type { CallPlan, Lesson } from "../../../service/mocks/call-plans.ts";
import { covers } from "../../../service/mocks/declared-routes.ts";
import type { Dependencies } from "../../../service/mocks/dependencies.ts";
import type { Stage } from "../stage.ts";
import { footprintOf, laterSites, pointsOf } from "./call-footprint.ts";
import { Sampler } from "./call-sampler.ts";
import { hasLateCalls, learnLateCalls } from "./learn-late-calls.ts";

export interface CallLesson extends Lesson {
  /** The calls of all operations. */
  readonly sites: readonly (CallSite | CallPoint)[];
  /** The call plan of each endpoint. */
  readonly plans: ReadonlyMap<string, CallPlan>;
}

/** Returns null if the target has no dependencies. */
export async function learnCalls(stage: Stage, scenario = "calls"): Promise<CallLesson | null> {
  const { dependencies } = stage.running;
  if (dependencies === undefined) return null;
  const sampler = new Sampler(stage, dependencies, scenario);
  const first = await sampler.sendSamples();
  // Record which calls follow the response. This is needed to match the next calls to their samples.
  for (const references of Object.values(first)) dependencies.plans.noteSites(footprintOf(dependencies, references));
  const late = hasLateCalls(dependencies) ? await learnLateCalls(stage, dependencies, first, scenario) : null;
  const sitesOf = (endpoint: string): readonly CallSite[] => {
    const { samples = [], due } = late?.get(endpoint) ?? {};
    return footprintOf(dependencies, [...(first[endpoint] ?? []), ...samples]).map((site) => {
      const count = due?.get(siteOf(site));
      return marked(stage, count === undefined || site.isAwaited ? site : { ...site, due: count });
    });
  };
  const all: (CallSite | CallPoint)[] = [];
  const plans = new Map<string, CallPlan>();
  for (const [endpoint, references] of Object.entries(first)) {
    const sites = sitesOf(endpoint);
    dependencies.plans.noteSites(sites);
    const settled = late?.get(endpoint)?.samples ?? [];
    const points = pointsOf(dependencies, settled.length > 0 ? settled : references, sites);
    dependencies.plans.noteSites(points);
    all.push(...sites, ...points);
    const plan = planOf(stage, dependencies, endpoint, sites);
    plans.set(endpoint, { ...plan, points, ...(await sampler.secondOperation(endpoint, sites)) });
  }
  const footprints = () =>
    Object.fromEntries(
      Object.keys(first).map((endpoint) => [endpoint, withAnswered(stage, dependencies, endpoint, sitesOf(endpoint))]),
    );
  if (scenario === "calls") warnOfUncalled(stage, Object.values(footprints()).flat());
  return { sites: all, plans, late: dependencies.plans.late, endedAt: performance.now(), footprints };
}

/**
 * Learns the calls again if a job made its first call after the samples, which can take seconds. Otherwise returns
 * null.
 */
export async function learnCallsAgain(stage: Stage): Promise<CallLesson | null> {
  const { dependencies } = stage.running;
  return dependencies?.plans.late === null && hasLateCalls(dependencies) ? learnCalls(stage, "calls-again") : null;
}

/** Marks a dependency route with the target file's `required`, `optional`, and `varyingAmounts` settings. */
function marked({ target }: Stage, { total, ...site }: CallSite): CallSite {
  const { required = [], optional = [], varyingAmounts = [] } = target.file.dependencies?.[site.dependency] ?? {};
  const isAmong = (routes: readonly string[]): boolean => routes.some((route) => covers(route, site.route));
  if (isAmong(optional)) return { ...site, isRequired: false };
  const amounts = isAmong(varyingAmounts) ? ({ hasVaryingAmounts: true } as const) : total && { total };
  return { ...site, ...amounts, ...(isAmong(required) && { isRequired: true }) };
}

/** Adds the routes that the target file marks as `required` or `optional` and that only later operations called. */
function withAnswered(stage: Stage, dependencies: Dependencies, endpoint: string, sites: readonly CallSite[]) {
  const files = Object.values(stage.target.file.dependencies ?? {});
  if (!files.some(({ required, optional }) => required || optional)) return sites;
  const others = laterSites(dependencies, endpoint).filter(
    (one) => !sites.some((site) => siteOf(site) === siteOf(one)),
  );
  return [...sites, ...others.map((site) => marked(stage, site)).filter(({ isRequired }) => isRequired !== undefined)];
}

/** Warns about a `required` route that was never called. Otherwise a misspelled route would appear to be checked. */
function warnOfUncalled({ target }: Stage, sites: readonly CallSite[]): void {
  for (const [name, { required = [] }] of Object.entries(target.file.dependencies ?? {})) {
    const called = sites.filter(({ dependency, count }) => dependency === name && count > 0).map(({ route }) => route);
    for (const route of required.filter((one) => !called.some((seen) => covers(one, seen))))
      warn(
        `dependencies.${name}.required has ${route}, but no fault-free operation wrote there, so it is checked only if a later one does. They called: ${[...new Set(called)].join(", ") || "nothing"}`,
      );
  }
}

function planOf(
  { target, running }: Stage,
  { facts }: Dependencies,
  endpoint: string,
  all: readonly CallSite[],
): CallPlan {
  const { downstream, failpoints } = target.file.operations[endpoint] ?? {};
  const sites = all.filter(({ count, isAwaited, isNamed }) => count > 0 && (isAwaited || isNamed));
  if (downstream && running.processor !== null) return { sites, phases: [] };
  const keyed = sites.filter(({ dependency }) => facts[dependency]?.honoursKeys);
  const usual = keyed.find((one) => movesMoney(one) && one.isRequired !== false) ?? keyed[0] ?? sites[0];
  if (usual === undefined) return { sites, phases: [] };
  const phases = Object.values(CALL_PHASES).filter((phase) => usual.isAwaited && !failpoints?.phases.includes(phase));
  const { dependency, route, count } = usual;
  const main: MainCall = { dependency, route, isRequired: movesMoney(usual) && mayBeRequired(usual) };
  return { sites, usual: siteOf(usual), phases, ...(keyed.includes(usual) && count === 1 && { main }) };
}
