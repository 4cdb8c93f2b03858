/**
 * Caches what was learned from the first evaluation of a history. The self-check judges many variants that differ in a
 * few writes, so only the tables of those writes are learned again.
 */
import { remembered } from "../../../core/remembered.ts";
import type { StageName } from "../../../model/run/event.ts";
import type { ScenarioFacts } from "../../../model/run/history.ts";
import type { Site, Untied, Write } from "../../../model/run/writes.ts";
import { idOf, type Measure } from "./measures.ts";
import type { Bookings } from "./windows.ts";
import type { WrittenUse } from "./written-uses.ts";

export class Memory {
  readonly #uses = new Map<ScenarioFacts, readonly WrittenUse[]>();
  readonly #untied = new Map<StageName, readonly Untied[]>();
  readonly #measures = new Map<string, Measure>();
  readonly #bookings = new Map<string, Bookings | null>();
  /** These two fields describe the variant that is being judged. */
  readonly #changedTables = new Set<string>();
  readonly #changedUses = new Map<WrittenUse, WrittenUse>();

  beginReading(): void {
    this.#changedTables.clear();
    this.#changedUses.clear();
  }

  noteUntied(stage: StageName, untied: readonly Untied[]): void {
    const first = remembered(this.#untied, stage, () => untied);
    for (const { writes } of differenceOf(first, untied)) this.#noteChanged(writes);
  }

  usesOf(
    scenario: ScenarioFacts,
    byReference: ReadonlyMap<string, readonly Write[]>,
    learn: () => readonly WrittenUse[],
  ): readonly WrittenUse[] {
    return remembered(this.#uses, scenario, learn).map((first) => {
      const writes = byReference.get(first.reference) ?? [];
      const changed = differenceOf(first.writes, writes);
      if (changed.length === 0) return first;
      const use = { ...first, writes };
      this.#noteChanged(changed);
      this.#changedUses.set(first, use);
      return use;
    });
  }

  measureOf(endpoint: string, site: Site, learn: () => Measure): Measure {
    if (this.#changedTables.has(site.table)) return learn();
    return remembered(this.#measures, `${endpoint}\0${idOf(site)}`, learn);
  }

  bookingsOf(site: Site, learn: () => Bookings | null): Bookings | null {
    if (this.#changedTables.has(site.table)) return learn();
    const first = remembered(this.#bookings, idOf(site), learn);
    return first && new Map([...first].map(([use, booking]) => [this.#changedUses.get(use) ?? use, booking]));
  }

  #noteChanged(writes: readonly Write[]): void {
    for (const { table } of writes) this.#changedTables.add(table);
  }
}

/** The items that are in only one of the two lists. */
function differenceOf<One>(one: readonly One[], other: readonly One[]): readonly One[] {
  if (one === other) return [];
  const [ones, others] = [new Set(one), new Set(other)];
  return [...one.filter((item) => !others.has(item)), ...other.filter((item) => !ones.has(item))];
}
