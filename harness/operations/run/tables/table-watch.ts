/**
 * Watches the tables of one environment through change streams. A failed stream never ends the run; the result reports
 * the error instead.
 */

import { messageOf } from "../../../core/fail.ts";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import {
  baseNameOf,
  isListed,
  isPattern,
  isRepeatedByRetries,
  type Span,
  type TableReading,
  type TableRules,
  type Trait,
  type WatchGaps,
} from "../../../model/run/writes.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Commit } from "../../../service/stores/changes/change-log.ts";
import { untilQuiet } from "../../../service/until-quiet.ts";
import { type ClaimRow, claimRowsOf } from "../../probes/tables/claim-rows.ts";
import { tableOfWork } from "../../probes/tables/lateness.ts";
import type { NotedSample } from "../../probes/tables/samples.ts";
import type { Lessons, TableCalibration, TableProbe } from "../../probes/tables/table-probe.ts";
import type { StageParts } from "../stage-parts.ts";
import { withoutExpiring } from "./expiring-rows.ts";
import { includeOlderJobs } from "./older-jobs.ts";
import type { Logs } from "./open-logs.ts";
import { checkRestarts, type UsualTables } from "./start-check.ts";
import { StrayWork } from "./stray-work.ts";

/** The minimum wait for late writes. A handler may still be running after its client has disconnected. */
const QUIET_MS = 250;
/** Limits for waiting for writes after the response: the longest pause between two writes, and the total wait. */
const QUIET_MS_MAX = 6_000;
const QUIET_WITHIN_MS = 15_000;
/** The total wait if a worker is known, because it may have a backlog. */
const BACKLOG_MS = 60_000;
/** Tolerance for `Date.now()`, which truncates both the start time of the run and the time of a commit. */
const CLOCK_MS = 1;

interface Parts {
  readonly stage: StageParts;
  /** Null if no database of this environment has a change stream. */
  readonly probe: TableProbe | null;
  readonly rules: TableRules;
  readonly found: Logs;
  /** The watch of the environment that sent the samples, or null if this is that watch. */
  readonly first: TableWatch | null;
}

export class TableWatch {
  readonly #parts: Parts;
  #unseen: readonly string[] = [];
  #failure: string | null = null;
  /** When the run began, by `Date.now()`. */
  readonly #startMs: number;
  #lessons: Promise<Lessons | undefined> | null = null;
  /** The tables that background work was still writing to at the last check, or null before the first check. */
  #busy: readonly string[] | null = null;
  #strayWork: StrayWork | null = null;
  /** Serialises access, because a log cannot report its position while it is being read. */
  readonly #queue = new SerialQueue();
  /** A queued read of the logs that has not started yet. All callers until then share it. */
  #nextCollection: Promise<unknown> | null = null;
  #checkedRestarts = 0;
  /** True after the watch has been handed over to a load. */
  isOver = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#startMs = Date.now() - parts.stage.now() / 1000;
    parts.stage.setups.onFinished((setups, fromMs) =>
      this.#queue.run(() => this.#use((probe) => probe.noteSetups(setups, fromMs))),
    );
  }

  /** Records the writes made while `send` runs as a baseline sample. Resolves to false if `send` returns null. */
  async sample(send: () => Promise<NotedSample | null>): Promise<boolean> {
    await this.#use((probe) => probe.openWindow());
    const sent = await send();
    if (sent === null) return false;
    const work = sent.kind === "other" ? null : this.#strayWork;
    const { signal } = this.#parts.stage;
    await this.#use((probe) => probe.noteSample(sent, work === null ? undefined : () => work.untilDone(probe, signal)));
    return true;
  }

  /**
   * Resolves to true if background jobs write rows that identify no operation. The caller must then send the sample
   * requests again.
   */
  async findStrayWork(isExpected: boolean): Promise<boolean> {
    this.#strayWork = (await this.#use((probe) => StrayWork.find(probe, isExpected, this.#parts.stage.signal))) ?? null;
    if (this.#strayWork !== null) this.#parts.probe?.forgetSamples();
    return this.#strayWork !== null;
  }

  /**
   * Discards the samples if they include writes from the jobs of earlier requests. Resolves to true if the caller must
   * send the samples again.
   */
  async forgetMixedSamples(): Promise<boolean> {
    const areMixed = includeOlderJobs((await this.readSoFar()).samples);
    if (areMixed) this.#parts.probe?.forgetSamples();
    return areMixed;
  }

  get strayWork(): StrayWork | null {
    return this.#parts.first?.strayWork ?? this.#strayWork;
  }

  /** Waits for the jobs of requests that are not in the history. Their writes are attributed to no operation. */
  async drain(): Promise<void> {
    const { strayWork } = this;
    if (strayWork === null) return;
    const fromMs = Date.now();
    await this.#queue.run(() =>
      this.#use(async (probe) => {
        if (!(await strayWork.untilDrained(probe, BACKLOG_MS, this.#parts.stage.signal)))
          throw new Error("the workers had not finished the jobs of the first requests after a minute");
        probe.disown(fromMs);
      }),
    );
  }

  /**
   * Sends requests that are not in the history, and discards their writes so that they do not count for other
   * operations.
   */
  async unrecorded<Value>(send: () => Promise<Value>): Promise<Value> {
    const fromMs = Date.now();
    const value = await send();
    await this.drain();
    this.#parts.probe?.disown(fromMs);
    return value;
  }

  /** Returns this endpoint's sample requests, with the writes seen for each so far. */
  async samplesOf(endpoint: string): Promise<TableReading["samples"]> {
    const { first } = this.#parts;
    if (first !== null) return first.samplesOf(endpoint);
    const { samples } = await this.#read(() => this.#learn());
    return samples.filter((sample) => sample.endpoint === endpoint);
  }

  /**
   * The tables that probably hold this operation's effect, without schema names. They are used only to place faults.
   */
  async effectTablesOf(endpoint: string): Promise<readonly string[]> {
    const samples = await this.samplesOf(endpoint);
    return (samples.find(({ kind }) => kind === "once")?.writes ?? []).flatMap((write) => {
      const has = (trait: Trait): boolean => write.traits.includes(trait);
      const isOnce = !has("late") && !isRepeatedByRetries(write, samples);
      const isResult = has("in-response") || (isOnce && !has("key") && (has("marker") || has("amount")));
      return isResult && !has("request") && !isPattern(write.table) ? baseNameOf(write.table) : [];
    });
  }

  /** Throws if a restart since the last call has emptied the tables. */
  async checkRestarts(): Promise<void> {
    const { stage, probe, rules, first } = this.#parts;
    const restarts = stage.running.restarts?.slice(this.#checkedRestarts) ?? [];
    if (probe === null || restarts.length === 0 || this.isOver) return;
    this.#checkedRestarts += restarts.length;
    await this.#queue.run(() => this.#use(() => probe.collect()));
    await checkRestarts(probe, restarts, rules, () => (first ?? this).#usualTables());
  }

  async #usualTables(): Promise<UsualTables> {
    const { stage, probe, rules } = this.#parts;
    const { samples } = await this.readSoFar();
    const effects: string[] = [];
    for (const endpoint of new Set(samples.map((sample) => sample.endpoint)))
      effects.push(...(await this.#queue.run(() => this.effectTablesOf(endpoint))));
    // Use only what was written before the first restart, because the environment with the samples may restart too.
    const written = probe?.lastingTables(stage.running.restarts?.[0]?.fromMs ?? Infinity) ?? [];
    const isEffect = (table: string): boolean =>
      written.includes(table) &&
      (effects.includes(baseNameOf(table)) || isListed([...rules.count, ...rules.queried], { table }));
    return { written, isEffect };
  }

  /** Waits until the writes that come after a response have stopped. */
  async settle(waitsForBusy = true): Promise<void> {
    // Do not wait again for tables that were still busy after an earlier wait.
    const endless = waitsForBusy ? [] : (this.#busy ?? []);
    const { stage, first } = this.#parts;
    await this.#use(async (probe) => {
      const [lessons] = await Promise.all([(first ?? this).#lastLessons(), first && probe.collect()]);
      // Start the time limit only now, because the first read can be slow for reasons outside the service.
      const until = performance.now() + (stage.running.workers?.patterns?.size ? BACKLOG_MS : QUIET_WITHIN_MS);
      const late = lessons?.lateness;
      // Wait longer if there is no `effects` query, because then nothing else waits for a worker's effect.
      const kinds = new Set([...(late?.kinds ?? []), ...(this.strayWork?.kinds ?? [])]);
      const leastMs = this.strayWork || (kinds.size > 0 && !stage.target.file.effects) ? EFFECT_WITHIN_MS : QUIET_MS;
      const delayMs = Math.max(late?.ms ?? 0, stage.running.workers?.delayMs ?? 0);
      const quietMs = Math.min(Math.max(leastMs, 1.5 * delayMs), QUIET_MS_MAX);
      // Allow extra time for missing writes, because a service that writes in batches may pause longer than it did for
      // any sample.
      const patientUntil = performance.now() + (waitsForBusy && delayMs > QUIET_MS ? QUIET_MS_MAX : 0);
      const isPending = (): boolean => !!late && performance.now() < patientUntil && probe.awaitsLateWrite(late);
      do {
        await untilQuiet({ quietMs: () => quietMs, signal: stage.signal });
        this.#busy = [...new Set([...(await probe.collect())].filter((kind) => kinds.has(kind)).map(tableOfWork))];
      } while (isPending() || (this.#busy.some((table) => !endless.includes(table)) && performance.now() < until));
    });
  }

  read(): Promise<TableReading> {
    return this.#read(() => (this.#parts.first ?? this).#lastLessons());
  }

  /**
   * Reads the tables of the environment with the samples while requests are in flight. Only changes that name an
   * operation count.
   */
  async readSoFar(): Promise<TableReading> {
    const { untied: _, ...tied } = await this.#queue.run(() => this.#read(() => this.#learn()));
    return { ...tied, quiet: true };
  }

  /**
   * The commits of each database, without expiring rows. A group of related requests attributes them to its trials
   * itself.
   */
  async commits(): Promise<readonly (readonly Commit[])[]> {
    await this.#queue.run(() => this.#use((probe) => probe.collect()));
    const { probe, rules } = this.#parts;
    return probe?.databases.map(({ commits }) => withoutExpiring(commits, rules.count)) ?? [];
  }

  /** The rows that hold this attempt's key now, or at `untilMs`, which is a `Date.now()` time. */
  async claimRows(attempt: Attempt, untilMs?: number): Promise<readonly ClaimRow[]> {
    this.#nextCollection ??= this.#queue.run(() => {
      this.#nextCollection = null;
      return this.#use((probe) => probe.collect());
    });
    await this.#nextCollection;
    return (await this.#use(async ({ databases }) => claimRowsOf(databases, attempt, untilMs))) ?? [];
  }

  /** The current position of each database's log. */
  positions(): Promise<readonly bigint[] | undefined> {
    return this.#queue.run(() => this.#use(({ databases }) => Promise.all(databases.map(({ log }) => log.position()))));
  }

  /** The names of the watched tables, notes about unwatched data, and the error of a failed change stream. */
  get scope(): Readonly<Record<"tables" | "omitted" | "failure", readonly string[]>> {
    const { stage, probe, found } = this.#parts;
    const instead = stage.target.file.effects ? "`effects` was used instead" : "or name the effects with `effects`";
    const missing = found.missing.map((reason) => `no table was watched, because ${reason}; ${instead}`);
    const tables = probe?.databases.flatMap(({ log }) => log.tables().map(({ name }) => name)) ?? [];
    const failure =
      this.#failure === null ? [] : [`the change stream was lost, so no table was judged: ${this.#failure}`];
    return { tables: failure.length > 0 ? [] : tables, omitted: [...missing, ...found.omitted()], failure };
  }

  /** What the watch cannot see, with secrets redacted. */
  get gaps(): WatchGaps {
    const clean = (text: string): string => redacted(text, this.#parts.stage.secrets);
    const { stores = [], unread = [], missesWrites = false } = this.#parts.found.gaps();
    return {
      stores: stores.map(clean),
      missesWrites,
      unread: unread.map(({ table, command }) => ({ table: clean(table), command })),
      ...(this.#unseen.length > 0 && { unseen: this.#unseen.map(clean) }),
      isStreamLost: this.#failure !== null,
    };
  }

  /** Notes which tables the requests so far have written, although no change log shows them. */
  async findUnseenWrites(): Promise<void> {
    const found = await Promise.all(this.#parts.found.logs.map((log) => log.changedUnseen?.() ?? []));
    this.#unseen = [...new Set(found.flat())];
  }

  get hasLog(): boolean {
    return this.#parts.probe !== null;
  }

  /** The tables whose changes the change logs no longer show, named as in `tables.ignore`. */
  get lost(): readonly string[] {
    return this.#parts.probe?.databases.flatMap(({ log }) => log.lost ?? []) ?? [];
  }

  /**
   * Ends the watch and returns its calibration. Returns the error text if the stream was lost, or null if there is no
   * stream.
   */
  async handOver(): Promise<TableCalibration | string | null> {
    await this.settle();
    const found = await this.#use(async (probe) => probe.calibration());
    this.isOver = true;
    return found ?? this.#failure;
  }

  async #read(learn: () => Promise<Lessons | undefined>): Promise<TableReading> {
    const { stage, rules } = this.#parts;
    const clean = (text: string): string => redacted(text, stage.secrets);
    const spanOf = (fromMs: number, untilMs: number): Span => ({
      from: Math.floor(fromMs - this.#startMs - CLOCK_MS) * 1000,
      until: Math.ceil(untilMs - this.#startMs + CLOCK_MS) * 1000,
    });
    const found = await this.#use(async (probe) => {
      const lessons = await learn();
      await probe.collect();
      return lessons && probe.reading(lessons, { isPublic: (text) => clean(text) === text, spanOf });
    });
    const { omitted, failure } = this.scope;
    const sentences = [...omitted, ...failure].map(clean);
    const { lost } = this;
    const quiet = this.#busy?.length === 0;
    return {
      written: null,
      samples: [],
      ...found,
      quiet,
      ...(!quiet && this.#busy && { busy: this.#busy }),
      omitted: sentences,
      gaps: this.gaps,
      ...(lost.length > 0 && { lost }),
      rules,
    };
  }

  /** Learns only once. All environments must use the same lessons, so that their rows can be compared. */
  #lastLessons(): Promise<Lessons | undefined> {
    this.#lessons ??= this.#learn();
    return this.#lessons;
  }

  #learn(): Promise<Lessons | undefined> {
    return this.#use(async (probe) => {
      await probe.collect();
      return probe.lessons();
    });
  }

  /** Runs `work` on the probe. Returns undefined if there is no stream, or if it has failed. */
  async #use<Value>(work: (probe: TableProbe) => Promise<Value>): Promise<Value | undefined> {
    const { probe, stage } = this.#parts;
    if (probe === null || this.#failure !== null || this.isOver) return undefined;
    try {
      return await work(probe);
    } catch (error) {
      stage.signal.throwIfAborted();
      this.#failure = messageOf(error);
      return undefined;
    }
  }
}
