/** Injects one fault that waits for a specific write or call, and records what it hit. */
import { counted } from "../core/counted.ts";
import type { Micros } from "../model/target/operation.ts";
import { inject } from "../operations/faults/list.ts";
import { type Aim, callText, targetsOf } from "./aimed-faults.ts";
import { refuseWrites } from "./refused-writes.ts";
import type { PacedLoad } from "./shapes/running-load.ts";

/**
 * Each write is refused in three rounds. A duplicate message can repair the loss from one refusal, but is unlikely to
 * do so three times.
 */
const ROUNDS = 3;
/** How long to wait for a call. A polling job may make its next call only after seconds. */
const CALL_MS_MAX = 4_000;

export interface Bounds {
  /** The fault skips targets that it has not hit by this time. */
  readonly until: Micros;
  /** After this time the fault hits no target a second time, so that other faults can run. */
  readonly repeatsUntil: Micros;
}

export interface AimedHit {
  readonly label: string;
  /** Set if the fault killed a process. Resolves when that process is running again. */
  readonly heal?: () => Promise<unknown>;
}

/** `begin` records the fault in the histories, under the name that they use. Returns null if the fault hit nothing. */
export async function injectAimed(
  load: PacedLoad,
  aim: Aim,
  { until, repeatsUntil }: Bounds,
  begin: (fault: "write-refused" | "worker-error" | "processor" | "kill-worker", replica?: number | null) => void,
): Promise<AimedHit | null> {
  const { running, now } = load.stage;
  const { cuts } = load;
  const note = (targets: readonly string[]): void => {
    for (const target of targets) load.hits.targets.add(`${aim.id} ${target}`);
  };
  const withinMs = (): number => Math.min(CALL_MS_MAX, (until - now()) / 1000);
  if ("writes" in aim) {
    const isOfJob = aim.id === "job-write-refused";
    begin(isOfJob ? "worker-error" : "write-refused");
    const writes = isOfJob ? aim.writes.map((one) => ({ ...one, count: 1 })) : aim.writes;
    const rounds = [until, ...Array<Micros>(isOfJob ? 0 : ROUNDS - 1).fill(repeatsUntil)];
    const hit = await refuseWrites(load, { writes, rounds });
    note(hit);
    const what = isOfJob ? `${hit.join("")} in a job` : `${counted(hit.length, "kind")} of write in turn`;
    return hit.length === 0 ? null : { label: `the database refuses ${what}` };
  }
  if ("calls" in aim) {
    begin("processor");
    const hit: string[] = [];
    for (const call of aim.calls) {
      if (load.signal.aborted || withinMs() <= 0) break;
      const cut = {
        ...call,
        position: aim.id === "call-reply-lost" ? "after" : "before",
        holds: false,
        withinMs: withinMs(),
      } as const;
      if (await cuts?.arm(cut)) hit.push(callText(call));
    }
    note(hit);
    if (hit.length > 0 && aim.id === "call-reply-lost")
      return { label: `the reply to ${counted(hit.length, "call")} is lost` };
    return hit.length === 0
      ? null
      : { label: `${counted(hit.length, "call")} of jobs ${hit.length === 1 ? "fails" : "fail"}` };
  }
  const caller =
    "worker" in aim
      ? { replica: null, worker: aim.worker }
      : await cuts?.arm({ site: aim.site, position: aim.position, holds: true, withinMs: withinMs() });
  try {
    if (!caller) return null;
    const { replica, worker } = caller;
    // The workers of a compose file share their addresses, so the caller may be unknown. The call then fails, and no
    // worker is killed.
    const isKnown = (replica ?? worker) !== undefined;
    begin(isKnown ? "kill-worker" : "processor", replica);
    if (!isKnown) return null;
    const surroundings = { controls: running.controls, replica: replica ?? 0, worker, referenceOf: String };
    const { heal } = await inject({ fault: "kill-worker" }, surroundings);
    note(targetsOf(aim));
    const where = "site" in aim ? ` ${aim.position} ${aim.site}` : "";
    return { label: `${worker ?? `replica ${replica}`} is killed${where}`, heal };
  } finally {
    await cuts?.release();
  }
}
