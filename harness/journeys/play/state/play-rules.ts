/** Finds the `rules` of the target file that one play has broken. A rule that its checkpoint breaks does not count. */

import type { BrokenRule } from "../../../model/run/owner-rules.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { type Checkpoint, changedRows } from "./checkpoint.ts";

export class PlayRules {
  /** The result of the latest reading. */
  broken: readonly BrokenRule[] = [];
  /** The rules that held again after a later request of the journey. */
  readonly healed: string[] = [];
  readonly brokenAtStart: readonly string[];
  readonly #service: RunContext;
  readonly #excused: Set<string>;
  #readIn: Checkpoint;

  /** Call this right after the restore. Undefined if there is nothing to check. */
  static async from(service: RunContext, base: Checkpoint): Promise<PlayRules | undefined> {
    const broken = base.isEdited ? undefined : await service.state.rules?.brokenNow(service.signal);
    return broken && new PlayRules(service, base, broken);
  }

  private constructor(service: RunContext, base: Checkpoint, broken: readonly BrokenRule[]) {
    this.#service = service;
    this.#readIn = base;
    this.brokenAtStart = broken.map(({ rule }) => rule);
    this.#excused = new Set(this.brokenAtStart);
  }

  excuse(rules: Iterable<string>): void {
    for (const rule of rules) this.#excused.add(rule);
    this.broken = this.broken.filter(({ rule }) => !this.#excused.has(rule));
  }

  /** `now` is the present state of the stores. Rules that held are read again only after a change. */
  async look(now: Checkpoint): Promise<void> {
    if (now.isEdited) this.broken = [];
    else if (this.broken.length > 0 || changedRows(this.#readIn, now).length > 0) this.broken = await this.read();
    this.#readIn = now;
  }

  async read(): Promise<readonly BrokenRule[]> {
    const all = (await this.#service.state.rules?.brokenNow(this.#service.signal)) ?? [];
    return all.filter(({ rule }) => !this.#excused.has(rule));
  }

  /**
   * Backdating moves only some timestamps, so that a payment may precede its order. A rule that has held so far no longer
   * counts if `backdate` breaks it, or if it compares one of the moved columns, which `backdate` returns.
   */
  async across(backdate: () => Promise<readonly string[]>): Promise<void> {
    const before = await this.read();
    const sites = await backdate();
    if (sites.length === 0) return;
    const ofTimes = Object.entries(this.#service.target.file.rules ?? {}).flatMap(([name, rule]) =>
      comparesAny(typeof rule === "string" ? rule : rule.sql, sites) ? name : [],
    );
    const after = (await this.read()).map(({ rule }) => rule);
    this.excuse([...ofTimes, ...after].filter((name) => before.every(({ rule }) => rule !== name)));
  }
}

/** Whether the query uses the value at a site such as `jobs.run_at` or `jobs.data/until`. A test for null does not. */
export function comparesAny(sql: string, sites: readonly string[]): boolean {
  const words = sql
    .toLowerCase()
    .replaceAll(/\w+["`]?\s+is\s+(not\s+)?null/g, "")
    .split(/[^\p{L}\p{N}_]+/u);
  return sites.some((site) => words.includes(site.toLowerCase().replace(/^.*[./]/, "")));
}
