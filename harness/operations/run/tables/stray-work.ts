/**
 * Handles job writes that do not identify their operation. Only their time links them to a sample. So the samples are
 * sent again, and each waits for its job.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { untilQuiet } from "../../../service/until-quiet.ts";
import type { TableProbe } from "../../probes/tables/table-probe.ts";

/** How long to wait for a worker to pick up a job. Job libraries poll at least every two seconds. */
const POLL_MS = 2_500;
/** Writes that continue for longer than this come from a timer, not from jobs. */
const STOP_WITHIN_MS = 8_000;
/** A job counts as finished after this long without a write. */
const JOB_MS = 150;
const LOOK_EVERY_MS = 50;

export class StrayWork {
  readonly kinds: ReadonlySet<string>;
  /** The longest observed delay between a sample request and the writes of its job. */
  #delayMs = 0;

  private constructor(kinds: ReadonlySet<string>) {
    this.kinds = kinds;
  }

  /**
   * Returns null if there is no such work. With `isExpected`, the target file mentions jobs, so it waits for a slow
   * poller.
   */
  static async find(probe: TableProbe, isExpected: boolean, signal: AbortSignal): Promise<StrayWork | null> {
    const end = performance.now() + (isExpected ? POLL_MS : 0);
    const look = async () => {
      await probe.collect();
      return probe.lateKinds();
    };
    let found = await look();
    while (found.stray.size + found.tied.size === 0 && performance.now() < end) {
      await sleep(2 * LOOK_EVERY_MS, undefined, { signal });
      found = await look();
    }
    if (found.stray.size === 0) return null;
    const work = new StrayWork(found.stray);
    return (await work.#untilQuiet(probe, POLL_MS / 2, STOP_WITHIN_MS, signal)) ? work : null;
  }

  /** Waits until the background job of a sample request has made its writes. */
  async untilDone(probe: TableProbe, signal: AbortSignal): Promise<void> {
    const from = performance.now();
    const seen = new Set<string>();
    while (seen.size < this.kinds.size && performance.now() - from < POLL_MS) {
      await sleep(LOOK_EVERY_MS, undefined, { signal });
      for (const kind of await probe.collect()) if (this.kinds.has(kind)) seen.add(kind);
    }
    if (seen.size > 0) this.#delayMs = Math.max(this.#delayMs, performance.now() - from);
    await this.#untilQuiet(probe, JOB_MS, POLL_MS, signal);
  }

  /**
   * Waits for the jobs of calibration requests. These are not in the history, so their writes must not mix with those
   * of scenarios.
   */
  async untilDrained(probe: TableProbe, withinMs: number, signal: AbortSignal): Promise<boolean> {
    return this.#untilQuiet(probe, 1.5 * this.#delayMs + JOB_MS, withinMs, signal);
  }

  /** Resolves to false if the writes did not stop in time. */
  #untilQuiet(probe: TableProbe, quietMs: number, withinMs: number, signal: AbortSignal): Promise<boolean> {
    let writtenAt = 0;
    const activeAt = async (): Promise<number> => {
      if ([...(await probe.collect())].some((kind) => this.kinds.has(kind))) writtenAt = performance.now();
      return writtenAt;
    };
    return untilQuiet({ quietMs: () => quietMs, activeAt, withinMs: withinMs + quietMs, signal });
  }
}
