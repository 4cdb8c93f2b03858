/**
 * Finds the earlier response from which a request took a value. A long value identifies its source, and so does an id
 * that only one table can issue. A short id such as 1 occurs in many tables. Experiments then show which table is
 * meant. If they cannot, the names of the fields decide.
 */

import { onceFor } from "../../core/once-for.ts";
import { snakeCased } from "../../core/snake-cased.ts";
import { isNamedAsQuantity } from "../../model/run/usual-names.ts";
import type { HttpRequest, Responded } from "../../model/target/operation.ts";
import { startsWithDate } from "../../model/text/dates.ts";
import { mayNameId } from "../../model/text/ids.ts";
import { replyOf, type Taken, takenText } from "./action.ts";
import { type Offer, offersIn } from "./offers.ts";
import { bestOrigin, isEcho, isId } from "./origins.ts";
import { pageOffers } from "./page-offers.ts";
import type { Slot } from "./slots.ts";

export interface StoredRow {
  readonly table: string;
  /** The position of the request that has inserted the row. Undefined for seed data. */
  readonly createdIn: number | undefined;
  /** Whether the request that names the row also changes it. */
  readonly isChanged: boolean;
  /**
   * True if the id's value shows that this row's table issued it. The id in the request then certainly means this row.
   */
  readonly isCertain?: boolean;
}

/**
 * Says which table each value in a request refers to, as experiments have shown. For example, it maps the body field
 * `order` to the table `orders`. Null means that the value refers to no row.
 */
export type PlayedLinks = ReadonlyMap<string, string | null | undefined>;

export interface Answered {
  readonly request: HttpRequest;
  readonly response: Responded;
  /** Such as `POST /orders/:id/pay`. */
  readonly route: string;
  /** The rows with this primary key that the request may have used. */
  rowsWithId(id: string): readonly StoredRow[];
  readonly links?: PlayedLinks | undefined;
}

interface Offered extends Offer {
  readonly step: number;
  readonly isDecoded?: true;
}

type Piece = string | { readonly taken: Taken; readonly value: string };

/** Whether two equal values of this form are copies of each other. */
export function isDistinct(value: string): boolean {
  return value.length >= 8 && /\d|^\S{16}/.test(value) && !/^\d+\.\d+$|\s/.test(value) && !startsWithDate(value);
}

export function isAmountSlot({ kind, name }: Slot): boolean {
  return kind !== "path" && isNamedAsQuantity(name) && !mayNameId(name);
}

/** Counts the nouns that two names share, less a little for each further noun of the second name. */
export function likenessOf(name: string, other: string): number {
  const [ours, theirs] = [stemsOf(name), stemsOf(other)];
  const { length } = theirs.filter((noun) => ours.includes(noun));
  return length && length - (theirs.length - length) / 10;
}

export class ValueSources {
  readonly #all: readonly Answered[];
  readonly #takes: readonly Taken[][];

  constructor(all: readonly Answered[]) {
    this.#all = all;
    this.#takes = all.map(() => []);
  }

  /** The values that later requests take from this response. The list grows while they are linked. */
  takenFrom(step: number): Taken[] {
    return this.#takes[step] ?? [];
  }

  ofWhole(slot: Slot, step: number): Taken | undefined {
    const offer = isDistinct(slot.value) ? this.#firstOffers(slot, 0, step)[0] : this.#ofShortId(slot, step);
    return offer && this.#take(offer);
  }

  /** Splits a text around the long values of earlier responses, as in `session=…; csrf=…`. */
  inside(text: string, before: number): readonly Piece[] {
    const [longest] = this.#all
      .slice(0, before)
      .flatMap(({ response }, step) =>
        offersOf(response).flatMap((one) =>
          text.includes(one.value) && isDistinct(one.value) ? { ...one, step } : [],
        ),
      )
      .sort((one, other) => other.value.length - one.value.length);
    if (longest === undefined) return [text];
    const piece = { taken: this.#take(longest), value: longest.value };
    return text.split(longest.value).flatMap((rest, at) => [...(at > 0 ? [piece] : []), ...this.inside(rest, before)]);
  }

  #ofShortId(slot: Slot, step: number): Offered | undefined {
    const exchange = this.#all[step];
    const played = exchange?.links?.get(slot.name);
    if (exchange === undefined || played === null) return undefined;
    const rows = exchange.rowsWithId(slot.value);
    const certain = rows.find(({ table, isCertain }) => isCertain || table === played);
    if (!certain && isAmountSlot(slot)) return undefined;
    // Names only choose among the rows that have this id.
    const scoreOf = ({ table, isChanged, createdIn }: StoredRow): number =>
      100 * likenessOf(slot.name, table) + Number(isChanged) + Number(createdIn !== undefined) / 2;
    const row = certain ?? rows.toSorted((one, other) => scoreOf(other) - scoreOf(one))[0];
    if (row === undefined) return this.#byName(slot, step);
    const { createdIn } = row;
    if (createdIn === undefined) return undefined;
    const rankOf = ({ name }: Offer): number =>
      likenessOf(`${slot.name} ${row.table}`, name) - stemsOf(name).length / 10 + Number(mayNameId(name));
    const [offer] = this.#firstOffers(slot, createdIn, step).toSorted((one, other) => rankOf(other) - rankOf(one));
    const isNamed = isId(slot.name) || likenessOf(slot.name, row.table) > 0;
    return certain || slot.kind === "path" || /\D/.test(slot.value) || isNamed ? offer : undefined;
  }

  /** For an id that is no primary key, such as the number of an order, or an id inside a Redis key. */
  #byName(slot: Slot, before: number): Offered | undefined {
    if (slot.kind !== "path" && !isId(slot.name)) return undefined;
    const equal = this.#all.slice(0, before).flatMap((step, at) =>
      offersOf(step.response)
        .filter(({ value }) => value === slot.value && !isEcho(value, step.request))
        .map((offer) => ({ step, offer: { ...offer, step: at } })),
    );
    return bestOrigin(slot, equal)?.offer;
  }

  /** The places of the value in the first response that has it. */
  #firstOffers(slot: Slot, from: number, to: number): readonly Offered[] {
    for (const [step, { response }] of [...this.#all.entries()].slice(from, to)) {
      const whole = offersOf(response).filter(({ value }) => value === slot.value);
      // The `>` lets JSON count as text too, because a field may hold a URL with the value.
      const inText = () => pageOffers({ ...replyOf(response), body: `>${response.body.text}` }, [slot]);
      const found = whole.length > 0 || slot.name === "cookie" ? whole : inText();
      if (found.length > 0) return found.map((one) => ({ ...one, step }));
    }
    return [];
  }

  #take({ step, source, isDecoded }: Offered): Taken {
    const taken = { step, source, isDecoded: isDecoded === true };
    const known = this.takenFrom(step).find((one) => JSON.stringify(one) === JSON.stringify(taken));
    if (known === undefined) this.takenFrom(step).push(taken);
    return known ?? taken;
  }
}

const offersOf = onceFor((response: Responded): readonly Omit<Offered, "step">[] =>
  offersIn(replyOf(response)).flatMap((offer) => {
    const value = /[%&]/.test(offer.value) && takenText(replyOf(response), { ...offer, isDecoded: true });
    return value && value !== offer.value ? [offer, { ...offer, value, isDecoded: true as const }] : [offer];
  }),
);

function stemsOf(name: string): readonly string[] {
  const words = snakeCased(name).match(/[a-z]{3,}/g) ?? [];
  return [...new Set(words.map((word) => word.replace(/(ies|y|e?s|e)$/, "")))];
}
