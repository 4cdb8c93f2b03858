/**
 * Watches the tables and calls of a load, in the judge's thread. It assigns ("books") each change and call to its
 * operation a few seconds later, when the histories contain that operation's names. Until a window is final, it gets
 * the same kind of readings as a run.
 */

import type { Event, StageName } from "../../model/run/event.ts";
import type { Share } from "../../model/run/footprint.ts";
import type { Shard } from "../../model/run/shard.ts";
import { BOOKING_LAG_MICROS, COMMIT_CLOCK_MS } from "../../model/run/tolerances.ts";
import type { Span } from "../../model/run/writes.ts";
import type { Micros } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { ChangeStreams } from "./change-streams.ts";
import { Conservation, type Suspects } from "./conservation.ts";
import { type AttemptListener, type SentOperation, SentOperations } from "./sent-operations.ts";
import { StreamedCalls } from "./streamed-calls.ts";
import { StreamedTables } from "./streamed-tables.ts";
import type { WatchParts } from "./watch-parts.ts";
import type { WatchSettings } from "./watch-settings.ts";

/** One step processes at most this much time, so that memory stays bounded when the watcher falls behind. */
const STEP_MICROS = 15_000_000;

export interface WatchContext {
  readonly runId: string;
  readonly shard: Shard;
  readonly directory: string;
  readonly stage: StageName;
  readonly secrets: readonly string[];
  now(): Micros;
}

export class LoadWatch implements AsyncDisposable {
  /** All changes and calls up to this time have been processed. */
  bookedUntil: Micros = 0;
  readonly settings: WatchSettings;
  readonly parts: WatchParts;
  readonly streams: ChangeStreams;
  /** `tables` and `calls` are null if there is nothing of that kind to watch. */
  readonly tables: StreamedTables | null;
  readonly calls: StreamedCalls | null;
  /** When the service last did work for an operation, by the `place` of `WatchParts.noteWork`. */
  readonly #workedAt = new Map<string, Micros>();
  readonly #context: WatchContext;
  /** When the load began, by `Date.now()`. */
  #startMs = 0;

  private constructor(settings: WatchSettings, context: WatchContext, streams: ChangeStreams) {
    const { runId, shard, directory, secrets } = context;
    const listeners: AttemptListener[] = [];
    this.settings = settings;
    this.streams = streams;
    this.#context = context;
    this.parts = {
      runId,
      shard,
      withSetup: settings.withSetup,
      changed: new Set(),
      conservation: new Conservation(),
      sent: new SentOperations(directory, runId, listeners),
      noteWork: (place, at) => this.#workedAt.set(place, Math.max(at, this.#workedAt.get(place) ?? at)),
      spanOf: (fromMs, untilMs) => this.#spanOf(fromMs, untilMs),
      clean: (text) => redacted(text, secrets),
    };
    const { calibration } = settings.tables;
    const hasTables = typeof calibration === "object" && calibration !== null && streams.found.logs.length > 0;
    this.tables = hasTables
      ? new StreamedTables(
          calibration,
          streams.found.logs.flatMap((log) => log.tables()),
          this.parts,
        )
      : null;
    this.calls = settings.calls && new StreamedCalls(settings.calls, this.parts);
    listeners.push(...[this.tables, this.calls].filter((one) => one !== null));
  }

  /** Opens the change streams. Call this before the first request of the load. */
  static async open(settings: WatchSettings, context: WatchContext): Promise<LoadWatch> {
    return new LoadWatch(settings, context, await ChangeStreams.open(settings.tables));
  }

  /**
   * Processes the next few seconds, up to `time`. Returns false if there is nothing to process yet. `isOver` means that
   * all windows are closed, so no new operation will appear.
   */
  async advance(time: Micros, isOver: boolean): Promise<boolean> {
    const { sent } = this.parts;
    if (this.#isBlind) {
      const isLater = time > this.bookedUntil;
      this.bookedUntil = time;
      return isLater;
    }
    // Takes the best of three readings. A delay between reading the two clocks would make every commit look later, so a
    // setup's write could count as the operation's.
    this.#startMs = Math.max(...[1, 2, 3].map(() => Date.now() - this.#context.now() / 1000));
    const wanted = Math.min(this.bookedUntil + STEP_MICROS, isOver ? time : time - BOOKING_LAG_MICROS);
    sent.readUntil(wanted + BOOKING_LAG_MICROS);
    // Stays behind the latest recorded event, because a stalled generator has not yet written its latest requests.
    const until = isOver || sent.latestAt > wanted ? wanted : sent.latestAt - BOOKING_LAG_MICROS;
    if (until <= this.bookedUntil) return false;
    const msOf = (at: Micros): number => this.#startMs + at / 1000;
    while (this.streams.readUntilMs < msOf(Math.min(until + BOOKING_LAG_MICROS, time))) await this.streams.readMore();
    for (const [due, later] of this.streams.take(msOf(until))) this.tables?.book(due, later);
    this.calls?.bookUntil(until);
    this.bookedUntil = until;
    return true;
  }

  /**
   * The events to append to a closed window's history: its table changes, outgoing calls, and relevant later faults.
   */
  eventsOf(window: number): readonly Event[] {
    if (this.#isBlind) return [];
    const { sent, changed } = this.parts;
    const { stage, now } = this.#context;
    const at = now();
    sent.complete(window);
    changed.delete(window);
    const reading = this.tables?.readingOf(window, this.settings.tables.rules);
    const { lost } = this.streams;
    const outbound = this.calls?.outboundOf(window);
    // Includes faults from after the window closed, because they may explain why one of its background jobs repeated a
    // call.
    const faults = sent.faultsAfter(window);
    const isAffected = outbound?.calls.some((call) => call.at > (faults[0]?.at ?? Infinity));
    return [
      ...(isAffected ? faults : []),
      ...(outbound ? [{ type: "calls", at, stage, outbound } as const] : []),
      ...(reading
        ? [
            {
              type: "written",
              at,
              stage,
              reading:
                this.streams.failure === null
                  ? { ...reading, ...(lost.length > 0 && { lost }) }
                  : { ...reading, written: null },
            } as const,
          ]
        : []),
    ];
  }

  /**
   * Records how many changes a window's operations are expected to make (`shares`). Call this after each new verdict on
   * the window, until it is final.
   */
  noteShares(window: number, shares: readonly Share[]): void {
    const { sent, conservation } = this.parts;
    const all = [...sent.operationsOf(window).values()];
    // How many extra executions the operation can explain: one per retry, plus one if the service may have retried
    // internally after an error or a fault.
    const furtherOf = (one: SentOperation): number =>
      one.attempts - (one.isInterrupted || sent.hasFault(window) ? 0 : 1);
    const suspectsAmong = (some: readonly SentOperation[]): Suspects => ({
      operations: some.length,
      executions: some.reduce((sum, one) => sum + furtherOf(one), 0),
      retries: some.reduce((sum, one) => sum + one.attempts - 1, 0),
    });
    const suspects = all.filter((one) => furtherOf(one) > 0);
    const interrupted = suspectsAmong(all.filter((one) => one.isInterrupted));
    const openedAt = sent.openedAtOf(window) - COMMIT_CLOCK_MS * 1000;
    conservation.setWindow(window, { openedAt, shares, suspects: suspectsAmong(suspects), interrupted }, suspects);
  }

  /**
   * How long the service has done no work for an operation. With `withUntied`, work that matches no operation counts
   * too.
   */
  idleMs(withUntied: boolean): number {
    return Math.min(
      ...["tied", ...(withUntied ? this.parts.conservation.places : [])].map((one) => this.idleMsAt(one)),
    );
  }

  /** `place` has the same meaning as in `WatchParts.noteWork`. */
  idleMsAt(place: string): number {
    return (this.bookedUntil - (this.#workedAt.get(place) ?? -Infinity)) / 1000;
  }

  isInterrupted(window: number): boolean {
    return [...this.parts.sent.operationsOf(window).values()].some((one) => one.isInterrupted);
  }

  /** Frees these final windows. Later changes and calls for them count only in the totals of the whole load. */
  forget(windows: readonly number[]): void {
    if (windows.length === 0) return;
    for (const window of windows) this.parts.sent.forget(window);
    this.tables?.forget();
    this.calls?.forget();
  }

  /**
   * True if there is no change stream, no mock, and no job that is retried after a fault. The windows then need not be
   * read.
   */
  get #isBlind(): boolean {
    return this.calls === null && this.streams.found.logs.length === 0 && this.settings.comesBackMs === null;
  }

  #spanOf(fromMs: number, untilMs: number): Span {
    return {
      from: Math.floor(fromMs - this.#startMs - COMMIT_CLOCK_MS) * 1000,
      until: Math.ceil(untilMs - this.#startMs + COMMIT_CLOCK_MS) * 1000,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.settings.calls?.port.close();
    await this.streams[Symbol.asyncDispose]();
  }
}
