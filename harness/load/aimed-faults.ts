/**
 * Aimed faults wait for a specific write or call of an operation. Sample requests before the load reveal these targets,
 * so even a short load hits each handler and job without relying on chance.
 */

import { type CallPosition, type CallSite, siteOf } from "../model/run/outbound.ts";
import type { Stage } from "../operations/run/stage.ts";
import type { CallCut } from "../service/mocks/call-cuts.ts";
import type { WatchSettings } from "./watching/watch-settings.ts";
import { type SampledWrite, writeKindsOf, writeText } from "./write-kinds.ts";

export type AimedCall = Pick<CallCut, "site" | "nth">;

/** One aimed fault in the schedule. */
export type Aim =
  | { readonly id: "write-refused"; readonly writes: readonly SampledWrite[] }
  /** Each write of a job is a separate entry, because a job may give up after a few failures. */
  | { readonly id: "job-write-refused"; readonly writes: readonly [SampledWrite] }
  | { readonly id: "job-call-failed" | "call-reply-lost"; readonly calls: readonly AimedCall[] }
  | { readonly id: "kill-worker"; readonly site: string; readonly position: CallPosition }
  /** For jobs that make no call at which the worker could be killed. */
  | { readonly id: "kill-worker"; readonly worker: string };

/**
 * The aimed faults, most informative first. Failed calls come first, because any other fault would excuse repeated
 * calls by the jobs around it.
 */
export function aimsOf({ running, target }: Stage, watch: WatchSettings | null): readonly Aim[] {
  const { calibration } = watch?.tables ?? {};
  const canRefuse = running.controls.database !== undefined && typeof calibration === "object" && calibration !== null;
  const writes = canRefuse ? writeKindsOf(calibration.samples) : [];
  const ofRequests = writes.filter(({ isOfJob }) => !isOfJob);
  const late = Object.values(watch?.calls?.footprints ?? {}).flatMap((all) =>
    all.filter(({ due }) => due !== undefined),
  );
  const sites = [...new Map(late.map((site) => [siteOf(site), site])).values()];
  // Kills only the workers in `work.several`. Any other process beside the replicas may be a message broker.
  const workers =
    sites.length > 0
      ? []
      : (running.workers?.all ?? []).filter(({ name }) => target.file.work?.several?.includes(name));
  const [firstKill, ...otherKills] = [
    ...(["after", "before"] as const).flatMap((position) =>
      sites.map((site): Aim => ({ id: "kill-worker", site: siteOf(site), position })),
    ),
    ...workers.map(({ name }): Aim => ({ id: "kill-worker", worker: name })),
  ];
  return [
    ...(sites.length > 0 ? [{ id: "job-call-failed", calls: sites.flatMap(callsAt) } as const] : []),
    ...(ofRequests.length > 0 ? [{ id: "write-refused", writes: ofRequests } as const] : []),
    ...(firstKill === undefined ? [] : [firstKill]),
    ...writes.flatMap((write): Aim | [] => (write.isOfJob ? { id: "job-write-refused", writes: [write] } : [])),
    ...otherKills,
  ];
}

/** Describes the writes, calls, or workers that the fault should hit. */
export function targetsOf(aim: Aim): readonly string[] {
  if ("writes" in aim) return aim.writes.map(writeText);
  if ("calls" in aim) return [...new Set(aim.calls.map(callText))];
  return ["worker" in aim ? aim.worker : `${aim.position} ${aim.site}`];
}

export function callText({ site, nth }: AimedCall): string {
  return nth === undefined ? site : `call ${nth} to ${site}`;
}

/** The last call comes first, because a job that restarts there has the most to repeat. */
function callsAt(site: CallSite): readonly AimedCall[] {
  const { due = 1, isNamed } = site;
  if (due < 2 || !isNamed) return [{ site: siteOf(site) }];
  return Array.from({ length: due }, (_, index) => ({ site: siteOf(site), nth: due - index }));
}
