/** Collects a group's measures, such as row counts and column values, for each of its objects. */
import { measureName, type RelatedMeasure, type RelatedTrait, type RelatedTrial } from "../../../model/run/related.ts";
import { USUAL_TRIALS_MIN } from "../../../model/run/tolerances.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import type { Cell } from "./cell-reader.ts";

/**
 * A sum is rounded to this many significant digits to remove floating-point errors. A double has 15 reliable digits.
 */
const DIGITS = 12;
const BY_ROW = " by row";
const SHARED = " in two rows";

type Site = Omit<RelatedMeasure, "traits">;
export type Traits = Readonly<Partial<Record<RelatedTrait, boolean>>>;

export class Measures {
  readonly #sites = new Map<string, Site & { readonly traits: Set<RelatedTrait> }>();
  readonly #values = new Map<Trial, Map<string, (number | string)[]>>();
  /** For each column whose name suggests a secret, a map from each hash to the original number. */
  readonly #hidden = new Map<string, Map<number | string, number>>();

  readonly #countsShared: boolean;

  /** With `countsShared`, rows that share a value are also counted, such as two invoices with one number. */
  constructor(countsShared = false) {
    this.#countsShared = countsShared;
  }

  /** Records a measured value for a trial. If `value` is null, only the traits are recorded. */
  add(trial: Trial, site: Site, value: number | string | null, traits: Traits = {}): void {
    const name = measureName(site);
    const known = this.#sites.get(name) ?? { ...site, traits: new Set() };
    // The kind `step` wins, because an increment of a shared row does not depend on the object's own rows.
    this.#sites.set(name, site.kind === "step" ? { ...known, kind: "step" } : known);
    for (const [trait, has] of Object.entries(traits)) if (has) known.traits.add(trait as RelatedTrait);
    const own = this.#values.get(trial) ?? new Map<string, (number | string)[]>();
    if (value !== null) this.#values.set(trial, own.set(name, [...(own.get(name) ?? []), value]));
  }

  /** Counts one row of a table or query, or one item of a list, and records its values. */
  addRow(
    trial: Trial,
    site: Pick<Site, "source" | "place">,
    cells: ReadonlyMap<string, Cell>,
    traits: Traits = {},
  ): void {
    const all = [...cells.values()];
    const ofRow = {
      "message-id": traits["message-id"] || all.some((one) => one.isMessageId),
      substance: all.some((one) => one.isSubstance),
    };
    this.add(trial, { ...site, kind: "count" }, 1, { ...traits, ...ofRow });
    for (const [column, { value, hidden, isHours, isEnvelope, isMessageId }] of cells) {
      this.add(trial, { ...site, kind: "value", column }, value, {
        hours: isHours,
        envelope: isMessageId || isEnvelope,
      });
      const name = measureName({ ...site, kind: "value", column });
      if (hidden !== undefined) this.#hidden.set(name, (this.#hidden.get(name) ?? new Map()).set(value, hidden));
    }
  }

  get all(): Readonly<Record<string, RelatedMeasure>> {
    const all = [...this.#sites].flatMap(([name, site]) => [
      [name, { ...site, traits: [...site.traits] }],
      ...(this.#isSum(name) ? [[name + BY_ROW, { ...site, traits: [...site.traits, "by-row"] }]] : []),
      ...(this.#hasShared(name) ? [[name + SHARED, { ...site, traits: ["shared"] }]] : []),
    ]);
    return Object.fromEntries(all);
  }

  /**
   * Combines a trial's values for each measure. Numbers are summed. Texts are sorted and joined, so that row order does
   * not matter.
   */
  valuesOf(trial: Trial): RelatedTrial["values"] {
    const joined = (values: readonly (number | string)[]): number | string =>
      values.every((one) => typeof one === "number")
        ? Number(values.reduce((sum, one) => sum + one, 0).toPrecision(DIGITS))
        : values.map(String).sort().join(", ");
    const own = [...(this.#values.get(trial) ?? [])].flatMap(([name, values]) => {
      const shown = this.#shown(name, values);
      return [
        [name, joined(shown)],
        ...(this.#isSum(name) ? [[name + BY_ROW, joined(shown.map(String))]] : []),
        ...(this.#hasShared(name) ? [[name + SHARED, repeatsIn(values)]] : []),
      ];
    });
    return Object.fromEntries(own);
  }

  /**
   * Whether an object has numbers in several rows of this column. They are then also compared by row, because two
   * errors can cancel out in a sum.
   */
  #isSum(name: string): boolean {
    const isList = (values: readonly unknown[] = []): boolean =>
      values.length > 1 && values.every((one) => typeof one === "number");
    return this.#sites.get(name)?.kind === "value" && [...this.#values.values()].some((own) => isList(own.get(name)));
  }

  /**
   * Whether the column is like a serial number, with a new value for most objects, but some object has a value twice.
   */
  #hasShared(name: string): boolean {
    if (!this.#countsShared || this.#sites.get(name)?.kind !== "value") return false;
    const lists = [...this.#values.values()].map((own) => own.get(name) ?? []).filter(({ length }) => length > 1);
    const isSerial = new Set(lists.flat()).size > lists.length;
    return isSerial && lists.some((one) => repeatsIn(one) > 0) && lists.some((one) => repeatsIn(one) === 0);
  }

  /**
   * Reveals hashed numbers if the column has only a few distinct values, like `token_balance`. A real secret is the
   * same for all objects or differs for each.
   */
  #shown(name: string, values: readonly (number | string)[]): readonly (number | string)[] {
    const numbers = this.#hidden.get(name);
    if (numbers === undefined || numbers.size < 2) return values;
    const trials = [...this.#values.values()].filter((own) => own.has(name)).length;
    return numbers.size * USUAL_TRIALS_MIN > trials ? values : values.map((one) => numbers.get(one) ?? one);
  }
}

function repeatsIn(values: readonly unknown[]): number {
  return values.length - new Set(values).size;
}
