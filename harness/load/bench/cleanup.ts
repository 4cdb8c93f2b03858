/**
 * Measures how much requests slow down while the target removes expired records. The bench adds many records that all
 * expire at the same moment. It sends first uses at a steady rate before that moment, when the tables are already
 * large, and afterwards until the last record is gone. The target decides how it cleans up, such as in batches or by
 * dropping partitions.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Micros } from "../../model/target/operation.ts";
import type { Quantile } from "../report/measurement.ts";
import type { Sender } from "../sender/sender.ts";
import { addExpiringRecords, fillError, newPrefix } from "./expired-records.ts";
import { type Generated, generate } from "./generator.ts";
import type { LoadTarget } from "./load-target.ts";
import { type ClassMeasurement, newMeasurement, strayedOf } from "./measurements.ts";
import { recordQueryOf } from "./record-query.ts";
import { RecordTables } from "./record-tables.ts";
import { SAMPLES_MIN, SHARES } from "./report/bench-report.ts";
import type { CleanupReport, Tail } from "./report/cleanup-report.ts";
import { type Load, scheduleOf } from "./schedule.ts";
import { quantile } from "./statistics.ts";
import { liveRows } from "./table-sizes.ts";

export interface CleanupOptions {
  /** How many records expire. */
  readonly expired: number;
  readonly load: Load;
  readonly sender: Sender;
  readonly inFlightMax: number;
  readonly signal: AbortSignal;
  readonly onStep: (step: string) => void;
}

/** `reason`: why there are no figures. */
export type MeasuredCleanup = { readonly report: CleanupReport } | { readonly reason: string };

/** Requests before the expiry are measured for as long as the load lasts, up to this limit. */
const BEFORE_MS_MAX = 15_000;
/** The time limit for the cleanup. If it takes longer, the report says how many records were removed. */
const CLEANED_WITHIN_MS = 180_000;
const POLL_MS = 250;
/** Resolution at which samples are assigned to the time before or after the expiry. */
const BLOCK_MICROS = 100_000;
/** With at most this many records, each poll counts the remaining ones exactly. */
const COUNTED_MAX = 20_000;
/**
 * Above `COUNTED_MAX`, exact counting starts when PostgreSQL's row statistics have fallen to this share of the records.
 */
const NEARLY_GONE_SHARE = 0.05;

/** Throws a `Failure` if the database cannot be reached. */
export async function measureCleanup(target: LoadTarget, options: CleanupOptions): Promise<MeasuredCleanup> {
  const without = (reason: string) => ({ reason: `the cleanup was not measured: ${reason}` });
  const { expired, load, sender, onStep } = options;
  const { stage } = target;
  const found = recordQueryOf(stage);
  if ("reason" in found) return without(found.reason);
  const { url, sql, fill } = found.query;
  if (fill === undefined) return without("the target file has no statement that adds expired records (records.fill)");
  try {
    await using tables = await RecordTables.open(url, sql);
    const prefix = newPrefix();
    const records = { fill, prefix, count: expired, leadMs: beforeMsOf(load) };
    const { expiry } = await addExpiringRecords(target, tables, sender, records, onStep);
    const cleanup = new CleanupBench(target, tables, { ...options, prefix });
    if (expiry === null) {
      onStep("waiting until the records that expired too early are cleaned up");
      await cleanup.waitUntilGone();
      return without("the records expired before all of them were added: run it again, or lower --expired");
    }
    onStep(`measuring requests to ${stage.target.file.name} while ${expired} records expire`);
    return { report: await cleanup.measure(expiry) };
  } catch (error) {
    throw fillError(error);
  }
}

function beforeMsOf({ durationMs }: Load): number {
  return Math.min(durationMs, BEFORE_MS_MAX);
}

interface Window {
  readonly began: Micros;
  readonly expiry: Micros;
  /** When the last record was gone. Null if some were left at the end. */
  readonly goneAt: Micros | null;
  readonly end: Micros;
  /** How many records were still there at the end. */
  readonly left: number;
}

class CleanupBench {
  readonly #target: LoadTarget;
  readonly #tables: RecordTables;
  readonly #options: CleanupOptions & { readonly prefix: string };

  constructor(target: LoadTarget, tables: RecordTables, options: CleanupOptions & { readonly prefix: string }) {
    this.#target = target;
    this.#tables = tables;
    this.#options = options;
  }

  /**
   * Measures latency before and after the records expire. If adding them was slow, the period before is shorter and has
   * fewer samples.
   */
  async measure(expiry: Micros): Promise<CleanupReport> {
    const { stage } = this.#target;
    const { load, signal, prefix } = this.#options;
    await this.#sleepUntil(expiry - beforeMsOf(load) * 1000);
    const began = stage.now();
    const measurement = newMeasurement();
    const over = new AbortController();
    const watching = this.#watch(expiry).finally(() => over.abort());
    // Prevents an unhandled rejection. The error is thrown below, after the last response.
    watching.catch(() => undefined);
    const generated = await this.#load(measurement, began, expiry, AbortSignal.any([signal, over.signal]));
    const goneAt = await watching;
    const left = goneAt === null ? await this.#tables.countPrefix(prefix) : 0;
    return reportOf(measurement, generated, this.#options, { began, expiry, goneAt, end: stage.now(), left });
  }

  /** Resolves to the time at which the last expired record was gone, or to null if some remain after the time limit. */
  async waitUntilGone(): Promise<Micros | null> {
    const { stage } = this.#target;
    const { expired, prefix, signal } = this.#options;
    const end = stage.now() + CLEANED_WITHIN_MS * 1000;
    for (; stage.now() < end; await sleep(POLL_MS, undefined, { signal })) {
      if (expired > COUNTED_MAX && (await liveRows(this.#tables)) > expired * NEARLY_GONE_SHARE) continue;
      if ((await this.#tables.countPrefix(prefix)) === 0) return stage.now();
    }
    return null;
  }

  /** Like `waitUntilGone`, but makes the measurement after the expiry at least as long as the one before it. */
  async #watch(expiry: Micros): Promise<Micros | null> {
    await this.#sleepUntil(expiry);
    const goneAt = await this.waitUntilGone();
    await this.#sleepUntil(expiry + beforeMsOf(this.#options.load) * 1000);
    return goneAt;
  }

  async #sleepUntil(moment: Micros): Promise<void> {
    const { signal } = this.#options;
    await sleep(Math.max(0, moment - this.#target.stage.now()) / 1000, undefined, { signal });
  }

  #load(measurement: ClassMeasurement, began: Micros, expiry: Micros, signal: AbortSignal): Promise<Generated> {
    const { load, sender, inFlightMax } = this.#options;
    const durationMs = (expiry - began) / 1000 + CLEANED_WITHIN_MS;
    const requests = scheduleOf([{ target: 0, class: "first-use" }], { ...load, durationMs });
    const starts = requests.map((request) => ({
      at: request.at,
      request: { ...request, block: Math.floor(request.at / BLOCK_MICROS) },
      target: 0,
      holder: null,
    }));
    const target = { ...this.#target, measurements: new Map([["first-use", measurement]] as const) };
    return generate(starts, [target], { sender, inFlightMax, signal, onStart: () => undefined });
  }
}

function reportOf(
  measurement: ClassMeasurement,
  { lateness, isOverrun }: Generated,
  { expired, load }: CleanupOptions,
  { began, expiry, goneAt, end, left }: Window,
): CleanupReport {
  const firstAfter = Math.ceil((expiry - began) / BLOCK_MICROS);
  return {
    expired,
    removed: expired - left,
    tookMs: goneAt === null ? null : (goneAt - expiry) / 1000,
    rate: load.rate,
    before: tailOf(measurement, (block) => block < firstAfter, (expiry - began) / 1000),
    during: tailOf(measurement, (block) => block >= firstAfter, (end - expiry) / 1000),
    others: strayedOf(measurement) + measurement.unanswered,
    isOverrun,
    lateMicros: lateness.p99,
  };
}

function tailOf({ values, blocks }: ClassMeasurement, isIncluded: (block: number) => boolean, ms: number): Tail {
  const sorted = values.filter((_, index) => isIncluded(blocks[index] ?? 0)).sort((one, other) => one - other);
  const at = (name: Quantile): number | null =>
    sorted.length < SAMPLES_MIN[name] ? null : quantile(sorted, SHARES[name]);
  return {
    samples: sorted.length,
    p50: at("p50"),
    p99: at("p99"),
    "p99.9": at("p99.9"),
    max: sorted.at(-1) ?? null,
    ms: Math.max(0, Math.round(ms)),
  };
}
