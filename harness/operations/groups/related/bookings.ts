/**
 * Attributes ("books") table changes and calls to the object of a trial: by a marker or id if they contain one, and
 * otherwise by time. Only one object has requests in flight at any moment.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { grouped } from "../../../core/grouped.ts";
import { namesInText } from "../../../service/mocks/names.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import type { Commit, RowChange } from "../../../service/stores/changes/change-log.ts";
import { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { differencesOf } from "../../probes/tables/differences.ts";
import { changesByOperation } from "../../probes/tables/row-owners.ts";
import type { Stage } from "../../run/stage.ts";
import { withoutLogs } from "./file-changes.ts";

/** How long to wait after a response, because a handler may write its log right after it. */
const AFTER_RESPONSE_MS = 5;
const LOOK_EVERY_MS = 50;
/**
 * The longest wait for background work to stop. It is long, because a worker may take only one job every two seconds.
 */
const QUIET_WITHIN_MS = 120_000;
/** Work that names no object and lasts this long is the service's background activity. */
const BACKGROUND_MS = 6_000;
/**
 * The first object may insert a row that all objects share. A row counts as shared if it changes during this many
 * trials.
 */
const SHARED_FROM = 5;

/** A span of time that lasts until the next window begins. */
interface Window {
  readonly trial: Trial | null;
  /** Which requests are in flight during this window: the setup's, the group's messages, or none. */
  readonly phase: "setup" | "members" | "nothing";
  /** The position of each change log when the window began. */
  readonly positions: readonly bigint[];
  readonly at: number;
}

export interface Booking {
  /** Null if the write names no object and came while no trial was running. */
  readonly trial: Trial | null;
  readonly isNamed: boolean;
  /** The write came while no request about its object was in flight. */
  readonly isLate: boolean;
  /** The write came after its trial had ended. */
  readonly isOverdue: boolean;
  /** The `performance.now` time of the write. */
  readonly at: number;
}

export type BookedChange = Booking & { readonly change: RowChange; readonly commit: Commit };
export type BookedCall = Booking & { readonly call: SeenCall };

type Activity = Booking & { readonly place: string; readonly write: object };

export class Bookings {
  /** The commits of each database that `activity` has read so far. */
  commits: readonly (readonly Commit[])[] = [];
  /** Tables and routes that change all the time. Their writes are ignored unless they name an object. */
  readonly background = new Set<string>();
  /**
   * The group's members process all due items, like a scheduled job. Their writes to objects of finished trials are
   * ignored.
   */
  takesAll = false;
  /** The changes that were ignored because of `takesAll`. */
  readonly ofLaterRuns = new WeakSet<RowChange>();
  readonly #stage: Stage;
  /** For each database, the number of commits before this group began. Those commits are skipped. */
  readonly #earlier: readonly number[];
  readonly #trials: Trial[] = [];
  readonly #windows: Window[] = [];
  readonly #firstCall: number;
  readonly #seen = new WeakSet<object>();
  /** The time of the latest change or call that contained an object's marker or id. */
  #namedAt = 0;
  /** The cached result of `activity`. `size` counts its inputs, and shows when the cache is out of date. */
  #known: { readonly size: number; readonly activity: readonly Activity[] } = { size: 0, activity: [] };

  static async begin(stage: Stage): Promise<Bookings> {
    const earlier = (await stage.state.tables?.commits()) ?? [];
    return new Bookings(
      stage,
      earlier.map(({ length }) => length),
    );
  }

  private constructor(stage: Stage, earlier: readonly number[]) {
    this.#stage = stage;
    this.#earlier = earlier;
    this.#firstCall = stage.running.dependencies?.log.calls.length ?? 0;
  }

  get objectCount(): number {
    return this.#trials.length;
  }

  add(trial: Trial): void {
    this.#trials.push(trial);
  }

  /** Attributes writes during `work` to the trial, and also later writes until another trial begins. */
  async during<Value>(trial: Trial, work: () => Promise<Value>, phase: Window["phase"] = "members"): Promise<Value> {
    await this.#open(trial, phase);
    const value = await work();
    await this.#open(trial, "nothing");
    return value;
  }

  /** Runs `work` without attributing its writes to a trial by their time. */
  async outside(work: () => Promise<void>): Promise<void> {
    await this.#open(null, "members");
    await work();
    await this.idle();
  }

  afterResponse(): Promise<void> {
    return sleep(AFTER_RESPONSE_MS);
  }

  /** Ends the current trial's time window. Later changes are attributed only by the marker or id that they contain. */
  idle(): Promise<void> {
    return this.#open(null, "nothing");
  }

  /** Waits until nothing has happened for `quietMs`. Returns false if the work did not stop. */
  async untilQuiet(quietMs: number): Promise<boolean> {
    const from = performance.now();
    for (;;) {
      const now = performance.now();
      const recent = (await this.activity()).filter(({ at }) => at > now - quietMs);
      if (recent.length === 0 && now - from >= quietMs) return true;
      if (now - from > QUIET_WITHIN_MS + quietMs) return false;
      const namedAt = Math.max(from, this.#namedAt);
      if (now - namedAt > BACKGROUND_MS + quietMs) for (const { place } of recent) this.background.add(place);
      await sleep(Math.max(LOOK_EVERY_MS, quietMs / 10), undefined, { signal: this.#stage.signal });
    }
  }

  /** The changes and calls that count as work. Timestamp updates and cleanups do not. */
  async activity(): Promise<readonly Activity[]> {
    const read = (await this.#stage.state.tables?.commits()) ?? [];
    this.commits = read.map((commits, index) => commits.slice(this.#earlier[index]));
    const sizes = [...this.commits, this.#stage.running.dependencies?.log.calls ?? []].map(({ length }) => length);
    const size = sizes.reduce((sum, one) => sum + one, this.background.size);
    if (size === this.#known.size) return this.#known.activity;
    const isWork = ({ change, commit, isNamed }: BookedChange): boolean =>
      isNamed || differencesOf(change, commit.atMs).length > 0;
    const all = [
      ...this.changes().flatMap((one) =>
        isWork(one) ? { ...one, place: one.change.table.name, write: one.change } : [],
      ),
      ...this.calls().map((one) => ({ ...one, place: one.call.route, write: one.call })),
    ];
    this.#namedAt = all.reduce((last, { at, isNamed }) => (isNamed ? Math.max(last, at) : last), 0);
    this.#known = { size, activity: all };
    return all;
  }

  /** Returns the tables and dependency routes that were written since the previous call of this method or `newWork`. */
  async newPlaces(): Promise<readonly string[]> {
    return (await this.newWork()).map(({ place }) => place);
  }

  async newWork(): Promise<readonly Activity[]> {
    const fresh = (await this.activity()).filter(({ write }) => !this.#seen.has(write));
    for (const { write } of fresh) this.#seen.add(write);
    return fresh;
  }

  /** The changes with their trials, in the order of each log. */
  changes(): readonly BookedChange[] {
    const names = new OperationNames(this.#stage.runId);
    for (const { marker, values, messages } of this.#trials) {
      for (const name of [...Object.values(values), ...messages.flatMap(({ id }) => id ?? [])])
        names.noteSetup(marker, String(name));
    }
    const byMarker = new Map(this.#trials.map((trial) => [trial.marker, trial]));
    const clockMs = Date.now() - performance.now();
    const all = this.commits.flatMap((commits, index) => {
      const windowOf = ({ position }: Commit) =>
        this.#windows.findLast((one) => (one.positions[index] ?? 0n) < position);
      const owners = new Map<RowChange, Trial | undefined>();
      for (const [marker, owned] of changesByOperation(commits, names, new Map())) {
        const trial = byMarker.get(marker);
        for (const same of grouped(owned, ({ change }) => change.table.name).values()) {
          const others = new Set(same.map(({ commit }) => windowOf(commit)?.trial));
          const isShared = !this.takesAll && trial === this.#trials[0] && others.size >= SHARED_FROM;
          if (!isShared) for (const { change } of same) owners.set(change, trial);
        }
      }
      return commits.flatMap((commit) => {
        const window = windowOf(commit);
        return commit.changes.flatMap((change) => {
          const owner = owners.get(change);
          if (this.#isOfLaterRun(owner, window)) {
            this.ofLaterRuns.add(change);
            return [];
          }
          // Skip changes of an earlier group, and background activity.
          if (owner === undefined && (owners.has(change) || this.background.has(change.table.name))) return [];
          return { ...bookingOf(owner, window, commit.atMs - clockMs), change, commit };
        });
      });
    });
    const { target, state } = this.#stage;
    return withoutLogs(all, target.file.tables?.count ?? [], state.tables?.lost ?? []);
  }

  /** Returns the outgoing calls that write, each with its trial. */
  calls(): readonly BookedCall[] {
    const named = this.#trials.flatMap((trial) => {
      const texts = [trial.marker, ...Object.values(trial.values), ...trial.messages.map(({ id }) => id)];
      return namesInText(texts.join(" ")).map((name) => ({ name, trial }));
    });
    const owners = grouped(named, ({ name }) => name);
    const calls = this.#stage.running.dependencies?.log.calls.slice(this.#firstCall) ?? [];
    return calls.flatMap((call) => {
      const [owner] = call.names.flatMap((name) => (owners.get(name)?.length === 1 ? (owners.get(name) ?? []) : []));
      const isWork = call.noun !== null || call.result === "undeclared";
      if (!isWork || (owner === undefined && this.background.has(call.route))) return [];
      const window = this.#windows.findLast(({ at }) => at <= call.at);
      return this.#isOfLaterRun(owner?.trial, window) ? [] : { ...bookingOf(owner?.trial, window, call.at), call };
    });
  }

  #isOfLaterRun(owner: Trial | undefined, window: Window | undefined): boolean {
    if (!this.takesAll || window?.phase !== "members") return false;
    return window.trial === null || (owner !== undefined && owner !== window.trial);
  }

  async #open(trial: Trial | null, phase: Window["phase"]): Promise<void> {
    const at = performance.now();
    const positions = (await this.#stage.state.tables?.positions()) ?? [];
    this.#windows.push({ trial, phase, positions, at });
  }
}

function bookingOf(owner: Trial | undefined, window: Window | undefined, at: number): Booking {
  const trial = owner ?? window?.trial ?? null;
  const isOverdue = window !== undefined && (trial === null || trial !== window.trial);
  return {
    trial,
    isNamed: owner !== undefined,
    isLate: isOverdue || (window?.phase ?? "nothing") === "nothing",
    isOverdue,
    at,
  };
}
