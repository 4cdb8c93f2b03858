/**
 * The faults of a load that wait for a write or a call of some operation. The samples show what there is to aim at, so no
 * luck decides whether a short load reaches a handler or a job.
 */
import type { CallCut } from "../environment/dependencies/call-cuts.ts";
import { type CallPosition, type CallSite, siteOf } from "../model/run/outbound.ts";
import type { Stage } from "../runner/stage.ts";
import type { WatchSettings } from "./watching/watch-settings.ts";
import { type SampledWrite, writeKindsOf, writeText } from "./write-kinds.ts";

export type AimedCall = Pick<CallCut, "site" | "nth">;

/** One turn in the schedule. */
export type Aim =
  | { readonly id: "write-refused"; readonly writes: readonly SampledWrite[] }
  /** A job may give up after a few failures, so each of its writes has a turn of its own. */
  | { readonly id: "job-write-refused"; readonly writes: readonly [SampledWrite] }
  | { readonly id: "job-call-failed" | "call-reply-lost"; readonly calls: readonly AimedCall[] }
  | { readonly id: "kill-worker"; readonly site: string; readonly position: CallPosition }
  /** The jobs make no call at which it could be killed. */
  | { readonly id: "kill-worker"; readonly worker: string };

/**
 * Those that tell most come first. The failed calls lead, because any other fault explains a repeated call of the jobs
 * around it.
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
  // Any other process beside the replicas may be a broker.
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

/** What it is to hit, in words. */
export function targetsOf(aim: Aim): readonly string[] {
  if ("writes" in aim) return aim.writes.map(writeText);
  if ("calls" in aim) return [...new Set(aim.calls.map(callText))];
  return ["worker" in aim ? aim.worker : `${aim.position} ${aim.site}`];
}

export function callText({ site, nth }: AimedCall): string {
  return nth === undefined ? site : `call ${nth} to ${site}`;
}

/** The last one first: a job that starts again then has the most to repeat. */
function callsAt(site: CallSite): readonly AimedCall[] {
  const { due = 1, isNamed } = site;
  if (due < 2 || !isNamed) return [{ site: siteOf(site) }];
  return Array.from({ length: due }, (_, index) => ({ site: siteOf(site), nth: due - index }));
}
