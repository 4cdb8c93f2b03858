/**
 * Learns by experiment which response fields are the result of a route. Two baselines with different id counters show
 * which values are generated, and where they are stored. A clean repeat then shows which of them are only trace ids.
 */

import { grouped } from "../../../core/grouped.ts";
import { isLargeCell } from "../../../model/run/large-cells.ts";
import type { ResultField } from "../../../model/run/route-facts.ts";
import { hasText } from "../../../model/run/row-search.ts";
import { SMALL_NUMBER_MAX } from "../../../model/run/tolerances.ts";
import { byNearness, isVolatileField, traceFieldsOf } from "../../../model/run/trace-ids.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { WHOLE_TIME } from "../../../model/text/dates.ts";
import { UUID } from "../../../model/text/ids.ts";
import type { ChangedRow, Checkpoint } from "../state/checkpoint.ts";
import { tablesIn } from "../state/checkpoint.ts";
import { idColumnsOf, LONG_ID_CHARACTERS } from "../state/references.ts";
import { ID_FIELD, ID_OF_A_TRY, valuesOf } from "./readings.ts";

const FIELDS_MAX = 12;
/** A UUID, or an id with a prefix, as a provider gives it. A token or a hash may rightly change with time. */
const ID_FORM = new RegExp(String.raw`^(${UUID}|[a-z]{2,8}_[\w-]{10,40})$`, "i");

/** The responses of a play, and the rows that it has changed. */
interface Observed {
  readonly outcomes: readonly Outcome[];
  readonly rows: readonly ChangedRow[];
}

/** A column that stores the value of a response field. `isId`: the value identifies a new row there. */
interface Home {
  readonly place: string;
  readonly column: string;
  readonly isId: boolean;
  /** The column is a primary or foreign key. */
  readonly isReference: boolean;
}

interface Candidate {
  readonly field: string;
  readonly isGenerated: boolean;
  readonly isLong: boolean;
  readonly homes: readonly Home[];
}

export class ResultFields {
  /** The result fields, the id of the main object first. Empty until `learnFromRepeat` has run. */
  all: readonly ResultField[] = [];
  traces: readonly string[] = [];
  #candidates: readonly Candidate[] = [];
  #generated: readonly string[] = [];

  /** The fields whose values each response keeps in the history, as hashes. */
  get watched(): readonly string[] {
    return this.#candidates.map(({ field }) => field);
  }

  learn(first: Observed, second: Observed, volatile?: readonly string[]): void {
    const [ours, theirs] = [valuesOf(first.outcomes[0]), valuesOf(second.outcomes[0])];
    const [homesInFirst, homesInSecond] = [homesIn(first.rows), homesIn(second.rows)];
    const candidates = [...ours].flatMap(([field, value]): Candidate | [] => {
      const other = theirs.get(field);
      if (other === undefined || WHOLE_TIME.test(value) || isVolatileField(field, volatile)) return [];
      const isInSecond = (home: Home) =>
        homesInSecond(other).some((one) => one.place === home.place && one.column === home.column);
      const homes = homesInFirst(value).filter(isInSecond);
      const [isGenerated, isLong] = [value !== other, value.length >= LONG_ID_CHARACTERS];
      const isStoredId = isGenerated && homes.some(({ isId }) => isId || isLong);
      // A small number may equal a foreign key by chance.
      const isReference = homes.some((home) => home.isReference) && !(Number(value) <= SMALL_NUMBER_MAX);
      const isId = isStoredId || isReference || (ID_FORM.test(value) && (isGenerated || homes.length > 0));
      return isId || ID_FIELD.test(field) ? { field, isGenerated, isLong, homes } : [];
    });
    this.#generated = [...ours.keys()].filter((field) => ours.get(field) !== theirs.get(field));
    this.#candidates = candidates.sort((one, other) => byNearness(one.field, other.field)).slice(0, FIELDS_MAX);
  }

  /** `outcomes` are the responses to a request and its clean repeat. `records` lists the tables that hold no effect. */
  learnFromRepeat(outcomes: readonly Outcome[], records: readonly string[]): void {
    const candidates = this.#candidates.map((one) => ({
      ...one,
      // A row may note the attempt that wrote it. That value names the attempt, and not the row.
      homes: one.homes.filter(({ place, isId }) => !records.includes(place) && (isId || !ID_OF_A_TRY.test(one.field))),
    }));
    const namesEffect = (_: string, name: string) =>
      candidates.some(({ field, homes }) => field === name && homes.length > 0);
    // A flag such as `replayed` differs too, but it is the same in each first response.
    this.traces = traceFieldsOf({ responses: outcomes.map(valuesOf), namesEffect }).filter((one) =>
      this.#generated.includes(one),
    );
    const results = candidates.flatMap(({ field, isGenerated, isLong, homes }): ResultField | [] => {
      const idIn = isGenerated && homes.find(({ isId }) => isId)?.place;
      if (idIn) return { field, idIn };
      const isReplayed = isGenerated && isLong && !this.traces.includes(field) && !ID_OF_A_TRY.test(field);
      return homes.length > 0 || isReplayed ? { field } : [];
    });
    this.all = results.sort((one, other) => Number(!one.idIn) - Number(!other.idIn));
  }

  /** Lists the response fields whose id matches a stored row in a baseline, but no row in `now`. */
  unstoredIn(outcome: Outcome, now: Checkpoint): readonly string[] {
    const [values, tables] = [valuesOf(outcome), tablesIn(now)];
    return this.all.flatMap(({ field, idIn }) => {
      const value = values.get(field);
      if (idIn === undefined || value === undefined) return [];
      // Serial ids of several tables may be equal in the baselines, so any of those tables counts.
      const homes = this.#candidates.find((one) => one.field === field)?.homes.filter(({ isId }) => isId) ?? [];
      const isStored = homes.some(({ place }) => {
        const rows = tables.get(place)?.rows ?? new Map();
        return spellingsOf(value).some((id) => rows.has(id) || (id.length >= LONG_ID_CHARACTERS && hasText(rows, id)));
      });
      return isStored ? [] : field;
    });
  }
}

/** Returns a function that finds the columns of these rows which hold a value. */
function homesIn(rows: readonly ChangedRow[]): (value: string) => readonly Home[] {
  const cells = rows.flatMap((row) => {
    const ids = row.before === undefined ? idColumnsOf(row) : [];
    return Object.entries(row.table.dependency ? {} : (row.after ?? {})).flatMap(([column, value]) => {
      // A JSON column may be a stored response, which has every field.
      if (value === null || /^[[{]/.test(value) || isLargeCell(value)) return [];
      const isId = ids.includes(column);
      const isReference = row.table.key.includes(column) || row.table.types?.[column] === "id";
      return (isId ? spellingsOf(value) : [value]).map((text) => ({
        text,
        place: row.place,
        column,
        isId,
        isReference,
      }));
    });
  });
  const byText = grouped(cells, ({ text }) => text);
  return (value) => spellingsOf(value).flatMap((text) => byText.get(text) ?? []);
}

/** An id as it is, and without a prefix such as `ord_` or `order:`. */
function spellingsOf(id: string): readonly string[] {
  return [...new Set([id, id.replace(/^([a-z]+[_:])+(?=.)/i, "")])];
}
