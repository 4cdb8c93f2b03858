/**
 * Measures the disk space of one key record. Sends requests with new keys and small or large responses, and measures
 * how the tables grow. If the retention is short, it also measures the size after the target's cleanup, and after
 * refilling. Every request is recorded and judged.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../core/fail.ts";
import { redacted } from "../../model/target/secrets.ts";
import { mainDatabases } from "../../service/stores/list.ts";
import { DatabaseError } from "../../service/stores/postgres/session.ts";
import type { StoreGrowth } from "../../service/stores/store.ts";
import type { Sender } from "../sender/sender.ts";
import { sendFirstUses } from "./first-uses.ts";
import type { LoadTarget } from "./load-target.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import { watchedDatabases } from "./price/watched-costs.ts";
import { recordQueryOf } from "./record-query.ts";
import { type Growth, type ResponseSize, recordSizesOf } from "./record-sizes.ts";
import { RecordTables } from "./record-tables.ts";
import type { Cycle, StorageReport } from "./report/storage-report.ts";
import { deadShare, fileBytes, indexGrowth, sumOf, tableSizes } from "./table-sizes.ts";

export type StorageFigures = Omit<StorageReport, "projections">;
/** `reason`: why there are no figures. */
export type MeasuredStorage = { readonly figures: StorageFigures } | { readonly reason: string };

/** Enough records to fill several index pages. The row size alone would need fewer. */
const RECORDS: Readonly<Record<ResponseSize, number>> = { small: 600, large: 150 };
/** The minimum number of records for a measurement. With fewer, half-filled database pages would distort the size. */
const RECORDS_MIN = 30;
/**
 * The share of the retention time that sending may take. After it, records could expire and free space for new ones.
 */
const SENDING_SHARE: Readonly<Record<ResponseSize, number>> = { small: 0.35, large: 0.25 };
/** Like `SENDING_SHARE`, for the refill, which sends both sizes together. */
const REFILL_SHARE = 0.9;
/** The time limit for sending if the contract's key retention is long or undocumented. */
const SENDING_MS_MAX = 10_000;
/** The longest retention time that the bench waits for. */
const RETENTION_MS_MAX = 10_000;
/** How long to wait for the target to delete records after they have expired. */
const CLEANED_WITHIN_MS = 5_000;
const POLL_MS = 200;
/** A "large" response must be at least this many times as long as a small one. */
const LARGER_MIN = 1.5;
const NO_CYCLE = "the disk space after a cleanup was not measured";

/** Throws a `Failure` if the database cannot be reached. */
export async function measureStorage(
  target: LoadTarget,
  operation: MeasuredOperation,
  sender: Sender,
  onStep: (step: string) => void,
): Promise<MeasuredStorage> {
  const without = (reason: string) => ({ reason: `storage was not measured: ${reason}` });
  const found = recordQueryOf(target.stage);
  if ("reason" in found) {
    const { records } = target.stage.target.file;
    const databases = [...mainDatabases(target.stage.running.databases), ...watchedDatabases(target.stage)];
    const [growth] = databases.flatMap(({ store, url }) => store.growth?.(url, records) ?? []);
    if (growth === undefined) return without(found.reason);
    onStep(`measuring the size of key records of ${operation.target.file.name}`);
    const measured = await measureGrowth(target, sender, growth);
    return "reason" in measured ? without(measured.reason) : measured;
  }
  try {
    await using tables = await RecordTables.open(found.query.url, found.query.sql);
    if (tables.names.length === 0) return without("the query of `records` reads no table");
    onStep(`measuring the size of key records of ${operation.target.file.name}`);
    const measured = await new StorageBench(target, operation, sender, tables, onStep).measure();
    return "reason" in measured ? without(measured.reason) : measured;
  } catch (error) {
    if (!(error instanceof DatabaseError)) throw error;
    return without(redacted(messageOf(error), target.stage.secrets));
  }
}

async function measureGrowth(
  target: LoadTarget,
  sender: Sender,
  { name, read }: StoreGrowth,
): Promise<MeasuredStorage> {
  const { stage } = target;
  const { retentionMs } = stage.target.contract;
  const shareMs = retentionMs === "undocumented" ? Infinity : retentionMs * SENDING_SHARE.small;
  const before = await read();
  const { keys, bodyBytes, refusal } = await sendFirstUses(target, sender, {
    answer: "small",
    records: RECORDS.small,
    withinMs: Math.min(shareMs, SENDING_MS_MAX),
  });
  const after = await read();
  const { length: records } = keys;
  if (refusal !== null) return { reason: `after ${records} requests with small responses, one got ${refusal}` };
  if (records < RECORDS_MIN) {
    return { reason: `expected at least ${RECORDS_MIN} requests to get a response in time, found ${records}` };
  }
  const [row, index] = [(after.row - before.row) / records, (after.index - before.index) / records];
  const figures: StorageFigures = {
    tables: [name],
    parts: 1,
    sizes: [{ answer: "small", records, body: bodyBytes / records, row, toast: 0, index }],
    largeLeft: "they are measured in PostgreSQL only",
    cycle: null,
    cycleLeft: `${NO_CYCLE}: it is measured in PostgreSQL only`,
  };
  return { figures };
}

class StorageBench {
  readonly #target: LoadTarget;
  readonly #operation: MeasuredOperation;
  readonly #sender: Sender;
  readonly #tables: RecordTables;
  readonly #onStep: (step: string) => void;

  constructor(
    target: LoadTarget,
    operation: MeasuredOperation,
    sender: Sender,
    tables: RecordTables,
    onStep: (step: string) => void,
  ) {
    this.#target = target;
    this.#operation = operation;
    this.#sender = sender;
    this.#tables = tables;
    this.#onStep = onStep;
  }

  async measure(): Promise<MeasuredStorage> {
    const bytesBefore = await fileBytes(this.#tables);
    const small = await this.#grow("small");
    if ("reason" in small) return small;
    const large = await this.#growWithLargeResponses(small.growth);
    const grown: readonly [Growth, ...Growth[]] = "reason" in large ? [small.growth] : [small.growth, large.growth];
    const filled = (await fileBytes(this.#tables)) - bytesBefore;
    const measured = await this.#measureCycle(grown, bytesBefore, filled);
    const figures: StorageFigures = {
      tables: [...this.#tables.names],
      parts: Math.max(...grown.map(({ parts }) => parts)),
      sizes: recordSizesOf(grown),
      largeLeft: "reason" in large ? large.reason : null,
      cycle: "reason" in measured ? null : measured.cycle,
      cycleLeft: "reason" in measured ? measured.reason : null,
    };
    return { figures };
  }

  async #growWithLargeResponses(small: Growth): Promise<{ readonly growth: Growth } | { readonly reason: string }> {
    if (this.#operation.large === null)
      return { reason: "the target file has no request with a large response (large)" };
    const large = await this.#grow("large");
    if ("reason" in large || large.growth.body >= small.body * LARGER_MIN) return large;
    return { reason: `the response to the large request has only ${Math.round(large.growth.body)} bytes` };
  }

  /** Sends first uses, and measures how much the tables grow. `reason`: why the result would be wrong. */
  async #grow(answer: ResponseSize): Promise<{ readonly growth: Growth } | { readonly reason: string }> {
    const records = RECORDS[answer];
    const before = await tableSizes(this.#tables);
    const withinMs = this.#sendingMs(SENDING_SHARE[answer]);
    const { keys, bodyBytes, refusal } = await sendFirstUses(this.#target, this.#sender, { answer, records, withinMs });
    const after = await tableSizes(this.#tables);
    if (refusal !== null) {
      return { reason: `after ${keys.length} of ${records} requests with ${answer} responses, one got ${refusal}` };
    }
    if (keys.length < RECORDS_MIN) {
      return {
        reason: `expected at least ${RECORDS_MIN} requests with ${answer} responses to get a response in time, found ${keys.length}`,
      };
    }
    const present = await this.#tables.countKeys(keys);
    if (present < keys.length) {
      return {
        reason: `expected ${keys.length} new records, found ${present}: either the query of \`records\` does not show all of them, or they disappear earlier than the contract says`,
      };
    }
    const growth: Growth = {
      answer,
      keys,
      body: bodyBytes / keys.length,
      // Counts the records with the `records` query instead of by rows, because one record may have rows in several
      // tables.
      total: { ...sumOf(after), records: await this.#tables.countPrefix("") },
      index: indexGrowth(before, after),
      parts: [...after.values()].filter(({ rows }) => rows > 0).length,
    };
    return { growth };
  }

  /** The time limit for sending: this share of the retention time, up to `SENDING_MS_MAX`. */
  #sendingMs(share: number): number {
    return Math.min(this.#retentionMs() * share, SENDING_MS_MAX);
  }

  #retentionMs(): number {
    const { retentionMs } = this.#target.stage.target.contract;
    return retentionMs === "undocumented" ? Infinity : retentionMs;
  }

  /**
   * Waits for the cleanup, vacuums, and refills the tables, to measure their bloat. `filled` is the growth of the files
   * so far, in bytes.
   */
  async #measureCycle(
    grown: readonly Growth[],
    bytesBefore: number,
    filled: number,
  ): Promise<{ readonly cycle: Cycle } | { readonly reason: string }> {
    const retentionMs = this.#retentionMs();
    if (retentionMs > RETENTION_MS_MAX) {
      const found = retentionMs === Infinity ? "undocumented" : `${retentionMs} ms`;
      return { reason: `${NO_CYCLE}: the retention is ${found}, and must be at most ${RETENTION_MS_MAX} ms` };
    }
    this.#onStep("waiting until the key records are cleaned up");
    const left = await this.#waitForCleanup(
      grown.flatMap(({ keys }) => keys),
      retentionMs + CLEANED_WITHIN_MS,
    );
    if (left > 0) {
      return {
        reason: `${NO_CYCLE}: ${CLEANED_WITHIN_MS} ms after their retention, ${left} records were still there`,
      };
    }
    const kept = (await fileBytes(this.#tables)) - bytesBefore;
    await this.#tables.vacuum();
    const missing = await this.#sendAgain(grown);
    if (missing !== null) return { reason: `${NO_CYCLE}: the second time, only ${missing} got a response in time` };
    const refilled = (await fileBytes(this.#tables)) - bytesBefore;
    const cycle: Cycle = {
      keptShare: Math.min(1, Math.max(0, kept / filled)),
      regrowth: refilled / filled,
      deadShare: await deadShare(this.#tables),
    };
    return { cycle };
  }

  /** Returns how many of the keys still have a record in the end. */
  async #waitForCleanup(keys: readonly string[], withinMs: number): Promise<number> {
    const end = performance.now() + withinMs;
    let left = await this.#tables.countKeys(keys);
    while (left > 0 && performance.now() <= end) {
      await sleep(POLL_MS, undefined, { signal: this.#target.stage.signal });
      left = await this.#tables.countKeys(keys);
    }
    return left;
  }

  /**
   * Sends as many requests as before. Returns null if all got a response in time, and otherwise a text that says how
   * many did.
   */
  async #sendAgain(grown: readonly Growth[]): Promise<string | null> {
    const end = performance.now() + this.#sendingMs(REFILL_SHARE);
    for (const { answer, keys } of grown) {
      const withinMs = end - performance.now();
      const sent = await sendFirstUses(this.#target, this.#sender, { answer, records: keys.length, withinMs });
      if (sent.keys.length < keys.length) {
        const refused = sent.refusal === null ? "" : ` (one got ${sent.refusal})`;
        return `${sent.keys.length} of ${keys.length} requests with ${answer} responses${refused}`;
      }
    }
    return null;
  }
}
