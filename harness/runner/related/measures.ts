/** The measures of a group, and their values for each of its objects. */
import type { RelatedMeasure, RelatedTrait, RelatedTrial } from "../../model/run/related.ts";
import type { Cell } from "./cell-reader.ts";
import type { Trial } from "./trial.ts";

/** A double has 15 reliable digits. Rounding removes the noise of a sum. */
const DIGITS = 12;
const STATE_COLUMN = /status|state/i;

type Site = Omit<RelatedMeasure, "traits">;
export type Traits = Readonly<Partial<Record<RelatedTrait, boolean>>>;

export class Measures {
  readonly #sites = new Map<string, Site & { readonly traits: Set<RelatedTrait> }>();
  readonly #values = new Map<Trial, Map<string, (number | string)[]>>();

  /** A null value only notes the traits. */
  add(trial: Trial, site: Site, value: number | string | null, traits: Traits = {}): void {
    const name = nameOf(site);
    const known = this.#sites.get(name) ?? { ...site, traits: new Set() };
    // What is added to a shared row does not depend on the rows of the object.
    this.#sites.set(name, site.kind === "step" ? { ...known, kind: "step" } : known);
    for (const [trait, has] of Object.entries(traits)) if (has) known.traits.add(trait as RelatedTrait);
    const own = this.#values.get(trial) ?? new Map<string, (number | string)[]>();
    if (value !== null) this.#values.set(trial, own.set(name, [...(own.get(name) ?? []), value]));
  }

  /** One row of a table or a query, or one item of a list. */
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
    for (const [column, { value, isHours, isEnvelope, isMessageId }] of cells) {
      const envelope = isMessageId || (isEnvelope && !STATE_COLUMN.test(column));
      this.add(trial, { ...site, kind: "value", column }, value, { hours: isHours, envelope });
    }
  }

  get all(): Readonly<Record<string, RelatedMeasure>> {
    return Object.fromEntries([...this.#sites].map(([name, site]) => [name, { ...site, traits: [...site.traits] }]));
  }

  /** Numbers are added up. Texts are listed, whatever the order of their rows. */
  valuesOf(trial: Trial): RelatedTrial["values"] {
    const joined = (values: readonly (number | string)[]): number | string =>
      values.every((one) => typeof one === "number")
        ? Number(values.reduce((sum, one) => sum + one, 0).toPrecision(DIGITS))
        : values.map(String).sort().join(", ");
    return Object.fromEntries([...(this.#values.get(trial) ?? [])].map(([name, values]) => [name, joined(values)]));
  }
}

function nameOf({ source, place, column }: Site): string {
  if (column === undefined) return place;
  return source === "read" ? `${column || "the value"} of ${place}` : `${place}.${column}`;
}
