/**
 * Reads the "ground truth": the rows of the target file's `effects`, `totals`, and `records`, which show what the
 * service really did. Keeps only this run's rows, because other clients may use the same database.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../core/fail.ts";
import type { sendOnce } from "../../http/burst/send-once.ts";
import type { Account } from "../../model/run/account.ts";
import type { Effect, GroundTruthReading, KeyRecord } from "../../model/run/event.ts";
import { EFFECT_WITHIN_MS, KEY_PART_MIN, QUIET_READINGS_MS, WORKER_BACKLOG_MS } from "../../model/run/tolerances.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { QueryFailed } from "../../service/stores/query-failed.ts";
import type { QueryReader, Reading, Row } from "../../service/stores/reading.ts";
import { readCommand } from "./command.ts";
import { type Extent, listOf, readHttp } from "./http.ts";
import { lastListReading } from "./list/last-list-reading.ts";
import type { PagedList } from "./list/paged-list.ts";
import { checkedRows, effectOf, PROBES, type ProbeName, recordOf, SourceFailed } from "./probe-rows.ts";

/** The timeout for one read of all sources. */
const READ_MS = 10_000;
/** No further read starts if less than this time is left. */
const READ_MS_MIN = 500;
/** How long to keep retrying reads that fail. */
const FAILING_MS = 2_000;

export interface GroundTruthOptions {
  readonly file: Pick<TargetFile, ProbeName>;
  readonly urls: readonly URL[];
  /** Sends the requests of an HTTP source, and respects the service's rate limit. */
  readonly send?: typeof sendOnce | undefined;
  /** The folder of the target file, in which commands run. */
  readonly directory?: string;
  /** The URLs of the environment's databases by their names, for sources with `on: postgres`. */
  readonly databases: Readonly<Record<string, string>>;
  /** What each `${name}` in a command stands for. Default: the databases. */
  readonly names?: Readonly<Record<string, string>>;
  /** How to query the database at a URL. */
  readonly sqlAt: (url: string) => { readonly query: QueryReader };
  /** The environment's mock payment processor, if the target uses it. */
  readonly processor?: { account(): Promise<Account> } | null;
  readonly secrets: readonly string[];
  /** Aborted when the run must stop. Pending reads then reject. */
  readonly signal: AbortSignal;
  /** Adds the markers of their operations to rows. By default, the rows are assumed to have them already. */
  readonly ofOperations?: (source: "effects" | "totals", rows: readonly Effect[]) => readonly Effect[];
  readonly isOurs: (reference: string) => boolean;
  readonly isOurKey: (key: string) => boolean;
}

export class GroundTruthProbe {
  readonly #options: GroundTruthOptions;
  /**
   * Both sets hold `${operation}` values. `#acknowledged` has those that got a success response, and `#seen` those
   * whose effect was read before the first scenario.
   */
  readonly #acknowledged = new Set<string>();
  readonly #seen = new Set<string>();
  #isLate = false;

  constructor(options: GroundTruthOptions) {
    this.#options = options;
  }

  /** Creates a probe with the same options that runs the queries of `file`. */
  of(file: GroundTruthOptions["file"]): GroundTruthProbe {
    return new GroundTruthProbe({ ...this.#options, file });
  }

  get exists(): boolean {
    const { file, processor } = this.#options;
    return PROBES.some((name) => file[name] !== undefined) || Boolean(processor);
  }

  /**
   * Set only if the effects come from the list endpoint of a running service. Reading it costs requests, and it may lag
   * behind the writes.
   */
  get list(): PagedList | undefined {
    return listOf(this.#options.file.effects);
  }

  get lagMs(): number {
    return this.list?.lagMs ?? 0;
  }

  /** Records that the target has acknowledged this operation, so that the last reading waits for its effect. */
  expect(reference: string): void {
    this.#acknowledged.add(reference);
  }

  /** Records that this effect was in the ground truth. Every later complete reading must contain it. */
  remember(reference: string): void {
    this.#seen.add(reference);
  }

  /**
   * Records that the target responds before it finishes its work. The last reading then also waits for unacknowledged
   * effects.
   */
  expectLate(): void {
    this.#isLate = true;
  }

  get isLate(): boolean {
    return this.#isLate;
  }

  /**
   * Reads all sources once. An error is returned in `failure`, because it is evidence too. Rejects only when aborted.
   */
  async read(withinMs = READ_MS, extent: Extent = "announced"): Promise<GroundTruthReading> {
    const { signal, secrets } = this.#options;
    const timeoutMs = Math.max(1, Math.round(Math.min(withinMs, READ_MS)));
    try {
      const [own, account] = await Promise.all([this.#own(timeoutMs, extent), this.#account()]);
      return { ...own, ...(account === null ? {} : { account }), quiet: false, failure: null };
    } catch (error) {
      signal.throwIfAborted();
      const source = error instanceof SourceFailed && { failedSource: error.source };
      return { effects: null, records: null, quiet: false, failure: redacted(messageOf(error), secrets), ...source };
    }
  }

  /**
   * Repeats the read until two consecutive results are equal, and then sets `quiet`. It stays false after `withinMs`,
   * or if reads keep failing. Rejects when aborted.
   */
  async readWhenQuiet(withinMs: number): Promise<GroundTruthReading> {
    const end = performance.now() + withinMs;
    let before = await this.read(withinMs);
    let failingSince = performance.now();
    for (;;) {
      const isFailing = before.failure !== null && performance.now() - failingSince > FAILING_MS;
      const leftMs = end - performance.now() - QUIET_READINGS_MS;
      if (isFailing || leftMs < READ_MS_MIN) return before;
      await sleep(QUIET_READINGS_MS, undefined, { signal: this.#options.signal });
      const now = await this.read(leftMs);
      if (isEqual(now, before, this.#options.file.records?.completed ?? [])) return { ...now, quiet: true };
      if (now.failure === null) failingSince = performance.now();
      before = now;
    }
  }

  /**
   * Takes the last reading of a run. Waits until the ground truth stops changing and has the acknowledged effects.
   * `pauseMs` is how long a worker may take to start its next job. The result is not `quiet` if a worker is still
   * catching up.
   */
  async readAtTheEnd(withinMs: number, pauseMs = 0): Promise<GroundTruthReading> {
    const { file, signal } = this.#options;
    const read = (extent: Extent) => this.read(READ_MS, extent);
    if (this.list) return lastListReading(this.list, { read, acknowledged: [...this.#acknowledged], signal });
    const waitMs = Math.max(EFFECT_WITHIN_MS, pauseMs);
    const limit = performance.now() + WORKER_BACKLOG_MS;
    let end = performance.now() + waitMs;
    let last = await this.readWhenQuiet(withinMs);
    while (last.quiet && (this.#isLate || this.#lacks(last, this.#acknowledged)) && performance.now() < end) {
      const before = last.effects?.length ?? 0;
      last = await this.readWhenQuiet(withinMs);
      if ((last.effects?.length ?? 0) <= before || !this.#lacks(last, this.#acknowledged)) continue;
      if (performance.now() > limit) return { ...last, quiet: false };
      end = performance.now() + waitMs;
    }
    const isList = file.effects !== undefined && "http" in file.effects;
    const isMissing = this.#lacks(last, this.#acknowledged) || this.#lacks(last, this.#seen);
    if (isMissing && last.quiet && isList) last = { ...(await read("whole")), quiet: true };
    if (!this.#lacks(last, this.#seen)) return last;
    const failure =
      "`effects` no longer shows the effects of the first requests: found only a part of the rows, such as one page, expected all";
    return isList ? { partial: failure, ...last } : { effects: null, records: null, quiet: false, failure };
  }

  /** Returns a stored key that is only a part of the key that was sent, or null if there is none. */
  async storedPartOf(sent: string): Promise<string | null> {
    const { rows = [] } = (await this.#readings(READ_MS)).get("records") ?? {};
    const stored = rows.map((row) => recordOf(row).key);
    return stored.find((key) => key.length >= KEY_PART_MIN && key.length < sent.length && sent.includes(key)) ?? null;
  }

  #lacks({ effects }: GroundTruthReading, references: ReadonlySet<string>): boolean {
    if (effects === null || references.size === 0) return false;
    const there = new Set(effects.map(({ operation }) => operation));
    return [...references].some((reference) => !there.has(reference));
  }

  async #own(timeoutMs: number, extent: Extent): Promise<Pick<GroundTruthReading, ProbeName | "partial">> {
    const { file, isOurs, isOurKey, secrets, ofOperations = (_, rows) => rows } = this.#options;
    const readings = await this.#readings(timeoutMs, extent);
    const { partial } = readings.get("effects") ?? {};
    const rowsOf = (name: ProbeName): readonly Row[] | null => {
      const reading = readings.get(name);
      if (reading?.partial && name !== "effects") throw new SourceFailed(name, reading.partial);
      return reading === undefined ? null : checkedRows(name, reading);
    };
    const effects = rowsOf("effects")?.map((row) => effectOf(row, secrets)) ?? null;
    const records = file.records === undefined ? null : (rowsOf("records")?.map(recordOf) ?? null);
    const totals = rowsOf("totals")?.map((row) => effectOf(row, secrets));
    return {
      effects: effects && ofOperations("effects", effects).filter(({ operation }) => isOurs(operation)),
      ...(partial && { partial: redacted(partial, secrets) }),
      records: records?.filter(({ key }) => isOurKey(key)) ?? null,
      ...(totals && { totals: ofOperations("totals", totals).filter(({ operation }) => isOurs(operation)) }),
    };
  }

  /** Reads all sources. Queries on the same database share one snapshot. */
  async #readings(timeoutMs: number, extent: Extent = "announced"): Promise<ReadonlyMap<ProbeName, Reading>> {
    const { file, urls, databases, names = databases, sqlAt, directory = ".", signal, send } = this.#options;
    const readings = new Map<ProbeName, Reading>();
    const byUrl = new Map<string, { readonly name: ProbeName; readonly sql: string }[]>();
    const others: Promise<unknown>[] = [];
    for (const name of PROBES) {
      const source = file[name];
      if (source === undefined) continue;
      if ("http" in source) {
        const reading = readHttp(urls, source, { signal, timeoutMs, send }, extent);
        others.push(named(name, reading).then((found) => readings.set(name, found)));
        continue;
      }
      if ("command" in source) {
        const reading = readCommand(source.command, { directory, names }, signal, timeoutMs);
        others.push(named(name, reading).then((found) => readings.set(name, found)));
        continue;
      }
      for (const place of [source.on].flat()) {
        const url = place.includes("://") ? place : databases[place];
        if (url === undefined)
          throw new SourceFailed(name, `found \`on: ${place}\`, but this run has no such database`);
        byUrl.set(url, [...(byUrl.get(url) ?? []), { name, sql: source.sql }]);
      }
    }
    const overSql = [...byUrl].map(async ([url, sources]) => {
      const found = await readTogether(sqlAt(url).query, url, sources, signal, timeoutMs);
      for (const [index, { name }] of sources.entries()) {
        const reading = found[index];
        const before = readings.get(name)?.rows ?? [];
        if (reading) readings.set(name, { ...reading, rows: [...before, ...reading.rows] });
      }
    });
    await Promise.all([...others, ...overSql]);
    return readings;
  }

  async #account(): Promise<Account | null> {
    const { processor, isOurs } = this.#options;
    if (!processor) return null;
    const { calls, charges } = await processor.account();
    const keys = new Set(
      calls.flatMap(({ key, reference }) => (key !== null && reference !== null && isOurs(reference) ? [key] : [])),
    );
    const isOurCall = ({ key, reference }: Account["calls"][number]): boolean =>
      reference === null ? key !== null && keys.has(key) : isOurs(reference);
    return { calls: calls.filter(isOurCall), charges: charges.filter(({ reference }) => isOurs(reference)) };
  }
}

async function readTogether(
  read: QueryReader,
  url: string,
  sources: readonly { readonly name: ProbeName; readonly sql: string }[],
  signal: AbortSignal,
  timeoutMs: number,
): Promise<readonly Reading[]> {
  const queries = sources.map(({ sql }) => sql);
  try {
    return await read(url, queries, signal, timeoutMs);
  } catch (error) {
    const failed = sources[error instanceof QueryFailed ? error.index : 0];
    throw failed ? new SourceFailed(failed.name, messageOf(error), { cause: error }) : error;
  }
}

/** Prefixes an error of `value` with the name of its source, such as `effects`. */
function named<Value>(name: ProbeName, value: Promise<Value>): Promise<Value> {
  return value.catch((error: unknown) => {
    throw new SourceFailed(name, messageOf(error), { cause: error });
  });
}

/**
 * Compares two results. Ignores row order, because a query may lack `order by`. Ignores completed key records, because
 * the target removes them when their retention ends.
 */
function isEqual(one: GroundTruthReading, other: GroundTruthReading, completed: readonly string[]): boolean {
  const unfinished = ({ records }: GroundTruthReading): readonly KeyRecord[] | null =>
    records?.filter(({ state }) => !completed.includes(state)) ?? null;
  const sorted = (rows: readonly unknown[] | null): readonly string[] =>
    (rows ?? []).map((row) => JSON.stringify(row)).sort();
  const same = (some: readonly unknown[] | null, others: readonly unknown[] | null): boolean =>
    JSON.stringify(sorted(some)) === JSON.stringify(sorted(others));
  return (
    one.failure === null &&
    other.failure === null &&
    same(one.effects, other.effects) &&
    same(one.totals ?? null, other.totals ?? null) &&
    same(unfinished(one), unfinished(other)) &&
    same(one.account?.calls ?? null, other.account?.calls ?? null)
  );
}
