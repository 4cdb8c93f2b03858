/** Assembles the trials of a route so far into the `RouteGroup` that the judge reads. */

import type { RouteFacts } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type CellGap, SITUATION_IDS } from "../../model/run/scorecard.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import { redacted } from "../../model/target/secrets.ts";
import { rulesOf } from "../../service/stores/changes/table-rules.ts";
import type { RouteSetting } from "./route-setting.ts";

type FixedFacts = Omit<
  RouteFacts,
  "onceBy" | "varying" | "varyingWith" | "gaps" | "situations" | "results" | "requests"
> &
  Partial<Pick<RouteFacts, "requests">>;
/** The facts that trials update. `groupOf` takes the remaining facts from the baselines. */
export type Facts = { -readonly [Key in keyof FixedFacts]: FixedFacts[Key] };

export interface RouteSoFar {
  readonly name: string;
  readonly setting: RouteSetting;
  readonly facts: Facts;
  /** The trials so far, without the baseline runs. */
  readonly trials: readonly RouteTrial[];
  readonly omitted: ReadonlySet<string>;
  readonly gaps: readonly CellGap[];
}

export function groupOf({ name, setting, facts, trials, omitted, gaps }: RouteSoFar): RouteGroup {
  const { requests, target, service, learnt, comparison, baselines } = setting;
  const { file } = service.target;
  const onceBy = [...requests.values()].flatMap((one) => (one.onceBy ? [[one.name, one.onceBy] as const] : []));
  const members = [...requests.values()].map(
    ({ name: member, route, otherField, isPage, hasOtherValues }) =>
      [member, { route, otherField, isPage, hasOtherValues }] as const,
  );
  return {
    name,
    kind: "journey",
    members: [...requests.keys()],
    facts: {
      ...facts,
      onceBy: Object.fromEntries(onceBy),
      requests: { ...facts.requests, ...Object.fromEntries(members) },
      missedTrials: [...new Set(gaps.flatMap(({ trial }) => trial ?? []))],
      gaps: [...gaps],
      situations: SITUATION_IDS,
      results: learnt.results.all,
      varying: comparison.varying,
      varyingWith: comparison.varyingWith,
      evidence: { ...facts.evidence, polled: polledPlacesOf(setting) },
    },
    measures: {},
    trials: [...baselines.trials, ...trials],
    rules: rulesOf(file),
    tables: [],
    dependencies: Object.keys(file.dependencies ?? {}),
    queries: [],
    ignoredFields: null,
    omitted: [...omitted, ...uncheckedRulesOf(setting)].map((one) => redacted(one, service.secrets)),
    obstacles: [],
    isQuiet: true,
    hasBackgroundWork: target.polls.size > 0,
    ...(file.work?.comesBackMs !== undefined && { hasWaited: true }),
  };
}

/**
 * Labels trials with their recording.
 * Each recording has other ids, so a trial must be compared only with baselines of the same one.
 * A clone counts as a recording, and lists the baselines that it has taken over. Only its last trial is surely its own.
 */
export function trialsApart({ trials }: RouteGroup): readonly RouteTrial[] {
  return trials.map((trial) => ({
    ...trial,
    story: `${trial.story ?? ""} in the recording of ${trials.at(-1)?.reference}`,
  }));
}

function uncheckedRulesOf({ breaches }: RouteSetting): readonly string[] {
  return [...breaches.unchecked].map(
    (rule) => `some trials did not check the rule ${rule}, because it returned rows before they began`,
  );
}

function polledPlacesOf({ baselines, target }: RouteSetting): readonly string[] {
  const places = new Set<string>();
  for (const { end } of baselines.trials) for (const { place } of end.changes) places.add(place);
  return [...places].filter((place) => target.polls.reads(baseNameOf(place)));
}
