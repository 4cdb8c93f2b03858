/**
 * Checks the target file's `rules` in one environment. A rule may be violated briefly between two commits, so reads
 * during the run only record when each row appeared. A row is a violation if it remains after all work has ended.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { grouped } from "../../../core/grouped.ts";
import { SerialQueue } from "../../../core/serial-queue.ts";
import {
  type BrokenRule,
  type RuleReading,
  type RuleRow,
  type RuleRows,
  rowsText,
} from "../../../model/run/owner-rules.ts";
import {
  EFFECT_WITHIN_MS,
  QUIET_READINGS_MS,
  RULE_QUERY_MS,
  WORKER_BACKLOG_MS,
} from "../../../model/run/tolerances.ts";
import { onlyTableOf } from "../../../model/target/rule-sql.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { probeDirectory } from "../../../service/running-target.ts";
import type { Row } from "../../../service/stores/reading.ts";
import { ruleRowOf } from "../../probes/rule-rows.ts";
import type { StageParts } from "../stage-parts.ts";
import { type PlacedRule, placedRules, ruleMistake } from "./placed-rules.ts";
import { type RuleReader, type RuleResult, readRules } from "./read-rules.ts";
import { type Sighting, Sightings, spanOf, textOfRow } from "./sightings.ts";

/** How many of the rows that appear between two reads are recorded. The others are only counted. */
const ROWS_RECORDED_MAX = 20;
/** How long to retry a failing query. A database that a fault restarted needs time to accept connections. */
const FAILING_MS = 2_000;

/**
 * For each row, the target whose run reported it. A service at `urls` keeps its rows, and the next part of the target
 * file must not treat them as a configuration error.
 */
const reportedBy = new Map<string, string>();

type Parts = Pick<StageParts, "target" | "secrets" | "now"> & {
  readonly running: Pick<StageParts["running"], "databases" | "names" | "folder">;
};
type Failed = Extract<RuleResult, { failure: string }>;

interface Waited {
  readonly failed: Failed | undefined;
  /** Rows were still disappearing at the time limit. */
  readonly isChanging: boolean;
}

export class RuleWatch {
  readonly #parts: Parts;
  readonly #limitMs: number;
  #watched: ReadonlyMap<PlacedRule, Sightings> = new Map();
  readonly #queue = new SerialQueue();
  /** A query has timed out. Further reads during the run are skipped, because each would time out too. */
  #isSlow = false;
  /** The rules whose latest query failed. Their stored rows are out of date. */
  #unread: readonly PlacedRule[] = [];

  /** `limitMs` is the timeout of one query. */
  constructor(parts: Parts, limitMs = RULE_QUERY_MS) {
    this.#parts = parts;
    this.#limitMs = limitMs;
  }

  /** Call this method before the first request. Throws a `usage` failure for a rule that fails or returns rows. */
  async begin(signal: AbortSignal): Promise<void> {
    const { target, running } = this.#parts;
    this.#watched = new Map(placedRules(target, running.databases).map((rule) => [rule, new Sightings()]));
    let failed = await this.#read(signal);
    const { name } = target.file;
    for (const [rule, one] of this.#unreported()) one.isReported = (reportedBy.get(nameOf(rule, one)) ?? name) !== name;
    const since = this.#parts.now();
    // Wait for rows to disappear. The service may still be writing its initial data, or other clients may be using it.
    failed ??= (await this.#outwait(EFFECT_WITHIN_MS, since, signal)).failed;
    if (failed !== undefined) throw ruleMistake(target, failed.rule.name, this.#problemOf(failed));
    const [first] = this.#take(since);
    for (const sightings of this.#watched.values()) sightings.gone = undefined;
    if (first === undefined) return;
    const fix = "correct the data, or narrow the query to what is wrong. A count needs `having count(*) > 0`";
    const problem = `found ${rowsText(first.rows, first.count)} before the first request, expected no row: ${fix}`;
    throw ruleMistake(target, first.rule, problem);
  }

  /** Records the current rows, so that a later violation can say when they appeared. */
  async look(signal: AbortSignal): Promise<void> {
    if (!this.#isSlow) await this.#read(signal);
  }

  /** Like `look`, but retries a failed query and reports it, because rules must be readable after a scenario. */
  async afterScenario(signal: AbortSignal): Promise<RuleReading> {
    if (this.#isSlow) return { failure: "an earlier query of a rule ran into its time limit" };
    return { failure: this.#textOf(await this.#readPatiently(signal)) };
  }

  /**
   * Call this method when the work has settled. A new row is a violation if it stays for `quietMs` during which no
   * other row disappears.
   */
  async settled(quietMs: number, signal: AbortSignal): Promise<RuleReading> {
    const unread = await this.#readPatiently(signal);
    const since = this.#parts.now();
    const { failed = unread, isChanging } = await this.#outwait(quietMs, since, signal);
    const standing = isChanging ? [] : this.#take(since);
    this.#remember();
    const gone = [...this.#watched].flatMap(([{ name: rule }, sightings]) => {
      const { gone: one } = sightings;
      sightings.gone = undefined;
      return one ? { rule, row: this.#shown(one.row), lastedMs: Math.floor(spanOf(one) / 1000) } : [];
    });
    const changing = isChanging ? `rows of the rules were still going away after ${WORKER_BACKLOG_MS / 1000} s` : null;
    return { failure: this.#textOf(failed) ?? changing, standing, gone };
  }

  /**
   * Reads the rules without remembering their rows, for a journey, which restores the stores before each trial.
   * Throws a `usage` failure if a query keeps failing.
   */
  async brokenNow(signal: AbortSignal): Promise<readonly BrokenRule[]> {
    const { target, running } = this.#parts;
    for (const end = performance.now() + FAILING_MS; ; await sleep(QUIET_READINGS_MS, undefined, { signal })) {
      const results = await readRules(placedRules(target, running.databases), this.#readerWith(signal));
      const failed = results.find((result) => "failure" in result);
      if (failed === undefined) return results.flatMap((result) => this.#brokenIn(result) ?? []);
      if (performance.now() > end) throw ruleMistake(target, failed.rule.name, this.#problemOf(failed));
    }
  }

  #brokenIn(result: RuleResult): BrokenRule | undefined {
    if (!("rows" in result) || result.rows.length === 0) return undefined;
    const rows = result.rows.slice(0, ROWS_RECORDED_MAX).map((row) => this.#shown(row));
    return { rule: result.rule.name, table: onlyTableOf(result.rule.sql), count: result.rows.length, rows };
  }

  /**
   * Repeats the queries until the violating rows seen by the time `since` are gone, or until no row has disappeared for
   * `quietMs`.
   */
  async #outwait(quietMs: number, since: number, signal: AbortSignal): Promise<Waited> {
    const count = (): number => this.#unreported(since).length;
    const limit = performance.now() + quietMs + WORKER_BACKLOG_MS;
    let failed: Failed | undefined;
    for (let end = performance.now() + quietMs; count() > 0 && performance.now() < end; ) {
      const before = count();
      await sleep(QUIET_READINGS_MS, undefined, { signal });
      failed = await this.#readPatiently(signal);
      if (count() < before) end = performance.now() + quietMs;
      if (count() > 0 && end > limit) return { failed, isChanging: true };
    }
    return { failed, isChanging: false };
  }

  #unreported(seenBy = Infinity): readonly (readonly [PlacedRule, Sighting])[] {
    return [...this.#watched]
      .filter(([rule]) => !this.#unread.includes(rule))
      .flatMap(([rule, { unreported }]) => unreported.map((one) => [rule, one] as const))
      .filter(([, { seenAt }]) => seenAt <= seenBy);
  }

  /** Returns the unreported rows that have been present since `since`, and marks them as reported. */
  #take(since: number): readonly RuleRows[] {
    const all = this.#unreported(since);
    for (const [, one] of all) one.isReported = true;
    return [...grouped(all, ([{ name }, { seenAt }]) => `${seenAt} ${name}`).values()].map((same) => {
      const [[{ name, sql }, { absentAt, seenAt }]] = same;
      const rows = same.slice(0, ROWS_RECORDED_MAX).map(([, { row }]) => this.#shown(row));
      return { rule: name, table: onlyTableOf(sql), absentAt, seenAt, count: same.length, rows };
    });
  }

  #remember(): void {
    const { start, name } = this.#parts.target.file;
    if (start !== undefined) return;
    for (const [rule, { reported }] of this.#watched) {
      for (const row of reported.map((one) => nameOf(rule, one))) reportedBy.set(row, reportedBy.get(row) ?? name);
    }
  }

  async #readPatiently(signal: AbortSignal): Promise<Failed | undefined> {
    for (const end = performance.now() + FAILING_MS; ; await sleep(QUIET_READINGS_MS, undefined, { signal })) {
      const failed = await this.#read(signal);
      this.#isSlow ||= failed?.isSlow === true;
      if (failed === undefined || performance.now() > end) return failed;
    }
  }

  /** Reads all rules, and resolves to the first that failed. Reads from parallel scenarios are queued. */
  #read(signal: AbortSignal): Promise<Failed | undefined> {
    const { now } = this.#parts;
    return this.#queue.run(async () => {
      const from = now();
      const results = await readRules([...this.#watched.keys()], this.#readerWith(signal));
      const at = now();
      for (const result of results) if ("rows" in result) this.#watched.get(result.rule)?.note(result.rows, from, at);
      const failed = results.filter((result) => "failure" in result);
      this.#unread = failed.map(({ rule }) => rule);
      return failed[0];
    });
  }

  #readerWith(signal: AbortSignal): RuleReader {
    const { target, running } = this.#parts;
    const directory = probeDirectory(target.directory, running);
    return { directory, names: running.names, limitMs: this.#limitMs, signal };
  }

  #shown(row: Row): RuleRow {
    return ruleRowOf(row, this.#parts.secrets, this.#parts.target.file.redact);
  }

  #textOf(failed: Failed | undefined): string | null {
    if (failed === undefined) return null;
    const why = failed.isSlow ? `it took more than ${this.#limitMs / 1000} s` : failed.failure;
    return redacted(`the rule ${failed.rule.name} could not be read: ${why}`, this.#parts.secrets);
  }

  #problemOf({ failure, isSlow }: Failed): string {
    if (isSlow)
      return `found no result after ${this.#limitMs / 1000} s, expected a faster query: narrow it, or add an index`;
    const fix = "expected one query that only reads: correct its SQL, or name its database with `on`";
    return `found the error "${redacted(failure, this.#parts.secrets)}", ${fix}`;
  }
}

function nameOf({ name, url }: PlacedRule, { row }: Sighting): string {
  return `${name}\n${url}\n${textOfRow(row)}`;
}
