/**
 * The values in a response must match the database. Decimals are compared by amount, and text without regard to case.
 * Two kinds of values are not compared: times, whose formats differ, and numbers with more digits than JSON.parse
 * keeps.
 */

import { fieldIn, isPattern } from "../../../core/field.ts";
import { parseJson, valueAt } from "../../../core/json.ts";
import type { Effect, EndpointFacts } from "../../../model/run/event.ts";
import type { History, OperationRecord } from "../../../model/run/history.ts";
import {
  excusedSkip,
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { endpointOf, isSuccess, name } from "../../../model/run/responses.ts";
import { mayLackMarker } from "../evidence/effects/acknowledgement.ts";
import { mayShowOthers, nothingRemembered, rememberedReferences } from "../evidence/effects/reference-use.ts";

export const effectMatchesAnswer = {
  id: "effect-matches-answer",
  level: "must",
  statement: "The values in a success response match the stored values",

  check(history: History) {
    if (history.footprints?.executions) {
      return excusedSkip("comparing stored values needs a query (effects.sql)", "no-effects-query");
    }
    if (!history.effects.known) return withoutGroundTruth(history.effects);
    if (history.contract.replay.body === "current-state" && !namesAnyColumn(history)) {
      return excusedSkip(
        "by the contract a replay may show newer values, and no operation lists its fixed response fields " +
          "(operations.<name>.answer)",
        "not-promised",
      );
    }
    const effects = history.effects.value;
    const violations: Violation[] = [];
    let checked = 0;
    let isSilent = false;
    for (const { reference, operations } of rememberedReferences(history)) {
      const found = effects.get(reference);
      if (found === undefined || mayShowOthers(history).has(reference)) continue;
      const [first] = operations[0]?.attempts ?? [];
      const index = new EffectIndex(found, first && endpointOf(history, first).foreignColumns);
      for (const operation of operations) {
        const result = compared(history, operation, index);
        checked += result.checked;
        isSilent ||= result.isSilent;
        if (result.violation) violations.push(result.violation);
      }
    }
    // Skips the check if no response had a comparable value. Many services return only a status or a job id.
    if (checked === 0 && isSilent) return { result: "skip", reason: NOTHING_SHOWN, excused: true };
    return verdictOf(
      checked,
      violations,
      nothingRemembered(history, "no success response had values to compare with the database"),
    );
  },
} as const satisfies Invariant;

const NOTHING_SHOWN =
  "no field of a success response has the name of a column of `effects`, or the responses are too long to keep; map " +
  "columns to fields in operations.<name>.answer";

function namesAnyColumn({ run }: History): boolean {
  return Object.values(run.endpoints).some(({ answer }) => answer !== null);
}

interface Comparison {
  readonly checked: number;
  /**
   * True if a response could not be compared: it was truncated, or it had no field named like a column and the target
   * file maps none.
   */
  readonly isSilent: boolean;
  readonly violation: Violation | null;
}

/**
 * Compares each distinct response of an operation with the stored effects. Stops at the first response that matches
 * none.
 */
function compared(history: History, { reference, attempts }: OperationRecord, index: EffectIndex): Comparison {
  const seen = new Set<string>();
  let checked = 0;
  let isSilent = false;
  for (const recorded of attempts) {
    if (!isSuccess(history, recorded) || mayLackMarker(recorded.attempt)) continue;
    const mapping = endpointOf(history, recorded).answer;
    const { body } = recorded.outcome;
    // An outline has every id, but not every text.
    const isReadable =
      body.digest === undefined || (body.outline !== undefined && Object.keys(mapping ?? {}).join() === "id");
    const text = body.outline ?? body.text;
    isSilent ||= !isReadable;
    if (!isReadable || seen.has(text)) continue;
    seen.add(text);
    const document = parseJson(text) ?? text;
    if (mapping === null && history.contract.replay.body === "current-state") continue;
    if (index.isPlainly(document, mapping)) {
      checked += 1;
      continue;
    }
    const shown = valuesShown(document, mapping, index);
    if (shown.size === 0) {
      isSilent ||= mapping === null;
      continue;
    }
    checked += 1;
    if (index.holds(shown)) continue;
    const proof = {
      kind: "response-without-its-effect" as const,
      message: `${name(recorded)} returned ${words(shown)}, but no stored effect of ` + `${reference} has these values`,
      expected: `an effect with ${words(shown)}${mapping === null ? SAME_NAMES : ""}`,
      actual: index.excerpt([...shown.keys()]),
    };
    return { checked, isSilent, violation: violation([recorded], proof) };
  }
  return { checked, isSilent, violation: null };
}

/** Whether all comparable values in a response match the operation's only stored effect. */
export function agreesWith(effect: Effect, text: string, { answer, foreignColumns }: EndpointFacts): boolean {
  const [document, index] = [parseJson(text) ?? text, new EffectIndex([effect], foreignColumns)];
  return index.isPlainly(document, answer) || index.holds(valuesShown(document, answer, index));
}

/**
 * A hint for the message, because matching by name can be wrong: `id` may be a row id in the database and an order id
 * in the response.
 */
const SAME_NAMES = " (fields and columns are matched by name, unless `operations.*.answer` maps them)";

/** Maps each effect column to the response's value for it. Omits values that cannot be compared, such as times. */
function valuesShown(
  document: unknown,
  mapping: Readonly<Record<string, string>> | null,
  { columns, times }: EffectIndex,
): ReadonlyMap<string, string> {
  const shown = new Map<string, string>();
  for (const column of columns) {
    if (times.includes(column)) continue;
    const text = textShown(document, mapping, column);
    if (text !== null && !TIME.test(text)) shown.set(column, text);
  }
  return shown;
}

/** Returns the response's value for an effect column as text, or null if it has no comparable value. */
function textShown(document: unknown, mapping: Readonly<Record<string, string>> | null, column: string): string | null {
  return scalarText(mapping === null ? memberOf(document, column) : valueFor(document, mapping[column]));
}

function valueFor(document: unknown, pointer: string | undefined): unknown {
  if (pointer === undefined) return undefined;
  if (!isPattern(pointer)) return valueAt(document, pointer);
  const found = fieldIn(typeof document === "string" ? document : JSON.stringify(document), pointer);
  // Skips a value with an XML entity, because the database stores the decoded character.
  return /&#?\w+;/.test(String(found)) ? undefined : found;
}

function memberOf(document: unknown, name: string): unknown {
  if (typeof document !== "object" || document === null || !Object.hasOwn(document, name)) return undefined;
  return (document as Readonly<Record<string, unknown>>)[name];
}

function scalarText(value: unknown): string | null {
  switch (typeof value) {
    case "string":
      return value;
    case "boolean":
      return String(value);
    case "number":
      return isKeptByJson(value) ? String(value) : null;
    default:
      return null;
  }
}

/** Whether `JSON.parse` kept the number exact. A double keeps 15 significant digits, and all integers up to 2^53. */
function isKeptByJson(value: number): boolean {
  if (Number.isInteger(value)) return Number.isSafeInteger(value);
  return Number.isFinite(value) && Number(value.toPrecision(15)) === value;
}

const TIME = /^\s*\d{4}-\d\d-\d\d[T ]\d\d:\d\d/;

/** The effects of one marker, indexed by value, so that a key with many effects is checked in one pass. */
class EffectIndex {
  readonly columns: readonly string[];
  readonly #effects: readonly Effect[];
  #times: readonly string[] | null = null;
  /** Built on first use, because most responses take the fast path. */
  #byColumns: Map<string, ReadonlySet<string>> | null = null;

  constructor(effects: readonly Effect[], foreign: readonly string[] = []) {
    this.#effects = effects;
    // All effects of one snapshot have the same columns.
    this.columns = Object.keys(effects[0]?.columns ?? {}).filter((column) => !foreign.includes(column));
  }

  /** Columns that hold a time in some effect. */
  get times(): readonly string[] {
    const isTime = (column: string): boolean => this.#effects.some(({ columns }) => TIME.test(columns[column] ?? ""));
    this.#times ??= this.columns.filter(isTime);
    return this.#times;
  }

  /** Fast path for the usual case: there is one effect, and the response shows exactly its values. */
  isPlainly(document: unknown, mapping: Readonly<Record<string, string>> | null): boolean {
    const [only, second] = this.#effects;
    if (only === undefined || second !== undefined) return false;
    let isShown = false;
    for (const column of this.columns) {
      const text = textShown(document, mapping, column);
      if (text === null) continue;
      if (text !== only.columns[column]) return false;
      isShown ||= !TIME.test(text);
    }
    return isShown;
  }

  holds(shown: ReadonlyMap<string, string>): boolean {
    const columns = [...shown.keys()];
    const id = JSON.stringify(columns);
    this.#byColumns ??= new Map();
    const known = this.#byColumns.get(id) ?? new Set(this.#effects.map((effect) => signature(effect.columns, columns)));
    this.#byColumns.set(id, known);
    return known.has(signature(Object.fromEntries(shown), columns));
  }

  excerpt(columns: readonly string[]): string {
    const listed = this.#effects.slice(0, 3).map((effect) => columns.map((name) => `${name} ${effect.columns[name]}`));
    const more = this.#effects.length > listed.length ? ` and ${this.#effects.length - listed.length} more` : "";
    return `${listed.map((values) => values.join(", ")).join("; ")}${more}`;
  }
}

function signature(values: Readonly<Record<string, string>>, columns: readonly string[]): string {
  return JSON.stringify(columns.map((column) => canonical(values[column] ?? "")));
}

/** Normalises a value for comparison. `10`, `10.0`, and `1e1` become equal, and so do `USD` and `usd `. */
function canonical(text: string): string {
  const plain = text.trim().toLowerCase();
  const decimal = /^([+-]?)(\d+)(?:\.(\d*))?(?:e([+-]?\d{1,4}))?$/.exec(plain);
  if (decimal === null) return plain;
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = decimal;
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  const significant = digits.replace(/0+$/, "");
  if (significant === "") return "0";
  const power = Number(exponent) - fraction.length + digits.length - significant.length;
  return `${sign === "-" ? "-" : ""}${significant}e${power}`;
}

function words(values: ReadonlyMap<string, string>): string {
  return [...values].map(([column, value]) => `${column} ${value}`).join(", ");
}
